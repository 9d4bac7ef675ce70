"""Commands that look for bugs, in your code and in ours, and that measure speed."""

from argparse import ArgumentParser, ArgumentTypeError
from contextlib import suppress
from pathlib import Path

from learnetcd.cli.commands.row import Command, add_own_code_option, positive_int


def add_exercise_options(parser: ArgumentParser) -> None:
    """Add the options of `learnetcd exercise`."""
    parser.add_argument(
        "file",
        metavar="FILE",
        nargs="?",
        help="a Python file with your implementation of parts of a member",
    )
    parser.add_argument("--scene", metavar="NAME", help="compare in this scene only")
    parser.add_argument(
        "--runs",
        dest="storms",
        type=positive_int,
        metavar="N",
        help="the number of random runs (default: 6)",
    )
    parser.add_argument(
        "--stub",
        metavar="PART",
        help=(
            "print a stub for a part: grant_vote, quorum, append_entries, wal, "
            "advance_commit, serve_read, apply, compact or start_change"
        ),
    )


def add_differences_options(parser: ArgumentParser) -> None:
    """Add the options of `learnetcd differences`."""
    parser.add_argument(
        "word", metavar="WORD", nargs="?", help="only differences that mention WORD"
    )
    parser.add_argument(
        "--markdown",
        action="store_true",
        help="print them all as Markdown",
    )


def add_mutants_options(parser: ArgumentParser) -> None:
    """Add the options of `learnetcd check mutants`."""
    parser.add_argument("names", nargs="*", metavar="MUTANT", help="only these bugs (default: all)")


def add_swarm_options(parser: ArgumentParser) -> None:
    """Add the options of `learnetcd check swarm`."""
    limits = parser.add_mutually_exclusive_group()
    limits.add_argument(
        "--minutes", type=duration, default=1.0, metavar="M", help="how long to run (default: 1)"
    )
    limits.add_argument("--seeds", type=positive_int, metavar="N", help="run seeds 1 to N")
    limits.add_argument("--seed", type=int, metavar="N", help="run only this seed")
    add_own_code_option(parser)
    add_scheduler_option(parser)


def add_scheduler_option(parser: ArgumentParser) -> None:
    """Add the option for other machines."""
    parser.add_argument(
        "--scheduler",
        dest="on",
        metavar="SCHEDULER",
        default="",
        help="distribute the runs over a Dask cluster, such as tcp://127.0.0.1:8786",
    )


def add_model_options(parser: ArgumentParser) -> None:
    """Add the options of `learnetcd check model`."""
    parser.add_argument(
        "--broken",
        metavar="RULE",
        help="disable this safety rule (or each in turn: all) and find a counterexample",
    )
    parser.add_argument(
        "--members",
        type=int,
        choices=(1, 2, 3, 4, 5),
        default=3,
        help="the number of members (default: 3)",
    )
    parser.add_argument(
        "--minutes", type=duration, default=1.0, metavar="M", help="the time limit (default: 1)"
    )
    parser.add_argument(
        "--depth",
        type=positive_int,
        default=60,
        metavar="D",
        help="the maximum number of steps in a run (default: 60)",
    )
    parser.add_argument(
        "--seed",
        type=int,
        default=1,
        metavar="N",
        help="the random seed (default: 1)",
    )
    parser.add_argument("--scene", metavar="NAME", help="search from this scene's initial state")
    add_own_code_option(parser)
    add_scheduler_option(parser)


def add_crashes_options(parser: ArgumentParser) -> None:
    """Add the options of `learnetcd check crashes`."""
    parser.add_argument(
        "--points",
        type=positive_int,
        default=20_000,
        metavar="N",
        help="test at least this many crash points (default: 20000, about half a minute)",
    )
    parser.add_argument(
        "--seed", type=int, metavar="S", help="rerun only the workload with this seed"
    )
    add_scheduler_option(parser)


def add_fault_test_options(parser: ArgumentParser) -> None:
    """Add the options of `learnetcd check cluster`."""
    parser.add_argument(
        "--minutes", type=duration, default=3.0, metavar="M", help="how long to run (default: 3)"
    )
    parser.add_argument(
        "--seed",
        type=int,
        metavar="S",
        help="the random seed, which determines the faults and their order",
    )
    parser.add_argument(
        "--etcd",
        type=int,
        choices=(1, 2),
        default=0,
        help="run this many of the three members with etcd, which must be installed",
    )


