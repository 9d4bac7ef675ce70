"""The class benchmark, in which a full lecture hall follows a run and votes.

    learnetcd bench class       500 students, on this machine's loopback

The server runs on one core and the students on another. Each step is shown as soon as all students
have received the previous one, so its latency includes the server's pause (`PAUSE_S`).

Left out: time spent in the browsers, the hall's wireless network, and the presenter view.
"""

import os
import subprocess
import time
from argparse import Namespace
from collections.abc import Iterator
from statistics import median
from urllib.parse import urlsplit

from learnetcd.checks.bench.figure import Figure, at_most, print_table
from learnetcd.checks.bench.servers import SERVERS, pin_to_core, start_client
from learnetcd.stepping.session.session import Session, StepSize
from learnetcd_lectures.parts import Question
from learnetcd_lectures.room import Room
from learnetcd_lectures.room_server import serve_room

STUDENTS = 500
STEPS = 20
MAX_MS = 1000


def run(args: Namespace) -> int:
    """Measure, and print the table."""
    print("Measuring; this takes a few seconds.\n")
    students = start_client(str(STUDENTS), program="students")
    pin_to_core(os.getpid(), SERVERS)  # after starting the students, who would inherit it
    try:
        print_table(list(figures(students)))
    finally:
        students.kill()
        students.communicate()
    return 0


def figures(students: subprocess.Popen[bytes]) -> Iterator[Figure]:
    """Connect the students, show them a run, and ask them a question."""
    room = Room()
    with serve_room(room, port=0) as address:
        send_command(students, f"come {urlsplit(address).port}")
        yield from measure_steps(room, students)
        yield measure_vote(room, students)


def measure_steps(room: Room, students: subprocess.Popen[bytes]) -> Iterator[Figure]:
    """Measure how long each step takes to reach all students, and its CPU time."""
    cluster = Session.open(seed=7)
    latencies_ms = []
    cpu_start = time.process_time()
    for _ in range(STEPS):
        cluster.forward(StepSize.MESSAGE)
        expected_events = len(room.public_events) + 1
        began = time.monotonic()
        room.show(cluster)
        finished = send_command(students, f"news {expected_events}")
        latencies_ms.append(1000 * (finished - began))
    cpu_ms = 1000 * (time.process_time() - cpu_start) / STEPS
    longest = max(latencies_ms)
    yield Figure(
        f"Time for a step to reach {STUDENTS} students",
        f"{longest:.0f} ms",
        f"the longest of {STEPS} steps; median {median(latencies_ms):.0f} ms",
        missed_goal=at_most(longest, MAX_MS, "ms"),
    )
    yield Figure("CPU time per step", f"{cpu_ms:.0f} ms", "on one core")


def measure_vote(room: Room, students: subprocess.Popen[bytes]) -> Figure:
    """Have all students vote at the same moment."""
    room.ask(Question("Who leads?", ("S1", "S2")))
    began = time.monotonic()
    finished = send_command(students, "vote 1")
    elapsed_ms = 1000 * (finished - began)
    counted = sum(room.counts())
    missed_goal = "" if counted >= STUDENTS else "all"
    return Figure(
        "Votes counted when all are sent at once",
        f"{counted}",
        f"of {STUDENTS}, within {elapsed_ms:.0f} ms",
        missed_goal=missed_goal,
    )


def send_command(students: subprocess.Popen[bytes], command: str) -> float:
    """Send the students a command, and return the time at which the last one finished.

    `learnetcd.checks.bench.students` lists the commands.
    """
    assert students.stdin is not None
    assert students.stdout is not None
    students.stdin.write(f"{command}\n".encode())
    students.stdin.flush()
    response = students.stdout.readline()
    assert response, "the students have failed"
    return float(response)
