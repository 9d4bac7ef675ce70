"""Commands that look for bugs, in your code and in ours, and that measure speed."""

from __future__ import annotations

from argparse import ArgumentParser
from contextlib import suppress
from pathlib import Path

from learnetcd.cli.commands.row import Command, add_own_option, amount, bad_value


def add_own_options(parser: ArgumentParser) -> None:
    """Add the options of `learnetcd exercise`."""
    parser.add_argument(
        "file", metavar="FILE", nargs="?", help="a Python file with your parts of a member"
    )
    parser.add_argument("--scene", metavar="NAME", help="compare in this scene only")
    parser.add_argument(
        "--storms", type=amount, metavar="N", help="the number of random runs (default: 6)"
    )
    parser.add_argument(
        "--stub",
        metavar="PART",
        help="print a file to fill in, for a part: grant_vote, quorum, append_entries, wal, "
        "advance_commit, serve_read, apply, compact or start_change",
    )


def add_differences_options(parser: ArgumentParser) -> None:
    """Add the options of `learnetcd differences`."""
    parser.add_argument(
        "word", metavar="WORD", nargs="?", help="only differences that mention WORD"
    )
    parser.add_argument(
        "--markdown", action="store_true", help="print all of them as docs/differences.md"
    )


def add_mutants_options(parser: ArgumentParser) -> None:
    """Add the options of `learnetcd check mutants`."""
    parser.add_argument("names", nargs="*", metavar="MUTANT", help="only these (default: all)")


def add_swarm_options(parser: ArgumentParser) -> None:
    """Add the options of `learnetcd check swarm`."""
    ends = parser.add_mutually_exclusive_group()
    ends.add_argument(
        "--minutes", type=duration, default=1.0, metavar="M", help="how long to run (default: 1)"
    )
    ends.add_argument("--seeds", type=amount, metavar="N", help="run the seeds 1 to N")
    ends.add_argument("--seed", type=int, metavar="N", help="run only this seed")
    add_own_option(parser)
    add_on_option(parser)


def add_on_option(parser: ArgumentParser) -> None:
    """Add the option for other machines."""
    parser.add_argument(
        "--on",
        metavar="SCHEDULER",
        default="",
        help="run on the workers of a dask scheduler, such as tcp://127.0.0.1:8786",
    )


def add_search_options(parser: ArgumentParser) -> None:
    """Add the options of `learnetcd check model`."""
    parser.add_argument(
        "--broken",
        metavar="RULE",
        help="switch this safety rule off and find a run that goes wrong; or: all",
    )
    parser.add_argument(
        "--members",
        type=int,
        choices=(1, 2, 3, 4, 5),
        default=3,
        help="the size of the cluster (default: 3)",
    )
    parser.add_argument(
        "--minutes", type=duration, default=1.0, metavar="M", help="the time limit (default: 1)"
    )
    parser.add_argument(
        "--depth",
        type=amount,
        default=60,
        metavar="D",
        help="the longest run, in steps (default: 60)",
    )
    parser.add_argument(
        "--seed",
        type=int,
        default=1,
        metavar="N",
        help="the start of all random choices (default: 1)",
    )
    parser.add_argument("--scene", metavar="NAME", help="search from the first state of this scene")
    add_own_option(parser)
    add_on_option(parser)


def add_crashes_options(parser: ArgumentParser) -> None:
    """Add the options of `learnetcd check crashes`."""
    parser.add_argument(
        "--points",
        type=amount,
        default=20_000,
        metavar="N",
        help="try at least this many crashes (default: 20000, about half a minute)",
    )
    parser.add_argument(
        "--seed", type=int, metavar="S", help="run only this data directory's history again"
    )
    add_on_option(parser)


def add_survival_options(parser: ArgumentParser) -> None:
    """Add the options of `learnetcd check cluster`."""
    parser.add_argument(
        "--minutes", type=duration, default=3.0, metavar="M", help="how long to run (default: 3)"
    )
    parser.add_argument(
        "--seed",
        type=int,
        metavar="S",
        help="the start of all random choices: which faults, in which order",
    )
    parser.add_argument(
        "--etcd",
        type=int,
        choices=(1, 2),
        default=0,
        help="run etcd, which must be installed, for this many of the three members",
    )


