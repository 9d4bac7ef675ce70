"""A small Kubernetes control plane that runs against a simulated etcd cluster.

    api = ApiServer(Connection(world))
    api.create(ApiObject("Deployment", "web", replicas=2))
    sync_deployment(api, "web")             creates the ReplicaSet
    sync_replica_set(api, "web")            creates two Pods

It sends the same etcd requests as kube-apiserver, and keeps no state outside the world, so its runs
can be recorded and rewound like any others. Chapter 20 is built on it.

Modules, in reading order: `objects`, `errors`, `connection`, `apiserver`, `controllers`,
`rollouts`, `watch_cache`, `narration`.
"""
