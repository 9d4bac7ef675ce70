"""The exercises of chapter 19: four incidents on real servers, and the metric that warns of one."""

from math import inf
from types import ModuleType

from learnetcd_lessons.chapters.operating_etcd import incidents
from learnetcd_lessons.checks.exercise import Code, Commands, Hints, Quiz, Right, Statement, Wrong
from learnetcd_lessons.checks.verdict import mismatch
from learnetcd_lessons.content.chapter import read_chapter

# --- metrics --------------------------------------------------------------------------------------

BOUNDS = (0.002, 0.008, 0.032, 0.128, inf)
EMPTY_HISTOGRAM = (0, 0, 0, 0, 0)
HEALTHY_HISTOGRAM = (900_000, 999_000, 1_000_000, 1_000_000, 1_000_000)

SCRAPES = (
    (EMPTY_HISTOGRAM, (1000, 1000, 1000, 1000, 1000), 0.002),
    (EMPTY_HISTOGRAM, (600, 980, 995, 1000, 1000), 0.032),
    (EMPTY_HISTOGRAM, (500, 990, 990, 1000, 1000), 0.008),
    (EMPTY_HISTOGRAM, (9, 9, 9, 10, 10), 0.128),
    (HEALTHY_HISTOGRAM, (900_010, 999_020, 1_000_050, 1_000_200, 1_000_200), 0.128),
    ((0, 0, 10, 500, 500), (1000, 1000, 1010, 1500, 1500), 0.002),
    (EMPTY_HISTOGRAM, (50, 60, 70, 80, 100), inf),
    (HEALTHY_HISTOGRAM, HEALTHY_HISTOGRAM, None),
)
"""The counts of two scrapes, and the 99th percentile of the time between them."""


def check_p99(module: ModuleType) -> str:
    """Describe the first pair of scrapes for which the function is wrong."""
    for first, second, expected in SCRAPES:
        earlier = dict(zip(BOUNDS, first, strict=True))
        later = dict(zip(BOUNDS, second, strict=True))
        result = module.p99(earlier.copy(), later.copy())  # it may change its arguments
        if result != expected:
            return mismatch(f"p99({earlier}, {later})", result, expected)
    return ""


P99 = Code(
    name="p99",
    number=1,
    title="The 99th percentile",
    task="""
Write `p99(earlier, later)`. Each argument is one scrape of the fsync histogram: a dictionary from a
bucket's upper bound, in seconds, to its count. The bounds are in increasing order, and the last is
`math.inf`.

Consider only the fsyncs between the two scrapes. Return the smallest bound that covers at least 99%
of them, or `None` if there were none.
""",
    hints=Hints(
        question="Which bucket counts every fsync, however long it took?",
        rule="Prometheus, Metric types: a histogram's buckets are cumulative counters. Each "
        "includes all smaller buckets, and all observations since the process started.",
        near_solution="Subtract the earlier count from the later one in each bucket. The last "
        "difference is the total. Find the first bucket whose difference reaches 99% of it, "
        "without adding buckets up.",
    ),
    check=check_p99,
)

SLOW_DISK = Commands(
    name="slow_disk",
    number=2,
    title="Find the slow disk",
    task="""
The members m1, m2 and m3 serve clients on ports 2379, 2381 and 2383 of 127.0.0.1. One of them has
a failing disk. Find it, and take it out of the cluster so that its machine can be replaced.

Work in two rounds. First write commands that only look, and read their output in the check's
feedback. Then add the repair. Each check starts from the same incident. You can use `etcdctl`,
which uses the v3 API and talks to m1, and lines such as `curl 127.0.0.1:2379/metrics | grep disk`.
`$m1`, `$m2` and `$m3` stand for the members' IDs.
""",
    hints=Hints(
        question="Does a member's /metrics page say anything about the disks of the others?",
        rule="etcd documentation, Metrics: etcd_disk_wal_fsync_duration_seconds is the latency of "
        "this member's own fsyncs. High latencies often indicate a disk problem.",
        near_solution="Fetch the metrics from each of the three ports and filter for wal_fsync. On "
        "one member, the small buckets are empty. Remove that member as you did in chapter 14.",
    ),
    check_servers=incidents.check_slow_member_removed,
    before=incidents.SLOW_CLUSTER,
    prepare=incidents.send_traffic,
)

# --- repairs --------------------------------------------------------------------------------------

NO_SPACE = Commands(
    name="no_space",
    number=3,
    title="Recover from NOSPACE",
    task="""
A cluster of three members has a quota of 1 MB and rejects every write. Make it accept writes again,
with room to spare on every member. Do not delete any keys or restart any member.

`etcdctl` uses the v3 API and talks to m1 by default. The members' client ports on 127.0.0.1 are
2379, 2381 and 2383. There is no shell, so look up any number that you need with one command, read
it in the check's feedback, and type it into the next.
""",
    hints=Hints(
        question="Which of the three steps go through the Raft log, and which affects only the "
        "member that you ask?",
        rule="etcd documentation, Maintenance: defragmentation is issued per member and is not "
        "replicated. It blocks that member's reads and writes until it is complete.",
        near_solution="Read the revision from the endpoint status and compact to it. Then "
        "defragment one member at a time, with `--endpoints` and a long `--command-timeout`, and "
        "check that it responds before you go on. Finally, disarm the alarm.",
    ),
    check_servers=incidents.check_space_reclaimed,
    before=incidents.FULL_CLUSTER,
    prepare=incidents.fill_database,
)

