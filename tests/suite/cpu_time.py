"""The CPU time of this process and of all the processes that it has started.

The difference between two readings is the cost of a test. Unlike its duration, that depends little
on what else the machine is doing. Without Linux's `/proc`, a child counts only once it has ended.
"""

import os
from contextlib import suppress
from pathlib import Path

daemons_s = 0.0


def total_s() -> float:
    times = os.times()
    ended_s = times.children_user + times.children_system
    running_s = sum(map(tree_s, children(os.getpid())))
    return times.user + times.system + ended_s + running_s + daemons_s


def count_daemon(pid: int) -> None:
    """Count a process that is about to be stopped, and is not our child, such as tmux's server."""
    global daemons_s
    daemons_s += tree_s(pid)


def tree_s(pid: int) -> float:
    """The CPU time of a process and its descendants, whether they are running or have ended."""
    try:
        fields = Path(f"/proc/{pid}/stat").read_text().rpartition(") ")[2].split()
    except OSError:  # it has just ended
        return 0
    ticks = sum(map(int, fields[11:15]))  # utime, stime, cutime and cstime in proc(5)
    return ticks / os.sysconf("SC_CLK_TCK") + sum(map(tree_s, children(pid)))


def children(pid: int) -> list[int]:
    found = []
    with suppress(OSError):  # it has just ended
        for thread in os.listdir(f"/proc/{pid}/task"):
            with suppress(OSError):
                found += map(int, Path(f"/proc/{pid}/task/{thread}/children").read_text().split())
    return found
