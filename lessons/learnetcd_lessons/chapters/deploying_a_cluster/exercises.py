"""The exercises of chapter 13: bootstrapping a cluster, and checking its health."""

from types import ModuleType

from learnetcd_lessons.checks.cluster_formation import form_clusters
from learnetcd_lessons.checks.configurations import configuration_of, example_files
from learnetcd_lessons.checks.exercise import (
    Code,
    Commands,
    Hints,
    Quiz,
    Right,
    Statement,
    Wrong,
)
from learnetcd_lessons.checks.server_state import find_wrong_client_url, find_wrong_peer_url
from learnetcd_lessons.checks.servers import Servers
from learnetcd_lessons.content.chapter import read_chapter

# --- predict --------------------------------------------------------------------------------------


# --- code -----------------------------------------------------------------------------------------

TWO_MORE = 'ETCD_INITIAL_CLUSTER="d=http://172.16.0.4:2380,e=http://172.16.0.5:2380,'
FIVE_MEMBERS = [
    text.replace('ETCD_INITIAL_CLUSTER="', TWO_MORE) for text in example_files("the original files")
]
PARTLY_STARTED = (
    ("only s1 is running", example_files("the original files")[:1]),
    ("s3 is not running yet", example_files("the original files")[:2]),
    ("two of five members are running", FIVE_MEMBERS[:2]),
    ("three of five members are running", FIVE_MEMBERS),
)
EXAMPLES = (
    "the original files",
    "s3 lists the members in a different order",
    "s3 has a different token",
    "each host has a different token",
    "s3 does not list s1",
    "s3 has no ETCD_INITIAL_CLUSTER",
)


def check_works_function(module: ModuleType) -> str:
    """Compare the function with the cluster that each example's files produce."""
    fully_started = [(title, example_files(title)) for title in EXAMPLES]
    for title, texts in (*PARTLY_STARTED, *fully_started):
        hosts = [configuration_of(text) for text in texts]
        for host, formed_host in zip(hosts, form_clusters(texts).hosts, strict=True):
            result = module.works(host, hosts)
            expected = not formed_host.error
            if result is not expected:
                return (
                    f'In the case "{title}", your function returned {result!r} for {host.name}; '
                    f"expected {expected}."
                )
    return ""


WORKS_TOGETHER = Code(
    name="works",
    letter="b",
    title="Which hosts form a cluster?",
    task="""
Write `works(host, hosts)`, which returns True if `host` ends up in a cluster that accepts writes.
Any such cluster counts, even one with a single member. `hosts` lists all running hosts, including
this one. Each has these attributes:

    host.name       "s1"
    host.members    its initial cluster: ["http://172.16.0.8:2380", "http://172.16.0.17:2380", ...]
    host.token      "etcd-token"

The network works, and every host is at the address that it lists for itself. However, the hosts
were configured by three people who never spoke to each other.
""",
    hints=Hints(
        question="Which hosts accept this one's messages, and how many of them does it need?",
        rule="The cluster ID is a hash of the sorted member IDs, each of which is a hash of a peer "
        "URL and the token. A member rejects messages with a different cluster ID.",
        near_solution="Count the hosts that have the same token and the same members, in any "
        "order. They must be a majority of the configured members, not of the running hosts.",
    ),
    check=check_works_function,
)

# --- real servers ---------------------------------------------------------------------------------


def check_dead_member_reported_healthy(servers: Servers) -> str:
    """Two of three members are running, and `cluster-health` reports three healthy ones."""
    if len(servers.running) != 2:
        return f"Expected 2 running servers at the end, but found {len(servers.running)}."

    def check() -> str:
        names = {member["id"]: member["name"] for member in servers.members()}
        if len(names) != 3:
            return f"Expected 3 members, including the stopped one, but found {len(names)}."
        _, report = servers.ctl("--endpoints", servers.running[0].url, "cluster-health")
        for id_, name in names.items():
            if f"member {id_} is healthy" not in report:
                return f"`cluster-health` does not report {name or id_} as healthy."
        return ""

    return servers.wait(check)


THREE_HEALTHY_LINES = Commands(
    name="three_healthy_lines",
    letter="d",
    title="Fool a health check (v2)",
    optional=True,
    task="""
The stub starts three members, and then stops m3. The check runs the v2 command
`cluster-health` against m1, which correctly reports that m3 is unreachable.

Change the servers' flags so that it reports three healthy members, although m3 is still stopped.
""",
    hints=Hints(
        question="How does `cluster-health` know which address to check for m3?",
        rule="For each member in the list, `cluster-health` tries the advertised client URLs, and "
        "reports the result from the first one that responds.",
        near_solution="Nothing verifies that `--advertise-client-urls` leads to the member that "
        "advertises it. Have m3 advertise the address of a member that keeps running.",
    ),
    check_servers=check_dead_member_reported_healthy,
)