def add_tiny_options(parser: ArgumentParser) -> None:
    """Add the options of `learnetcd check tiny`."""
    parser.add_argument(
        "folder", metavar="FOLDER", nargs="?", type=Path, help="your copy of learnetcd/tiny"
    )
    parser.add_argument(
        "--bug",
        metavar="BUG",
        help="plant a bug in a new copy: second-vote, old-term-commit, "
        "respond-before-fsync, or one of etcd's own, such as etcd-18089 (chapter 21 lists them)",
    )
    parser.add_argument(
        "--stage",
        type=Path,
        metavar="FILE",
        help="instead, write a web page that animates an election, a write and a failover",
    )
    seeds = parser.add_mutually_exclusive_group()
    seeds.add_argument(
        "--seeds", type=positive_int, metavar="N", help="run seeds 1 to N (default: 50)"
    )
    seeds.add_argument("--seed", type=int, metavar="N", help="print every step of this seed")
    parser.add_argument(
        "--scenario",
        metavar="NAME",
        help="run one scenario, or test a project: ttl, pre-vote, read-index, sorting or index",
    )
    parser.set_defaults(own_copies="learnetcd_lessons.terminal.menu:own_copies")


def add_client_options(parser: ArgumentParser) -> None:
    """Add the options of `learnetcd check client`."""
    source = parser.add_mutually_exclusive_group()
    source.add_argument("file", metavar="FILE", nargs="?", help="your programs and their guarantee")
    source.add_argument(
        "--example",
        metavar="USE",
        help="instead, print a file to start from: discovery, pubsub, balance, coordinate, lock, "
        "queue or election",
    )
    parser.add_argument(
        "--runs", type=positive_int, metavar="N", help="give up after N runs (default: 100)"
    )
    parser.add_argument(
        "--seed", type=int, default=1, metavar="N", help="the random seed (default: 1)"
    )


def add_scenes_options(parser: ArgumentParser) -> None:
    """Add the options of `learnetcd check scenes`."""
    parser.add_argument("names", nargs="*", metavar="SCENE", help="only these (default: all)")


def add_bench_options(parser: ArgumentParser) -> None:
    """Add the options of `learnetcd bench`."""
    parser.add_argument(
        "what",
        nargs="?",
        choices=("core", "check", "http", "cluster", "stalls", "class", "site"),
        metavar="{core,check,http,cluster,stalls} | {class,site}",  # the cluster; the course
        default="core",
        help="core and simulator (default); the checks; a server or a cluster, compared with etcd; "
        "the longest stall under large requests; a lecture with 500 students; the web pages in a "
        "browser",
    )
    parser.add_argument(
        "--site",
        type=Path,
        default=Path("etcd-course"),
        metavar="DIR",
        help="site: the folder that `learnetcd site` wrote (default: etcd-course)",
    )
    parser.add_argument(
        "--writes",
        type=int,
        default=0,
        metavar="N",
        help="http: also check that memory stays flat over N writes (default: no)",
    )
    parser.add_argument(
        "--v3-keys",
        type=positive_int,
        default=100_000,
        metavar="N",
        help="http: start a server with N v3 keys (default: 100,000)",
    )
    parser.add_argument(
        "--baseline",
        dest="against",
        type=Path,
        metavar="DIR",
        help="http: compare the v2 API with the learnetcd in this folder instead of etcd",
    )
    parser.add_argument(
        "--kills",
        type=positive_int,
        default=30,
        metavar="N",
        help="cluster: measure failover by killing N leaders of each cluster (default: 30)",
    )
    parser.add_argument(
        "--seeds",
        type=int,
        default=100,
        metavar="N",
        help="core: repeat N runs and check that the results are equal (default: 100)",
    )


def duration(text: str) -> float:
    """Parse a number above zero: a check that runs for no time would find nothing wrong."""
    with suppress(ValueError):
        if 0 < (number := float(text)) < float("inf"):
            return number
    raise ArgumentTypeError(f"expected a positive number, not {text!r}")


