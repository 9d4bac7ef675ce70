"""Situations that the simulator cannot step. In each, a copy must behave as the original does.

    Send `PUT /v2/keys/x` to the client port.
        original: 500, 300
        yours:    400, 300

There is no run to watch, so the two outcomes are the whole story.
"""

import traceback
from collections.abc import Awaitable, Callable, Iterator, Mapping
from pathlib import Path
from typing import NamedTuple

from learnetcd.checks.tiny import connections, damage, editions, operators, v3_exchanges
from learnetcd.checks.tiny.cluster import Cluster, EtcdCluster, MissingWalAttributeError, simulate
from learnetcd.checks.tiny.endless_loops import EndlessLoopError, reporting_endless_loops
from learnetcd.hooks.determinism import deterministic
from learnetcd.util.blame import error_text

type Observer = Callable[[Cluster], Awaitable[str | None]]
"""It returns None if the copy has another design, to which the exchange does not apply."""

WHOLE = "etcd.py", "state.py", "routes.py", "commands.py"
PROCESS = "__main__.py", "process/"
GROUPS: list[tuple[tuple[str, ...], type[Cluster], Mapping[str, Observer]]] = [
    (("server.py", "codec.py", "member.py"), Cluster, connections.EXCHANGES),
    (("wal.py",), Cluster, damage.EXCHANGES),
    (
        ("etcd.py", "v3/writes.py", "v3/streams.py", "v3/watch.py", "v3/api.py"),
        EtcdCluster,
        v3_exchanges.EXCHANGES,
    ),
    (("etcd.py", "v3/order.py"), EtcdCluster, v3_exchanges.QUERIES),
    (("v3/compactor.py",), EtcdCluster, v3_exchanges.COMPACTIONS),
    (("process/outboxes.py",), Cluster, connections.OUTBOXES),
    ((*WHOLE, "v2/"), Cluster, operators.exchanges("keys")),
    ((*PROCESS, "routes.py", "cluster/"), Cluster, operators.exchanges("process")),
    ((*PROCESS, *WHOLE, "cluster/"), Cluster, operators.exchanges("members")),
]
"""The files and folders whose edits a group can show, its kind of cluster, and its exchanges."""
_expected: dict[str, str | None] = {}
"""The original's outcomes, which are the same after every save."""


class Exchange(NamedTuple):
    """An action, and its outcome with the original and with the copy."""

    action: str
    expected: str | None
    actual: str | None

    @property
    def differs(self) -> bool:
        """Whether it applies to the copy, and has another outcome there."""
        return self.actual not in (None, self.expected)

    @property
    def summary(self) -> str:
        """One short paragraph, without the steps with which both outcomes begin and end."""
        ours, theirs = (str(each).split(", ") for each in (self.expected, self.actual))
        for end in 0, -1:
            while len(ours) > 1 and len(theirs) > 1 and ours[end] == theirs[end]:
                del ours[end], theirs[end]
        return f"{self.action} With your edit: {', '.join(theirs)}. Originally: {', '.join(ours)}."

    def __str__(self) -> str:
        return f"{self.action}\n    original: {self.expected}\n    yours:    {self.actual}"


def compare(folder: Path) -> Iterator[Exchange]:
    """Make the exchanges that concern a copy's edited files."""
    edited = editions.edited_files(folder)
    with editions.original_folder() as original:
        for paths, kind, observers in GROUPS:
            if any(file.startswith(paths) for file in edited):
                ours, theirs = editions.load(original), editions.load(folder)
                for action, observer in observers.items():
                    if action not in _expected:
                        _expected[action] = _observe(original, ours, kind, observer)
                    actual = _observe(folder, theirs, kind, observer)
                    yield _narrow(Exchange(action, _expected[action], actual))


def _narrow(exchange: Exchange) -> Exchange:
    """Of an operator's script, keep only the first line that has another outcome."""
    action, expected, actual = exchange
    if not (exchange.differs and expected and actual and "\t" in expected):
        return exchange
    if "\t" not in actual:
        return Exchange(action, "no error", actual)
    pairs = zip(expected.splitlines(), actual.splitlines(), strict=True)
    ours, theirs = next(pair for pair in pairs if pair[0] != pair[1])
    step, _, outcome = ours.partition("\t")
    return Exchange(f"{action} {step}", outcome, theirs.partition("\t")[2])


def _observe(
    folder: Path, edition: editions.Edition, kind: type[Cluster], observer: Observer
) -> str | None:
    try:
        with reporting_endless_loops(folder), deterministic("exchange"):
            return simulate(edition, 1, observer, kind)
    except EndlessLoopError as error:
        return str(error).partition("\n")[0].removesuffix(".")
    except MissingWalAttributeError:
        return None
    except Exception as error:  # a student's code may raise anything
        for frame in reversed(traceback.extract_tb(error.__traceback__)):
            if (file := Path(frame.filename)).is_relative_to(folder.resolve()):
                name = file.relative_to(folder.resolve()).as_posix()
                return f"{error_text(error)} ({name}, line {frame.lineno})"
        return None  # the exception is ours: the copy has other names or signatures
