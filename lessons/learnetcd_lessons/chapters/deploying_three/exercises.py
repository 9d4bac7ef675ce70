"""The exercises of chapter 13: what three hosts must agree on before they can agree on anything."""

from __future__ import annotations

from types import ModuleType

from learnetcd_lessons.checks.cluster_formation import formed
from learnetcd_lessons.checks.configurations import configuration_of, files
from learnetcd_lessons.checks.exercise import (
    Code,
    Commands,
    Hints,
    Option,
    Predict,
    Quiz,
    Right,
    Round,
    Statement,
    Wrong,
)
from learnetcd_lessons.checks.servers import Servers
from learnetcd_lessons.content.chapter import read_chapter

# --- predict --------------------------------------------------------------------------------------

WORKS = (Option("yes", "can commit"), Option("no", "not can commit"))

DOES_IT_WORK = Predict(
    name="does_it_work",
    title="Does it take writes?",
    task="""
The configurations are right, and name all members. But not all hosts are there. Will the cluster
take a write, ten seconds later?
""",
    hints=Hints(
        question="How many members are in the list, and how many of them can hear one leader?",
        rule="Raft §5.2: a candidate wins if it receives votes from a majority of the servers in "
        "the full cluster. The list says how many that are, not the number of running processes.",
        near="Count the members of the list, and take more than half. Then look for one member "
        "that is alive and reaches so many, itself included.",
    ),
    rounds=(
        Round(
            "The first start. S1 is up; S2 and S3 are still being installed.",
            WORKS,
            setup="profile etcd-3.3",
            start="crash S2; crash S3",
            then="run 10 s",
        ),
        Round(
            "Now S2 is started, too.",
            WORKS,
            setup="profile etcd-3.3",
            start="crash S2; crash S3; run 3 s",
            then="restart S2; run 10 s",
        ),
        Round(
            "After a power failure S2 and S3 come back. S1, on which it all began, does not.",
            WORKS,
            setup="profile etcd-3.3",
            start="elect S1; put S1 x=1; settle; crash S1; crash S2; crash S3",
            then="restart S2; restart S3; run 10 s",
        ),
        Round(
            "Five hosts are ordered, and the list has all five. Two have been delivered.",
            WORKS,
            setup="profile etcd-3.3; members S1 S2 S3 S4 S5",
            start="crash S3; crash S4; crash S5",
            then="run 10 s",
        ),
        Round(
            "S2 and S3 can't reach each other. S1 reaches both.",
            WORKS,
            setup="profile etcd-3.3",
            start="cut 2>3 3>2; elect S1",
            then="run 10 s",
        ),
        Round(
            "The same hosts, and S1 stops.",
            WORKS,
            setup="profile etcd-3.3",
            start="cut 2>3 3>2; elect S1; settle",
            then="crash S1; run 10 s",
        ),
    ),
)

# --- code -----------------------------------------------------------------------------------------


STARTED = (
    ("only etcd-0-8 is started", files("as in the article")[:1]),
    ("etcd-0-14 is not started yet", files("as in the article")[:2]),
)
EXAMPLES = (
    "as in the article",
    "etcd-0-14 has the members in another order",
    "etcd-0-14 has another token",
    "each host has a token of its own",
    "etcd-0-14 does not list etcd-0-8",
    "etcd-0-14 has no ETCD_INITIAL_CLUSTER",
)


def check_works(module: ModuleType) -> str:
    """Compare the function with what the files of each example form."""
    for title, texts in (*STARTED, *((title, files(title)) for title in EXAMPLES)):
        hosts = [configuration_of(text) for text in texts]
        for host, found in zip(hosts, formed(texts).hosts, strict=True):
            said = module.works(host, hosts)
            if not isinstance(said, bool):
                return f"The answer is True or False; your function gave {said!r}."
            if said == bool(found.trouble):
                return f"For {host.name} your function says {said}. The case: {title}."
    return ""


WORKS_TOGETHER = Code(
    name="works",
    title="Who is in?",
    task="""
Write `works(host, hosts)`: whether this host gets into a cluster that takes writes. `hosts` are all
hosts that are started, this one included. Each of them has

    host.name       "etcd-0-8"
    host.members    the URLs in its list: ["http://172.16.0.8:2380", "http://172.16.0.17:2380", ...]
    host.token      "etcd-token"

All cables are good, and all addresses are right. The hosts may have been configured by three people
who did not talk to each other.
""",
    hints=Hints(
        question="Which of the hosts will listen to this one? And how many must they be?",
        rule="etcd 3.4, etcdserver/api/membership/cluster.go: the id of a cluster is a hash of its "
        "sorted member ids, and these are hashes of addresses and token. A member refuses messages "
        "from another cluster.",
        near="Count the hosts with the same members, in any order, and the same token. Compare the "
        "number with the length of the list, not with the number of hosts that are started.",
    ),
    check=check_works,
)

# --- real servers ---------------------------------------------------------------------------------


def healthy_with_a_dead_member(servers: Servers) -> str:
    """Two of three members run, and `cluster-health` has three healthy lines."""
    if len(servers.running) != 2:
        return f"{numbered(len(servers.running))} run at the end. Let two run, and one be dead."

    def check() -> str:
        members = servers.members()
        if len(members) != 3:
            return f"There are {len(members)} members. The dead one must still be in the list."
        names = {member["id"]: member["name"] for member in members}
        _, health = servers.ctl("--endpoints", servers.running[0].url, "cluster-health")
        for line in health.split("\n"):
            if line.startswith("member "):
                _, id_, _, state, *_ = line.split()
                if state != "healthy:":
                    return f"`cluster-health` says of {names[id_]}: {state.rstrip(':')}."
        return ""

    return servers.wait(check)