def add_tiny_options(parser: ArgumentParser) -> None:
    """Add the options of `learnetcd check tiny`."""
    parser.add_argument(
        "folder", metavar="FOLDER", nargs="?", type=Path, help="your copy of learnetcd/tiny"
    )
    parser.add_argument(
        "--bug",
        metavar="BUG",
        choices=("second-vote", "old-term-commit", "respond-before-fsync"),
        help="plant a bug in a temporary copy: %(choices)s",
    )
    parser.add_argument(
        "--stage",
        type=Path,
        metavar="FILE",
        help="instead, write a web page that animates an election, a write and a failover",
    )
    seeds = parser.add_mutually_exclusive_group()
    seeds.add_argument(
        "--seeds", type=amount, default=50, metavar="N", help="run the seeds 1 to N (default: 50)"
    )
    seeds.add_argument("--seed", type=int, metavar="N", help="print every step of this seed")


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
        help="site: the folder that `learnetcd site` made (default: etcd-course)",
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
        type=amount,
        default=100_000,
        metavar="N",
        help="http: start a server with N keys of the v3 API (default: 100,000)",
    )
    parser.add_argument(
        "--against",
        type=Path,
        metavar="DIR",
        help="http: compare the v2 API with the learnetcd in this folder, and not with etcd",
    )
    parser.add_argument(
        "--kills",
        type=amount,
        default=30,
        metavar="N",
        help="cluster: kill N leaders of each, to measure failover (default: 30)",
    )
    parser.add_argument(
        "--seeds",
        type=int,
        default=100,
        metavar="N",
        help="core: repeat N runs and check that the results are equal (default: 100)",
    )


def duration(words: str) -> float:
    """Parse a number above zero: a check that runs for no time would find nothing wrong."""
    with suppress(ValueError):
        if 0 < (number := float(words)) < float("inf"):
            return number
    raise bad_value(f"it takes a number above zero, not {words!r}")


