"""What only the replay of an outage says: the basics, and what `?` adds."""

from learnetcd.tiny_stepper.kubectl.outage.story import News, Topic
from learnetcd.tiny_stepper.kubectl.story import Kind

REQUESTS: dict[Kind, str] = {
    "create": "kubectl talks to kube-apiserver, which stores each object in etcd. etcd keeps three "
    "copies, on its three members. Their leader orders the writes.",
    "exists": "Repeating a create is safe, because it has a condition: etcd writes only if the "
    "name is free.",
    "cached list": "A plain get is a consistent read: it shows every write that has succeeded.",
    "missing": "A get of one object goes past the cache, to etcd.",
}
CONTROLLERS = (
    "Controllers do the rest. They learn of each change from kube-apiserver's cache, a copy of "
    "etcd's data in its memory."
)
DEGRADED = "With one member down, everything still works."
FROM_CACHE = News(
    "cache list",
    "This list works, because no request reaches etcd.",
    "With resourceVersion=0, a list accepts whatever the cache has, however old.",
)
WITHOUT_CACHE = News("cache list", "Now this list fails too, and nothing can be read at all.")
TAKES_EFFECT = "This one will."
TAKES_NO_EFFECT = "In this recording, it does not."
REPAIR = (
    "The end. To avoid this, restart kube-apiserver after a restore, or restore with "
    "--bump-revision and --mark-compacted."
)

# The differences are from the same outage on etcd 3.4.23 and 3.5.30.
DETAILS: dict[Topic, str] = {
    "failure": "Without a quorum, real etcd fails a write differently. 3.4.23 does so after "
    "7 s with `context deadline exceeded`. With 3.5.30, kube-apiserver repeats it, and gives up "
    "after 34 s with `Timeout: request did not complete`.",
    "late write": "A new leader completes every write that is in its log. Had no follower "
    "received this one, it would be lost, and kubectl's error would be the same.",
    "quorum lost": "A lone member cannot tell a crash from a broken network. The other two might "
    "have elected a leader, and be accepting writes.",
    "missed write": "The watch resumes once etcd has caught up with the cache, but the skipped "
    "changes never arrive.",
    "stale list": "etcd before 3.4.31 or 3.5.13 serves these lists itself, so kubectl shows the "
    "restored objects. The controllers still miss the writes.",
}