CHECKS = (
    Command(
        name="exercise",
        summary="implement part of a member, and compare it with the reference",
        description="""\
Tests a Python file in which you implement part of a member: how it votes, appends entries,
commits, applies a command, or writes its log. Your code and the reference get the same
inputs, and the command reports the first difference and the rule that explains it. The
same file runs in a whole cluster: `tui --impl`, `check model --impl`, `check swarm --impl`.
Exits with status 1 if there is a difference.
""",
        examples="""\
  learnetcd exercise --stub grant_vote       print a file to fill in
  learnetcd exercise mine.py                 report the first difference
  learnetcd exercise mine.py --scene split   in this scene only
  learnetcd tui --impl mine.py               watch your code in a cluster
""",
        handler="learnetcd.cli.exercise:run",
        add_options=add_exercise_options,
    ),
    Command(
        name="differences",
        summary="list the deliberate differences from etcd, with their reasons",
        description="""\
Lists every deliberate difference from etcd or from the Raft paper: where it is, what
learnetcd does, and why. The list comes from the `Differs:` notes in the source code.
""",
        examples="""\
  learnetcd differences                      all of them
  learnetcd differences disk                 those that mention the disk
""",
        handler="learnetcd.cli.differences:run",
        add_options=add_differences_options,
    ),
    Command(
        name="check mutants",
        summary="mutation testing: plant one known bug at a time, and verify that a check finds it",
        description="""\
Plants one known bug in the code (for example, a member forgets its vote), and runs the
checks until one of them fails. Code with such a bug is called a mutant. If it passes every
check, that reveals a gap in the checks, and the command exits with status 1.
""",
        examples="""\
  learnetcd check mutants                    all of them, one line each
  learnetcd check mutants figure-8           one of them, with its diff
""",
        handler="learnetcd.cli.check:run_mutants",
        add_options=add_mutants_options,
    ),
    Command(
        name="check swarm",
        summary="random runs with faults; checks 20 invariants after each step",
        description="""\
Runs random simulations in which messages are lost and duplicated, members crash, and
disks lose unsynced data. Every invariant is checked after each step. On a violation, the
command prints the seed and writes a recording that you can open in the TUI.
""",
        examples="""\
  learnetcd check swarm                      run for a minute
  learnetcd check swarm --minutes 10         run for longer
  learnetcd check swarm --seeds 100          run the same seeds on every machine
  learnetcd check swarm --seed 4711          reproduce a failure
  learnetcd check swarm --scheduler tcp://10.0.0.1:8786  on many machines: see docs/verification.md
""",
        handler="learnetcd.cli.check:run_swarm",
        cpu_intensive=True,
        add_options=add_swarm_options,
    ),
    Command(
        name="check model",
        summary="model checker: explores every order of events, within bounds",
        description="""\
Explores every order of message deliveries, crashes and elections, within bounds, using
the same code as the server. With --broken, it disables a safety rule, finds a run that
violates an invariant, minimizes and prints it, and writes a recording for the TUI.
""",
        examples="""\
  learnetcd check model                      all rules enabled: it should find nothing
  learnetcd check model --broken own-term    Figure 8 of the paper, or a shorter run
  learnetcd check model --broken all         each rule in turn; fails if one has no counterexample
  learnetcd check model --scene fig8-on      search from a scene's initial state
  learnetcd check model --impl mine.py       check your own code
""",
        handler="learnetcd.checks.jobs.findings:run_search",
        cpu_intensive=True,
        add_options=add_model_options,
    ),
    Command(
        name="check crashes",
        summary="power failures at every disk operation; checks that no acknowledged data is lost",
        description="""\
Generates random writes, snapshots and restarts on in-memory disks, and simulates a power
failure before each write, sync, rename and truncate. Unsynced data is lost, kept, or partly
kept. It also simulates full disks, I/O errors and killed processes. Each time, the member
must restart with all acknowledged data. Exits with status 1 if any is lost.
""",
        examples="""\
  learnetcd check crashes                    about half a minute
  learnetcd check crashes --points 100000    a few minutes
  learnetcd check crashes --seed 41          reproduce a failure
""",
        handler="learnetcd.cli.check:run_crashes",
        cpu_intensive=True,
        add_options=add_crashes_options,
    ),
    Command(
        name="check cluster",
        summary="fault injection on a cluster of real processes; checks every guarantee",
        description="""\
Runs three members as processes, with clients that write, read, compare-and-swap, append,
refresh keys and watch. It repeatedly kills the leader, and injects other faults in between:
killing all members, pausing one, a partitioned, slow or lossy network, and a full, slow or
failing disk. It then checks that no acknowledged write was lost, the clients' history is
linearizable, keys expired on time, watchers received each event exactly once, and all stores
are equal. Exits with status 1 if a check fails or there was too little traffic for a verdict.

With --etcd, some members run etcd; disk faults affect only the others.
""",
        examples="""\
  learnetcd check cluster                    three minutes: at least 20 leaders, 5,000 writes
  learnetcd check cluster --minutes 1        a short run
  learnetcd check cluster --etcd 1           one of the members runs etcd
  learnetcd check cluster --seed 7           repeat the same faults (their timing varies)
""",
        handler="learnetcd.cli.check_cluster:run",
        needs_unix=True,
        cpu_intensive=True,
        add_options=add_fault_test_options,
    ),
    Command(
        name="check tiny",
        summary="test the tiny edition, or your copy of it, under faults",
        description="""\
Runs three members of the tiny edition (learnetcd/tiny) with a simulated clock, network and
disk. Fixed scenarios test the whole program, including its WAL. The Raft lab's tests follow, and
then random runs that lose messages and crash members. It checks Raft's safety properties after
each step, and that the clients' history is linearizable. Exits with status 1 if a check fails.
""",
        examples="""\
  learnetcd check tiny                       about a minute
  learnetcd check tiny mine                  your copy of the folder
  learnetcd check tiny --bug second-vote     see a random run find a planted bug
  learnetcd check tiny --bug etcd-18089      step through a bug that etcd has had
  learnetcd check tiny mine --seed 7         every step of one run
  learnetcd check tiny mine --stage run.html   watch your copy elect a leader
""",
        handler="learnetcd.cli.check_tiny:run",
        add_options=add_tiny_options,
    ),
    Command(
        name="check client",
        summary="find the fault that breaks your own client of etcd",
        description="""\
Runs the trio programs in a Python file on simulated members, again and again. It pauses,
kills and cuts off the programs, loses responses, compacts, and crashes and partitions members.
If the file's guarantee fails, it prints the story with the fewest faults, and exits with
status 1.
""",
        examples="""\
  learnetcd check client --example lock             print a file to start from
  learnetcd check client mine.py                    up to half a minute
  learnetcd tui --scenario mine.py                  step through the run that fails
""",
        handler="learnetcd.cli.check_client:run",
        add_options=add_client_options,
    ),
    Command(
        name="check scenes",
        summary="run all scenes and check their expected results",
        description="""\
Runs the built-in scenes and compares each run with the scene's expected results. Exits
with status 1 if a scene fails.
""",
        examples="""\
  learnetcd check scenes                     all of them, one line each
  learnetcd check scenes cut-leader          one of them
""",
        handler="learnetcd.cli.check:run_scenes",
        cpu_intensive=True,
        add_options=add_scenes_options,
    ),
    Command(
        name="bench",
        summary="measure the speed of the core, the simulator and the server",
        description="""\
Measures how many steps, events and replicated writes per second the core and the simulator
achieve on this machine. The other benchmarks measure the checks, a server, a cluster, the
students' pages of `learnetcd class`, and the web pages of `learnetcd site`.
""",
        examples="""\
  learnetcd bench                            takes several minutes
  learnetcd bench check                      model checker and swarm: transitions, events, growth
  learnetcd bench http                       a server, compared with etcd, if it is installed
  learnetcd bench http --writes 1000000      also check that memory stays flat
  learnetcd bench http --baseline ../older   a server, compared with another version
  learnetcd bench cluster                    three members, compared with etcd: a few minutes
  learnetcd bench stalls                     how long one large request blocks a member
  learnetcd bench class                      500 students follow a lecture: a few seconds
  learnetcd bench site --site etcd-course    web pages in headless Chromium: half a minute
  learnetcd bench --seeds 1000               repeat more runs: a few minutes
""",
        handler="learnetcd.cli.bench:run",
        needs_unix=True,
        cpu_intensive=True,
        add_options=add_bench_options,
    ),
)