def check_advertised_urls(servers: Servers) -> str:
    """Three servers form one cluster, and each responds at the client URLs that it advertises."""
    if len(servers.running) != 3:
        return f"Expected 3 running servers at the end, but found {len(servers.running)}."
    if mistake := find_wrong_client_url(servers.running) or find_wrong_peer_url(servers.running):
        return mistake

    def check() -> str:
        ids = [{member["id"] for member in servers.members(number)} for number in range(3)]
        if len(ids[0]) != 3 or not ids[0] == ids[1] == ids[2]:
            return "The servers are running, but they are not one cluster of three members."
        servers.request(0, "/v2/keys/lesson", "kept")  # raises until the cluster can commit
        return ""

    return servers.wait(check)


REPAIR = Commands(
    name="repair",
    letter="c",
    title="Fix three broken configurations",
    task="""
The stub's three commands are meant to start a cluster of m1, m2 and m3, but each contains
one mistake. Fix them, so that the three servers form one cluster, and each can be reached at the
URLs that it advertises. The check starts real servers, and reports the first problem that it finds.
""",
    hints=Hints(
        question="Which of a member's own settings must agree with its entry in the member list?",
        rule="etcd's clustering guide: a member's name and advertised peer URLs must match its "
        "entry in `--initial-cluster`.",
        near_solution="Compare each advertised port with the matching listen port, and each name "
        "with the names in the list.",
    ),
    check_servers=check_advertised_urls,
)

# --- quizzes --------------------------------------------------------------------------------------

THE_FIRST_HOST = Quiz(
    name="the_first_host",
    question="You are bootstrapping a cluster of five, and have started two hosts. Neither "
    "accepts writes, and the other three have never run. What is the least that you must do?",
    options=(
        Right(
            "Start one more host.",
            why="three of five members can elect a leader and commit",
        ),
        Wrong(
            "Start the other three hosts.",
            belief="M19",
            refuted_by="first-start",
            because="Even the first election needs only a majority. In a similar case with three "
            "members, S3 never starts, and a write is committed anyway.",
            correction="Even the first election needs only a majority.",
        ),
        Wrong(
            "Restart both until an election succeeds.",
            belief="M23",
            refuted_by="first-start",
            because="Two of five votes never win. In a similar case with three members, S1 retries "
            "by itself, but can't win until a second member starts.",
            correction="Two of five are not a majority, however often they try.",
        ),
    ),
)

WORKS_TODAY = Quiz(
    name="works_today",
    question="S2 and S3 accept no connections from peers, but both can connect to S1. You reboot "
    "S3, S2 and S1 in turn, and wait for each to return. When is the cluster unavailable?",
    background=("Two members can exchange messages if either can connect to the other.",),
    options=(
        Right(
            "While S1 is down.",
            why="S1 can lead both of them, and they need each other only when it is gone",
        ),
        Wrong(
            "From the start, because it can't elect a leader.",
            belief="M34",
            refuted_by="one-way-home",
            because="Writes reach all three members, because S1 uses the connections that the "
            "others opened.",
            correction="Each of S2 and S3 forms a majority with S1.",
        ),
        Wrong(
            "Only for an election, because two members are always up.",
            belief="M35",
            refuted_by="one-way-home",
            because="While S1 is down, S2 and S3 are running, but they can't exchange votes.",
            correction="Two running members are a quorum only if they can reach each other.",
        ),
    ),
)

WHAT_IS_HEALTHY = Quiz(
    name="what_is_healthy",
    question="A health check of a three-member cluster prints three healthy lines, all with the "
    "address http://127.0.0.1:2379. How many members are certain to be running?",
    background=(
        "A health check sends a linearizable read to each address, and prints a line for each.",
    ),
    options=(
        Right(
            "Two.",
            why="one member served all three linearizable reads, but each needed a majority",
        ),
        Wrong(
            "Three.",
            belief="M33",
            refuted_by="one-answers-for-all",
            because="S3 is down here, and S1 serves all three reads.",
            correction="All three checks went to the same member.",
        ),
        Wrong(
            "One.",
            belief="",
            refuted_by="one-answers-for-all",
            because="Each read needs a response from S2. Once S2 is down too, the check fails.",
            correction="One member alone can't serve a linearizable read.",
        ),
    ),
)

CHAPTER = read_chapter(
    __name__,
    is_lettered=True,
    summary="Configure a new cluster, and verify that it really tolerates a failure.",
    exercises=(WORKS_TOGETHER, THREE_HEALTHY_LINES, REPAIR),
    quizzes=(THE_FIRST_HOST, WORKS_TODAY, WHAT_IS_HEALTHY),
    statements=(
        Statement("A new cluster needs a majority of its configured members.", "first-start"),
        Statement("A cluster can work perfectly and have no fault tolerance.", "one-way-home"),
        Statement(
            "A healthy endpoint proves that a majority is up, not that every member is.",
            "one-answers-for-all",
        ),
    ),
)