CHECKS = (
    Command(
        words="exercise",
        old_words="own",
        summary="write a part of a member yourself, and compare it with the reference",
        story="""\
Takes a Python file in which you wrote a part of a member: how it votes, appends entries,
commits, applies a command, or writes its log. The command gives the same inputs to your
code and to the reference, and reports the first difference and the rule behind it. The
same file runs in a whole cluster: `tui --own`, `check model --own`, `check swarm --own`.
Exit code 1 if there is a difference.
""",
        examples="""\
  learnetcd exercise --stub grant_vote       print a file to fill in
  learnetcd exercise mine.py                 report the first difference
  learnetcd exercise mine.py --scene split   in this scene only
  learnetcd tui --own mine.py                watch your code in a cluster
""",
        work="learnetcd.cli.exercise:run",
        add_options=add_own_options,
    ),
    Command(
        words="differences",
        summary="list where learnetcd differs from etcd on purpose, and why",
        story="""\
Lists every intended difference from etcd or from the Raft paper: the module, class or
function, what it does, and why. The list comes from the `Differs:` notes in the sources.
""",
        examples="""\
  learnetcd differences                      all of them
  learnetcd differences disk                 those that mention the disk
""",
        work="learnetcd.cli.differences:run",
        add_options=add_differences_options,
    ),
    Command(
        words="check mutants",
        summary="put one known bug at a time into the code; the checks must find each",
        story="""\
Changes the working code so that it has one known bug (a member forgets its vote, say),
and runs the checks until one of them fails. A mutant that passes all checks shows a gap
in the checks. Exit code 1 if there is one.
""",
        examples="""\
  learnetcd check mutants                    all of them, one line each
  learnetcd check mutants figure-8           one of them, with the change in the code
""",
        work="learnetcd.cli.check:run_mutants",
        add_options=add_mutants_options,
    ),
    Command(
        words="check swarm",
        summary="random runs with faults; checks 20 invariants after each step",
        story="""\
Runs one random simulation after another: messages are lost and duplicated, members
crash, disks lose unsynced data. It checks every invariant after each step. If one is
violated, it prints the seed and writes a recording that the tui opens.
""",
        examples="""\
  learnetcd check swarm                      for a minute
  learnetcd check swarm --minutes 10         for longer
  learnetcd check swarm --seeds 100          the same seeds on every machine
  learnetcd check swarm --seed 4711          only the seed that failed
  learnetcd check swarm --on tcp://10.0.0.1:8786     on many machines: see docs/verification.md
""",
        work="learnetcd.cli.check:run_swarm",
        computes=True,
        add_options=add_swarm_options,
    ),
    Command(
        words="check model",
        old_words="check search",
        summary="model checker: tries all orders of events within bounds",
        story="""\
Tries all possible next events, and all events after each of them, within bounds:
messages in any order, crashes, elections. It runs the same code as the server. With
--broken it switches a safety rule off, finds a run that goes wrong without the rule,
shortens it, prints it, and writes a recording that the tui opens.
""",
        examples="""\
  learnetcd check model                      with all rules: it must find nothing
  learnetcd check model --broken own-term    Figure 8 of the paper, or something shorter
  learnetcd check model --broken all         every rule once; exit code 1 if one is not found
  learnetcd check model --scene fig8-on      search from the first state of a scene
  learnetcd check model --own mine.py        members run your code
""",
        work="learnetcd.verification.jobs.findings:run_search",
        computes=True,
        add_options=add_search_options,
    ),
    Command(
        words="check crashes",
        summary="power failures at every disk operation; checks that no acknowledged data is lost",
        story="""\
Generates random writes, snapshots and restarts on disks in memory, and cuts the power
before each write, sync, rename and truncate. Unsynced data is then lost, kept, or kept
in part. It also tries full disks, failing disks and killed processes. Each time a member
must start, find all acknowledged data, and go on. Exit code 1 if something is lost.
""",
        examples="""\
  learnetcd check crashes                    about half a minute
  learnetcd check crashes --points 100000    some minutes
  learnetcd check crashes --seed 41          only the history that lost data
""",
        work="learnetcd.cli.check:run_crashes",
        computes=True,
        add_options=add_crashes_options,
    ),
    Command(
        words="check cluster",
        summary="fault injection on a cluster of real processes; checks every guarantee",
        story="""\
Runs three members as processes, and clients that write, read, compare-and-swap, append,
refresh keys and watch. Meanwhile it kills one leader after another, with another fault in
between: all members are killed, one is frozen, the network is cut, slow or lossy, a disk
is full, slow or fails. At the end it checks that no acknowledged write is lost, that the
clients' history is linearizable, that keys expired in time, that watchers got each event
once, and that all stores are equal. Exit code 1 if a check fails, or if there was too
little traffic for a verdict.

With --etcd some members run etcd; disk faults hit only the others.
""",
        examples="""\
  learnetcd check cluster                    three minutes: 20 leaders, 5,000 writes at least
  learnetcd check cluster --minutes 1        a short one
  learnetcd check cluster --etcd 1           one of the members runs etcd
  learnetcd check cluster --seed 7           the same faults again, at other moments
""",
        work="learnetcd.cli.check_cluster:run",
        computes=True,
        add_options=add_survival_options,
    ),
    Command(
        words="check tiny",
        summary="random runs with faults on the tiny edition, or on your copy of it",
        story="""\
Runs three members of the tiny edition (learnetcd/tiny) on a simulated clock, network and
disk, while messages are lost and members crash. It checks Raft's safety properties after
each step, and that the clients' history is linearizable. Exit code 1 if a check fails.
""",
        examples="""\
  learnetcd check tiny                       about ten seconds
  learnetcd check tiny mine                  your copy of the folder
  learnetcd check tiny --bug second-vote     see the harness find a planted bug
  learnetcd check tiny mine --seed 7         every step of one run
  learnetcd check tiny mine --stage run.html   watch your copy elect a leader
""",
        work="learnetcd.cli.check_tiny:run",
        add_options=add_tiny_options,
    ),
    Command(
        words="check scenes",
        summary="run all scenes and check that each shows what it claims",
        story="""\
Runs the scenes that come with learnetcd and compares each result with the claim of the
scene. Exit code 1 if a scene does not show its claim.
""",
        examples="""\
  learnetcd check scenes                     all of them, one line each
  learnetcd check scenes cut-leader          one of them
""",
        work="learnetcd.cli.check:run_scenes",
        computes=True,
        add_options=add_scenes_options,
    ),
    Command(
        words="bench",
        summary="measure the speed of the core, the simulator and the server on this machine",
        story="""\
Measures how many steps, events and replicated writes the core and the simulator do in a
second on this machine. The other benchmarks measure the checks, a server, a cluster,
the students' pages of `learnetcd class` and the web pages of `learnetcd site`.
""",
        examples="""\
  learnetcd bench                            takes about a minute
  learnetcd bench check                      model checker and swarm: transitions, events, growth
  learnetcd bench http                       a server, compared with etcd, if it is installed
  learnetcd bench http --writes 1000000      also check that memory stays flat
  learnetcd bench http --against ../older    a server, compared with another version
  learnetcd bench cluster                    three members, compared with etcd: some minutes
  learnetcd bench stalls                     how long one large request blocks a member
  learnetcd bench class                      500 students follow a lecture: some seconds
  learnetcd bench site --site etcd-course    web pages in headless Chromium: half a minute
  learnetcd bench --seeds 1000               repeat more runs: some minutes
""",
        work="learnetcd.verification.bench.benches:run",
        computes=True,
        add_options=add_bench_options,
    ),
)