def numbered(count: int) -> str:
    """`3 members`."""
    return f"{count} member{'' if count == 1 else 's'}"


THREE_HEALTHY_LINES = Commands(
    name="three_healthy_lines",
    title="Three healthy lines, two living members",
    task="""
The file starts three members, and then stops m3. `learnetcd ctl cluster-health` would notice that:
m3 is unreachable.

Change the commands of the servers so that `cluster-health` prints three healthy lines, though m3 is
dead. (The check carries out your commands, and asks m1.)
""",
    hints=Hints(
        question="Where does `cluster-health` learn at which address it should ask about m3?",
        rule="etcdctl 3.4, cluster_health.go: for each member in the list, the first of its client "
        "URLs that answers counts.",
        near="Each member says with `--advertise-client-urls` where clients find it. The address "
        "need not be its own. Give all three an address at which a living member answers.",
    ),
    judge=healthy_with_a_dead_member,
)


def each_is_where_it_says(servers: Servers) -> str:
    """Three members in one cluster, and each one answers at the address that it advertises."""
    if len(servers.running) != 3:
        return f"{numbered(len(servers.running))} run at the end, and it should be three."
    places = {one.url: place for place, one in enumerate(servers.running)}

    def check() -> str:
        servers.ask(0, "/v2/keys/lesson", "kept")
        for member in servers.members():
            for url in member["clientURLs"]:
                if url not in places:
                    return servers.as_written(
                        f"{member['name']} says that clients find it at {url}, and no member "
                        "listens there."
                    )
                answers = servers.ask(places[url], "/v2/stats/self")["name"]
                if answers != member["name"]:
                    return servers.as_written(
                        f"{member['name']} says that clients find it at {url}, and {answers} "
                        "answers there."
                    )
        return ""

    return servers.wait(check)


REPAIR = Commands(
    name="repair",
    title="Three hosts, three mistakes",
    task="""
These commands should start a cluster of m1, m2 and m3. Each of them has a mistake. Repair them, so
that all three are in one cluster, and each one is found where it says.
""",
    hints=Hints(
        question="Which of the settings must be the same for all three? Which must lead to the "
        "member that has them?",
        rule="etcd's clustering guide: the list of members must be the same at all of them, and "
        "the name and the advertised peer URLs of a member must be those in the list.",
        near="Look at the ports. m1 sends its clients to m3, and m2 is not where the list says. "
        "And the third name is not in the list.",
    ),
    judge=each_is_where_it_says,
)

# --- quizzes --------------------------------------------------------------------------------------

THE_FIRST_HOST = Quiz(
    name="the_first_host",
    question="You start etcd on the first of three hosts. It runs, but takes no write. What do you "
    "do?",
    options=(
        Right(
            "Start the second one.",
            "Two of three are a majority. They elect a leader, and take writes.",
        ),
        Wrong(
            "Start the two others: a new cluster needs all its members once.",
            belief="M19",
            refuted_by="first-start",
            because="S3 has never been started, and x=1 is written.",
        ),
        Wrong(
            "Restart it, as often as it takes: an election may fail.",
            belief="M23",
            refuted_by="first-start",
            because="S1 tries again by itself, and it can't win. It has one vote of three.",
        ),
    ),
)

WORKS_TODAY = Quiz(
    name="works_today",
    question="Two of three members listen for others only at 127.0.0.1. When will you notice?",
    options=(
        Right(
            "Maybe not before the third one stops.",
            "It is the only one that both can reach. Then two members are alive, and no one leads.",
        ),
        Wrong(
            "At the first start: such members can't form a cluster.",
            belief="M34",
            refuted_by="one-way-home",
            because="All three have x=1. The two open the connections, and S1 answers over them.",
        ),
        Wrong(
            "Never: if one stops, two are left, and two are a majority.",
            belief="M35",
            refuted_by="one-way-home",
            because="Two are alive in the end, and there is no leader. A majority must also hear "
            "each other.",
        ),
    ),
)

WHAT_IS_HEALTHY = Quiz(
    name="what_is_healthy",
    question="`cluster-health` prints three healthy lines, each with a result from "
    "http://127.0.0.1:2379. What do you know?",
    options=(
        Right(
            "The member at this address works, and it reaches a majority.",
            "It was asked three times. The third member may be dead.",
        ),
        Wrong(
            "All three members work.",
            belief="M33",
            refuted_by="one-answers-for-all",
            because="S3 is dead, and S1 answers all three questions.",
        ),
        Wrong(
            "Only that the member at this address works; the two others may be dead.",
            belief="M20",
            refuted_by="one-answers-for-all",
            because="Each question is a read through the log, and S2 must agree to it. If S2 were "
            "dead, too, S1 would have no answer.",
        ),
    ),
)

CHAPTER = read_chapter(
    __name__,
    summary="Say which configurations form a cluster, and what a health check has looked at.",
    exercises=(DOES_IT_WORK, WORKS_TOGETHER, THREE_HEALTHY_LINES, REPAIR),
    quizzes=(THE_FIRST_HOST, WORKS_TODAY, WHAT_IS_HEALTHY),
    statements=(
        Statement("A new cluster needs a majority of its list, not all of it.", "first-start"),
        Statement("A cluster may work today, and stop with the next member.", "one-way-home"),
        Statement("One living member can answer for a dead one.", "one-answers-for-all"),
    ),
)