CERTIFICATE = Commands(
    name="certificate",
    number=4,
    title="Replace the expired certificates",
    task="""
The member m1 requires TLS with client certificates, and nobody can connect. Its own certificate and
the CA are in the folder `pki`. The shop application reads its files from the folder `shop`. Other
clients have certificates that are still valid, on machines that you cannot reach tonight.

Get every client working again without restarting m1. You can use `learnetcd certs`, `cp`, `mv` and
`rm`. There is no `ls`, so begin with `learnetcd certs pki --check`, which lists a folder's
certificates. The check's feedback shows what your commands print.
""",
    hints=Hints(
        question="Each side of a connection presents a certificate. Which copy does each one read?",
        rule="etcd documentation, Transport security model: certificates are reloaded for every "
        "client connection, so they can be replaced while the server is running.",
        near_solution="Check both folders. Renewing needs the CA's key, which only `pki` has. "
        "After that, the shop still holds an old copy of one file.",
    ),
    check_servers=incidents.check_clients_can_connect,
    before=incidents.TLS_SERVER,
    prepare=incidents.expire_certificates,
)

RECOVER = Commands(
    name="recover",
    known_as="recover_cluster",
    number=5,
    title="Restore without confusing the watchers",
    task="""
A cleanup job has deleted every key under `orders/`, and the history has been compacted since. The
cluster is a single member, m1, which is still running on the data directory `m1.etcd`. You have
three hourly backups: `0300.db`, `0400.db` and `0500.db`.

Bring back as many orders as possible, and make sure that every watcher finds out that its cache is
invalid. `stop m1` stops the member, and `learnetcd serve --name m1` starts it. `etcdctl` uses the
v3 API.
""",
    hints=Hints(
        question="Was the newest backup taken before or after the deletion?",
        rule="etcd documentation, Disaster recovery: restore with a revision bump, so that "
        "revisions never decrease, and mark them compacted, so that watchers are canceled.",
        near_solution="Compare the number of keys in the three files. Stop the member and move its "
        "data directory aside. Restore into m1.etcd with a new cluster token, a generous "
        "`--bump-revision` and `--mark-compacted`. Then start it.",
    ),
    check_servers=incidents.check_orders_restored,
    before="learnetcd serve --name m1",
    prepare=incidents.delete_orders,
)

# --- quizzes --------------------------------------------------------------------------------------

ONE_SLOW_FOLLOWER = Quiz(
    name="one_slow_follower",
    question="In a cluster of five, two followers now need 400 ms for each fsync. You are about to "
    "reboot a third follower. What do the leader's clients see?",
    options=(
        Right(
            "Fast writes now, and slow ones during the reboot.",
            why="the three healthy members form a quorum, but none of them can be spared",
        ),
        Wrong(
            "Slow writes now, and during the reboot too.",
            belief="M19",
            refuted_by="hidden-slow-disk",
            because="Until the reboot, no write waits for the slow followers. In a similar case "
            "with three members, a write is acknowledged long before the slow S3 has synced it.",
            correction="A commit waits only for the fastest majority.",
        ),
        Wrong(
            "Fast writes now, and during the reboot too.",
            belief="M63",
            refuted_by="hidden-slow-disk",
            because="During the reboot, every quorum includes a slow follower. In a similar case "
            "with three members, once S2 is down, a write has to wait for the slow S3.",
            correction="During the reboot, every majority includes a slow member.",
        ),
    ),
)

DELETE_EVERYTHING = Quiz(
    name="delete_everything",
    optional=True,
    question="The database has reached its quota, and you delete half of the keys. What happens to "
    "the size of the database file?",
    background=(
        "The quota limits the size of a member's database file.",
        "A compaction discards the store's history before a revision.",
    ),
    options=(
        Right(
            "It stays the same or grows.",
            why="a deletion adds a tombstone, and the old versions remain in the history",
        ),
        Wrong(
            "It shrinks by about half.",
            belief="M62",
            refuted_by="out-of-space",
            because="In a similar case, the only key is deleted, and the file grows.",
            correction="A delete adds a record, and removes none.",
        ),
        Wrong(
            "It shrinks at the next compaction.",
            belief="M62",
            refuted_by="out-of-space",
            because="After the compaction, the file is as large as before and writes still fail.",
            correction="A compaction frees pages, but only a defragmentation shrinks the file.",
        ),
    ),
)

CHAPTER = read_chapter(
    __name__,
    summary="Go on call: repair eight incidents, from a slow disk to a lost quorum, and then "
    "practice on real servers.",
    exercises=(P99, SLOW_DISK, NO_SPACE, CERTIFICATE, RECOVER),
    quizzes=(ONE_SLOW_FOLLOWER, DELETE_EVERYTHING),
    statements=(
        Statement("A quorum hides a slow member until that member is needed.", "hidden-slow-disk"),
        Statement(
            "Recovering from NOSPACE takes three steps: compact, defragment and disarm.",
            "out-of-space",
        ),
        Statement(
            "A plain restore reuses revisions, so watchers miss changes without an error.",
            "revision-reused",
        ),
    ),
)
