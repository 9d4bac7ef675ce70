"""What only the replay of an outage says: the basics, and what `?` adds."""

from learnetcd.tiny_stepper.frontends.kubectl.outage.story import News, Topic
from learnetcd.tiny_stepper.frontends.kubectl.story import Kind

REQUESTS: dict[Kind, str] = {
    "create": "kubectl talks to kube-apiserver, which stores each object in etcd. etcd keeps three "
    "copies, on its three members. Their leader orders the writes.",
    "exists": "Repeating a create is safe, because it has a condition: etcd writes only if the "
    "name is free.",
    "cached list": "kube-apiserver lists from its cache, after it has checked with etcd that the "
    "cache is not behind.",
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
    "With resourceVersion=0, a list takes whatever the cache has, however old.",
)
WITHOUT_CACHE = News("cache list", "Now this list fails too, so kubectl can read nothing.")
AT_SURVIVOR = {
    "--consistency=s": News(
        "survivor",
        "The survivor still serves a read that does not have to be up to date.",
        "With this flag, a member responds from its own copy, which may lack the latest writes.",
    ),
    "snapshot save": News(
        "survivor",
        "A snapshot of the survivor's copy needs no quorum either.",
        "Save one before you try any repair. If the other disks are lost, it may be the only copy "
        "of the writes since the last backup.",
    ),
}
"""By a part of the etcdctl command."""
TAKES_EFFECT = "This one will."
TAKES_NO_EFFECT = "In this recording, it does not."
REPAIR = "The end. Always restore with --bump-revision and --mark-compacted."
REPAIRED = "The controllers now act on the write that they had missed. Nothing was restarted."
LABELS: dict[Topic, str] = {"down": "1 down", "quorum lost": "2 down", "quorum back": "recovery"}
"""The timeline shows these before any term is explained."""

# The differences are from the same outage on etcd 3.4.23 and 3.5.30.
WITHOUT_QUORUM = (
    "This was recorded on the readable etcd, and real etcd fails a write differently. 3.4.23 does "
    "so after 7 s with `context deadline exceeded`. With 3.5.30, kube-apiserver repeats it, and "
    "gives up after 34 s with `Timeout: request did not complete`."
)
DETAILS: dict[Topic, str] = {
    "late write": "A new leader completes every write that it has stored. Had only the old leader "
    "stored this one, it would be lost, and kubectl's error would be the same.",
    "quorum lost": "A lone member cannot tell a crash from a broken network. The other two might "
    "have elected a leader, and be accepting writes.",
    "missed write": "The watch resumes once etcd has caught up with the cache, but the skipped "
    "changes never arrive. Restarting only kube-apiserver does not repair this, because each "
    "controller has a cache of its own.",
    "repair": "These are flags of `etcdutl snapshot restore`, since etcd 3.4.27 and 3.5.10. "
    "Without them, restart kube-apiserver, and then every program that watches it: the controller "
    "manager, the scheduler, the kubelets and any operators.",
    "watch fails": "Each kind of object has its own watch. Until all have failed, a controller "
    "sees both old and new objects, so it may create a Pod too many, which it then deletes.",
    "stale list": "etcd before 3.4.31 or 3.5.13 serves these lists itself, so kubectl shows the "
    "restored objects. The controllers still miss the writes.",
}
