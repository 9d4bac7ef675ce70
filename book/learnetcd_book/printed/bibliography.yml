# The works that the chapters link to, in Typst's Hayagriva format.
# A link cites the entry with the longest `url` that its address begins with.

raft:
  type: web
  title: In Search of an Understandable Consensus Algorithm (Extended Version)
  author: ["Ongaro, Diego", "Ousterhout, John"]
  date: 2014
  url: https://raft.github.io/raft.pdf
thesis:
  type: thesis
  title: "Consensus: Bridging Theory and Practice"
  author: Ongaro, Diego
  genre: PhD thesis
  organization: Stanford University
  date: 2014
  url: https://github.com/ongardie/dissertation
part-time-parliament:
  type: article
  title: The Part-Time Parliament
  author: Lamport, Leslie
  date: 1998
  parent: {type: periodical, title: ACM Transactions on Computer Systems, volume: 16, issue: 2}
  url: https://doi.org/10.1145/279227.279229
chubby:
  type: article
  title: The Chubby Lock Service for Loosely-Coupled Distributed Systems
  author: Burrows, Mike
  date: 2006
  parent: {type: proceedings, title: OSDI}
  url: https://research.google.com/archive/chubby-osdi06.pdf
zookeeper:
  type: article
  title: "ZooKeeper: Wait-Free Coordination for Internet-Scale Systems"
  author: ["Hunt, Patrick", "Konar, Mahadev", "Junqueira, Flavio P.", "Reed, Benjamin"]
  date: 2010
  parent: {type: proceedings, title: USENIX Annual Technical Conference}
  url: https://www.usenix.org/legacy/event/atc10/tech/full_papers/Hunt.pdf
dynamo:
  type: article
  title: "Dynamo: Amazon's Highly Available Key-Value Store"
  author: ["DeCandia, Giuseppe", others]
  date: 2007
  parent: {type: proceedings, title: SOSP}
  url: https://doi.org/10.1145/1294261.1294281
spanner:
  type: article
  title: "Spanner: Google's Globally-Distributed Database"
  author: ["Corbett, James C.", others]
  date: 2012
  parent: {type: proceedings, title: OSDI}
  url: https://research.google.com/archive/spanner-osdi2012.pdf
jepsen-2014:
  type: web
  title: "Jepsen: etcd and Consul"
  author: Kingsbury, Kyle
  date: 2014
  url: https://aphyr.com/posts/316-jepsen-etcd-and-consul
flp:
  type: article
  title: Impossibility of Distributed Consensus with One Faulty Process
  author: ["Fischer, Michael J.", "Lynch, Nancy A.", "Paterson, Michael S."]
  date: 1985
  page-range: 374-382
  parent: {type: periodical, title: Journal of the ACM, volume: 32, issue: 2}
  url: https://doi.org/10.1145/3149.214121
cap:
  type: article
  title: Brewer's Conjecture and the Feasibility of Consistent, Available, Partition-Tolerant Web Services
  author: ["Gilbert, Seth", "Lynch, Nancy A."]
  date: 2002
  page-range: 51-59
  parent: {type: periodical, title: ACM SIGACT News, volume: 33, issue: 2}
  url: https://doi.org/10.1145/564585.564601
linearizability:
  type: article
  title: "Linearizability: A Correctness Condition for Concurrent Objects"
  author: ["Herlihy, Maurice P.", "Wing, Jeannette M."]
  date: 1990
  page-range: 463-492
  parent: {type: periodical, title: ACM Transactions on Programming Languages and Systems, volume: 12, issue: 3}
  url: https://doi.org/10.1145/78969.78972
paxos-vs-raft:
  type: web
  title: Paxos vs Raft
  author: ["Howard, Heidi", "Mortier, Richard"]
  date: 2020
  url: https://arxiv.org/abs/2004.05074
cloudflare:
  type: web
  title: A Byzantine failure in the real world
  author: ["Lianza, Tom", "Snook, Chris"]
  date: 2020
  url: https://blog.cloudflare.com/a-byzantine-failure-in-the-real-world/
jepsen:
  type: web
  title: "Jepsen: etcd 3.4.3"
  author: Kingsbury, Kyle
  date: 2020
  url: https://jepsen.io/analyses/etcd-3.4.3
locking:
  type: web
  title: How to do distributed locking
  author: Kleppmann, Martin
  date: 2016
  url: https://martin.kleppmann.com/2016/02/08/how-to-do-distributed-locking.html
kaliarch:
  type: web
  title: An introduction to etcd 3.3 (in Chinese)
  author: kaliarch
  url: https://juejin.im/post/5e02fb1f518825123b1aa341

