"""Situations that the simulator cannot step. In each, a copy must behave as the original does.

    Send `PUT /v2/keys/x` to the client port.
        original: 500, 300
        yours:    400, 300

There is no run to watch, so the two outcomes are the whole story.
"""

import traceback
from collections.abc import Awaitable, Callable, Iterator, Mapping
from dataclasses import replace
from importlib import import_module
from pathlib import Path
from typing import NamedTuple

from learnetcd.checks.tiny import connections, damage, editions, operators, v3_exchanges
from learnetcd.checks.tiny.cluster import Cluster, MissingWalAttributeError, simulate
from learnetcd.checks.tiny.endless_loops import EndlessLoopError, reporting_endless_loops
from learnetcd.hooks.determinism import deterministic
from learnetcd.util.blame import error_text

type Observer = Callable[[Cluster], Awaitable[str | None]]
"""It returns None if the copy has another design, to which the exchange does not apply."""

TREE = {
    f"layers/{name}.py" for name in ("commands", "deadlines", "formats", "keys", "tree", "watches")
}
MEMBERS = {f"layers/{name}.py" for name in ("backup", "gossip", "members", "membership", "with_v3")}
PROCESS = {"__main__.py", "guards.py", "identity.py", "options.py", "process.py", "outboxes.py"}
GROUPS: list[tuple[set[str], str, Mapping[str, Observer]]] = [
    ({"server.py", "codec.py", "member.py"}, "member", connections.EXCHANGES),
    ({"wal.py"}, "member", damage.EXCHANGES),
    (
        {"v3/member.py", "v3/writes.py", "v3/streams.py", "v3/watch.py", "v3/api.py"},
        "v3.member",
        v3_exchanges.EXCHANGES,
    ),
    ({"v3/order.py"}, "v3.order", v3_exchanges.QUERIES),
    ({"v3/old_logs.py"}, "v3.member", v3_exchanges.OLD_LOGS),
    ({"outboxes.py"}, "member", connections.OUTBOXES),
    (TREE, "member", operators.exchanges("keys")),
    (PROCESS, "member", operators.exchanges("process")),
    (PROCESS | MEMBERS, "member", operators.exchanges("members")),
]
"""The files whose edits a group can show, the module of its members, and its exchanges."""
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
        for files, module, observers in GROUPS:
            if files & edited:
                ours, theirs = (_load(each, module) for each in (original, folder))
                for action, observer in observers.items():
                    if action not in _expected:
                        _expected[action] = _observe(original, ours, observer)
                    actual = _observe(folder, theirs, observer)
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


def _load(folder: Path, module: str) -> editions.Edition:
    edition = editions.load(folder)
    return replace(edition, member=import_module(f"{edition.member.__package__}.{module}"))


def _observe(folder: Path, edition: editions.Edition, observer: Observer) -> str | None:
    try:
        with reporting_endless_loops(folder), deterministic("exchange"):
            return simulate(edition, 1, observer)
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
