"""Compare two versions of learnetcd for a program that uses only the v2 API.

    GET: CPU time for an answer, the other version = 1      1.00 x   ours 31 us, the other 31 us
    Start: CPU time, the other version = 1                  0.98 x   ...

The other version is a second checkout, run by the same Python. If it is the last version without
the v3 API, the figures show what v3 costs programs that never use it. Both run uncompiled, in
alternating rounds, so that changes in machine load affect both.
"""

from collections.abc import Iterator, Sequence
from functools import partial
from pathlib import Path
from statistics import median

from learnetcd.checks.bench.figure import Figure, Part, at_most, measure_in_folder
from learnetcd.checks.bench.load import connect, encode_request, read_response
from learnetcd.checks.bench.servers import measure_rate, require_linux, running_server
from learnetcd.errors import UserError
from learnetcd.util import compiled

STARTS = 25
WRITES = 5_000
ROUNDS = 25
ROUND_S = 0.4
CONNECTIONS = 32

MAX_RATIO = 1.05
"""The noise level: how much a version differs from itself on a shared machine."""


def run(other: Path) -> int:
    """Measure, and print the table."""
    require_linux("http")
    if not (other / "learnetcd/__main__.py").is_file():
        raise UserError(
            f"--baseline: {other} is not a checkout of learnetcd. Create one with "
            "`git worktree add FOLDER VERSION`."
        )
    print("Measuring; this takes about a minute.\n")
    return measure_in_folder(lambda folder: parts(folder, (compiled.SOURCE.parent, other)))


def parts(folder: Path, sources: tuple[Path, Path]) -> Iterator[Part]:
    """The parts of this benchmark. `sources` holds the folders of the two versions."""
    yield "Start", partial(measure_startup, folder, sources)
    yield "Memory", partial(measure_memory, folder, sources)
    yield "Reads and writes", partial(measure_requests, folder, sources)


def measure_startup(folder: Path, sources: tuple[Path, Path]) -> Iterator[Figure]:
    """The CPU time and the memory of a new member, up to its first response."""
    times: list[float] = []
    sizes: list[float] = []
    for number, source in enumerate(sources * STARTS):  # the two versions take turns
        with running_server("learnetcd", folder / f"new{number}", source=source) as server:
            times.append(1000 * server.startup_cpu_seconds)
            sizes.append(server.memory_kib)
    yield ratio_measurement("Start: CPU time", times, "ms")
    yield ratio_measurement("Start: memory", sizes, "KiB")


def measure_memory(folder: Path, sources: tuple[Path, Path]) -> Figure:
    """The memory of a member after some writes, the same for both."""
    sizes: list[float] = []
    for number, source in enumerate(sources):
        with (
            running_server("learnetcd", folder / f"used{number}", source=source) as server,
            connect(server.port) as connection,
        ):
            for write in range(WRITES):
                key_number = write % 1000
                connection.send(encode_request("PUT", f"/v2/keys/k{key_number}"))
                read_response(connection)
            sizes.append(server.memory_kib)
    return ratio_measurement(f"{WRITES:,} writes: memory", sizes, "KiB")


def measure_requests(folder: Path, sources: tuple[Path, Path]) -> Iterator[Figure]:
    """The CPU time of reads and of synced writes."""
    our_source, other_source = sources
    with (
        running_server("learnetcd", folder / "ours", source=our_source) as ours,
        running_server("learnetcd", folder / "other", source=other_source) as other,
    ):
        for method in ("PUT", "GET"):  # a read needs something to read
            times = [
                measure_rate(server, method, ROUND_S, CONNECTIONS).cpu_us
                for server in (ours, other) * ROUNDS
            ]
            yield ratio_measurement(f"{method}: CPU time", times, "us")


def ratio_measurement(name: str, samples: Sequence[float], unit: str) -> Figure:
    """The median ratio of measurements that alternate: ours, the other's, ours ..."""
    ours = samples[::2]
    others = samples[1::2]
    ratio = median(mine / other for mine, other in zip(ours, others, strict=True))
    return Figure(
        f"{name}, the other version = 1",
        f"{ratio:.2f} x",
        f"ours {median(ours):,.0f} {unit}, the other {median(others):,.0f} {unit}",
        is_ratio=True,
        missed_goal=at_most(ratio, MAX_RATIO, "x"),
    )