# etcd's documentation
quickstart: {type: web, author: etcd, title: Quickstart, url: "https://etcd.io/docs/v3.6/quickstart/"}
tuning: {type: web, author: etcd, title: Tuning, url: "https://etcd.io/docs/v3.6/tuning/"}
faq: {type: web, author: etcd, title: FAQ, url: "https://etcd.io/docs/v3.6/faq/"}
upgrades: {type: web, author: etcd, title: Upgrading, url: "https://etcd.io/docs/v3.6/upgrades/"}
interacting-v3: {type: web, author: etcd, title: Interacting with etcd, url: "https://etcd.io/docs/v3.6/dev-guide/interacting_v3/"}
api: {type: web, author: etcd, title: etcd API, url: "https://etcd.io/docs/v3.6/learning/api/"}
api-guarantees: {type: web, author: etcd, title: etcd API guarantees, url: "https://etcd.io/docs/v3.6/learning/api_guarantees/"}
data-model: {type: web, author: etcd, title: Data model, url: "https://etcd.io/docs/v3.6/learning/data_model/"}
design-client: {type: web, author: etcd, title: etcd client design, url: "https://etcd.io/docs/v3.6/learning/design-client/"}
design-learner: {type: web, author: etcd, title: etcd learner design, url: "https://etcd.io/docs/v3.6/learning/design-learner/"}
persistent-storage-files: {type: web, author: etcd, title: etcd persistent storage files, url: "https://etcd.io/docs/v3.6/learning/persistent-storage-files/"}
why: {type: web, author: etcd, title: etcd versus other key-value stores, url: "https://etcd.io/docs/v3.6/learning/why/"}
authentication: {type: web, author: etcd, title: Authentication guides, url: "https://etcd.io/docs/v3.6/op-guide/authentication/"}
clustering: {type: web, author: etcd, title: Clustering guide, url: "https://etcd.io/docs/v3.6/op-guide/clustering/"}
configuration: {type: web, author: etcd, title: Configuration options, url: "https://etcd.io/docs/v3.6/op-guide/configuration/"}
data-corruption: {type: web, author: etcd, title: Data corruption, url: "https://etcd.io/docs/v3.6/op-guide/data_corruption/"}
failures: {type: web, author: etcd, title: Failure modes, url: "https://etcd.io/docs/v3.6/op-guide/failures/"}
hardware: {type: web, author: etcd, title: Hardware recommendations, url: "https://etcd.io/docs/v3.6/op-guide/hardware/"}
maintenance: {type: web, author: etcd, title: Maintenance, url: "https://etcd.io/docs/v3.6/op-guide/maintenance/"}
monitoring: {type: web, author: etcd, title: Monitoring etcd, url: "https://etcd.io/docs/v3.6/op-guide/monitoring/"}
recovery: {type: web, author: etcd, title: Disaster recovery, url: "https://etcd.io/docs/v3.6/op-guide/recovery/"}
runtime-configuration: {type: web, author: etcd, title: Runtime reconfiguration, url: "https://etcd.io/docs/v3.6/op-guide/runtime-configuration/"}
security: {type: web, author: etcd, title: Transport security model, url: "https://etcd.io/docs/v3.6/op-guide/security/"}
v2-api: {type: web, author: etcd, title: The v2 API, url: "https://etcd.io/docs/v2.3/api/"}

# etcd's repositories
etcd-source: {type: web, author: etcd, title: Source code of etcd 3.7.1, url: "https://github.com/etcd-io/etcd/blob/v3.7.1/"}
postmortem: {type: web, author: etcd, title: v3.5 data inconsistency postmortem, url: "https://github.com/etcd-io/etcd/blob/v3.7.1/Documentation/postmortems/v3.5-data-inconsistency.md"}
etcd-issues: {type: web, author: etcd, title: Issue tracker, url: "https://github.com/etcd-io/etcd/issues/"}
robustness: {type: web, author: etcd, title: Robustness testing, url: "https://github.com/etcd-io/etcd/tree/main/tests/robustness"}
etcd-raft: {type: web, author: etcd, title: Raft library, url: "https://github.com/etcd-io/raft"}
bbolt: {type: web, author: etcd, title: bbolt, url: "https://github.com/etcd-io/bbolt"}

# Other projects
api-concepts: {type: web, author: Kubernetes, title: Kubernetes API concepts, url: "https://kubernetes.io/docs/reference/using-api/api-concepts/"}
operating-etcd: {type: web, author: Kubernetes, title: Operating etcd clusters for Kubernetes, url: "https://kubernetes.io/docs/tasks/administer-cluster/configure-upgrade-etcd/"}
apiserver: {type: web, author: Kubernetes, title: k8s.io/apiserver, url: "https://github.com/kubernetes/apiserver"}
kubernetes-issues: {type: web, author: Kubernetes, title: Issue tracker, url: "https://github.com/kubernetes/kubernetes/issues/"}
histograms: {type: web, author: Prometheus, title: Histograms and summaries, url: "https://prometheus.io/docs/practices/histograms/"}
trio: {type: web, author: Trio, title: Documentation, url: "https://trio.readthedocs.io"}
h11: {type: web, author: h11, title: Documentation, url: "https://h11.readthedocs.io"}
