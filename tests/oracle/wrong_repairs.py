"""Search for sequences of lines on which the prompt and real etcd disagree.

    python -m tests.oracle.wrong_repairs --first 1000 --count 200
    python -m tests.oracle.wrong_repairs --record      run the recorded cases on etcd again

Each difference is shrunk, and printed as a case for `recorded_repairs.txt`. etcd's outcome can
depend on a race or on a stalled machine, so a difference counts only if two slower runs confirm it.

A difference can be false when a leader is stopped and wiped, as with seed 435. That member panics
under its direct successor, which remembers its log, but rejoins under any later leader. The search
moves leadership to the same member in both clusters, so it may replace the successor in only one.
"""

import argparse
import os
import sys
from collections import Counter
from difflib import unified_diff
from functools import partial
from multiprocessing import get_context
from pathlib import Path
from random import Random, randrange
from tempfile import TemporaryDirectory

from learnetcd.stepping.simulator.language.library import MEMBER_INCIDENTS, load_scene
from tests.oracle.incidents import PORTS, Operator, opening
from tests.stepping.prompt.cluster import outcomes
from tests.stepping.prompt.cluster.outcomes import Sequence, Simulation, transcript
from tests.stepping.prompt.cluster.sequences import wrong_repair
from tests.support.processes import free_ports

SKIPPED = (outcomes.NOT_SIMULATED, outcomes.NEWER_ETCD)
_ports = []
"""Those of this process, which keeps them from one sequence to the next."""


def generate(number):
    incident, seed = MEMBER_INCIDENTS[number % len(MEMBER_INCIDENTS)], number % 3 + 1
    return Sequence(incident, seed, (*wrong_repair(load_scene(incident, seed), Random(number)),))


def at_the_prompt(sequence):
    return [*Simulation(sequence.incident, sequence.seed).run(sequence.lines)]


def on_etcd(sequence, expected, patience, stops=True):
    """Real etcd's steps, up to the first that differs. A skipped line must change nothing."""
    ports = _ports or free_ports(len(PORTS))
    with TemporaryDirectory(prefix="repair-") as folder:
        operator, steps = Operator(sequence, Path(folder), ports, patience), []
        real = operator.run(step.line for step in expected[1:] if step.result not in SKIPPED)
        try:
            for step in expected:
                is_skipped = step.result in SKIPPED
                steps.append(step._replace(states=steps[-1].states) if is_skipped else next(real))
                if stops and steps[-1] != step:
                    break
        finally:
            operator.close()
    return steps


def compare(sequence, patiences=(1, 2, 4)):
    """The prompt's steps, etcd's, and the number of runs on etcd that it took."""
    expected, runs = at_the_prompt(sequence), []
    for patience in patiences:
        try:
            runs.append(on_etcd(sequence, expected, patience))
        except (OSError, AssertionError) as error:  # the incident could not be caused
            runs.append([outcomes.Step("", "", (repr(error),) * len(outcomes.MACHINES))])
        if runs[-1] == expected:
            break
    return expected, max(reversed(runs), key=len), len(runs)


def shrink(sequence, expected, real):
    """Remove lines as long as the last one still differs."""
    lines = sequence.lines[: len(real) - 1]
    for at in reversed(range(len(lines) - 1)):
        shorter = sequence._replace(lines=lines[:at] + lines[at + 1 :])
        ours, theirs, _ = compare(shorter, (1, 2))
        if ours != theirs and len(ours) == len(theirs):
            lines, expected, real = shorter.lines, ours, theirs
    return expected[: len(real)], real


def check(number, shrinks):
    sequence = generate(number)
    expected, real, runs = compare(sequence)
    counts = Counter(step.result for step in expected if step.result in SKIPPED)
    counts.update({"sequences": 1, "lines": len(sequence.lines)})
    counts["lines that fail"] = sum(step.result not in ("", "ok", *SKIPPED) for step in expected)
    if expected == real:
        counts["sequences that agreed only in a slower run"] += runs > 1
        return counts
    expected, real = shrink(sequence, expected, real) if shrinks else (expected[: len(real)], real)
    texts = (transcript(steps).splitlines() for steps in (expected, real))
    difference = "\n".join(unified_diff(*texts, "prompt", "etcd", n=99, lineterm=""))
    print(f"== {sequence.incident} {sequence.seed}: sequence {number}\n{difference}\n", flush=True)
    return counts + Counter(differences=1)


def record(case):
    title, sequence, _ = case
    expected, real, _ = compare(sequence)
    real = real if len(real) == len(expected) else on_etcd(sequence, expected, 4, stops=False)
    return f"== {sequence.incident} {sequence.seed}: {title}\n{transcript(real)}\n"


def start_workers(count):
    """Fork processes that know each incident, and that have ports of their own."""
    os.environ["GOMAXPROCS"] = "1"  # an idle etcd then uses half as much time
    for number in range(3 * len(MEMBER_INCIDENTS)):
        opening(*generate(number)[:2])
    context = get_context("fork")
    ports = context.SimpleQueue()
    for _ in range(count):
        ports.put(free_ports(len(PORTS)))
    return context.Pool(count, lambda: _ports.extend(ports.get()))


def main():
    parser = argparse.ArgumentParser(description=__doc__.partition("\n")[0])
    parser.add_argument("--first", type=int, default=randrange(10**9), help="the first seed")
    parser.add_argument("--count", type=int, default=200)
    parser.add_argument("--jobs", type=int, default=4, help="they mostly wait")
    parser.add_argument("--no-shrink", action="store_true")
    parser.add_argument("--record", action="store_true")
    options = parser.parse_args()
    with start_workers(options.jobs) as pool:
        if options.record:
            outcomes.CASES.write_text("\n".join(pool.imap(record, outcomes.recorded_cases())))
            return 0
        numbers = range(options.first, options.first + options.count)
        counts = Counter()
        for found in pool.imap_unordered(partial(check, shrinks=not options.no_shrink), numbers):
            counts.update(found)
    print(f"From seed {options.first}:", *(f"{n} {name}" for name, n in counts.items()), sep="\n  ")
    return int(counts["differences"] > 0)


if __name__ == "__main__":
    sys.exit(main())
