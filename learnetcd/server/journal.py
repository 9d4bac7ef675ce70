"""The server log: messages for the operator.

    2026-11-22 18:52:08.438 I | ready to serve client requests (urls: http://127.0.0.1:2379)
    {"level":"info","ts":"2026-11-22T18:52:08.438Z","msg":"ready to ...","urls":["http://..."]}

The first format is for people. The second (`--logger=zap`) is for programs, and puts variable data
in separate fields so that nothing has to parse a sentence. Both are written to stderr or to
`--log-outputs`.

The server log is distinct from the trace: trace events explain to a student why a member acts,
while the log tells an operator about the server's health. A line that cannot be written is dropped,
because a closed terminal must not stop a database.

Left out: journald's own protocol. `systemd/journal` means stderr, which systemd collects.

Source: etcd 3.4 embed/config_logging.go.
"""

from __future__ import annotations

import json
import logging
import sys
import time
from contextlib import suppress
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.server.options.settings import Settings
from learnetcd.text import printable

LOGGER = logging.getLogger("learnetcd")
LOGGER.propagate = False
LOGGER.addHandler(logging.NullHandler())  # silent in tests, and in programs that import us

LEVELS = {
    "debug": logging.DEBUG,
    "info": logging.INFO,
    "warn": logging.WARNING,
    "error": logging.ERROR,
    "dpanic": logging.CRITICAL,
    "panic": logging.CRITICAL,
    "fatal": logging.CRITICAL,
}
WORDS = {level: word for word, level in LEVELS.items()}


def info(message: str, **facts: object) -> None:
    """Report a normal event."""
    LOGGER.info(message, extra={"facts": facts})


def warn(message: str, **facts: object) -> None:
    """Report a non-fatal problem that the operator should investigate."""
    LOGGER.warning(message, extra={"facts": facts})


def error(message: str, **facts: object) -> None:
    """Report a failure."""
    LOGGER.error(message, extra={"facts": facts})


REPEAT_S = 60
MOST_REMEMBERED = 100
_last_warnings: dict[str, float] = {}
"""When each warning was last logged."""


def warn_rarely(message: str, **facts: object) -> None:
    """Log a given warning at most once a minute, since it may occur many times a second."""
    thing, now = f"{message} {facts}", time.monotonic()
    if now - _last_warnings.get(thing, -REPEAT_S) < REPEAT_S:
        return
    if len(_last_warnings) >= MOST_REMEMBERED:
        _last_warnings.clear()  # clients control some fields, so they could exhaust our memory
    _last_warnings[thing] = now
    warn(message, **facts)


# --- where it goes ------------------------------------------------------------------------------


def open_journal(settings: Settings) -> None:
    """Start logging to each configured output."""
    close_journal()
    set_level(settings.log_level)
    for output in settings.log_outputs:
        pen = writer_for(output)
        pen.setFormatter(AsJson() if settings.logger == "zap" else AsLine())
        LOGGER.addHandler(pen)


def set_level(word: str) -> None:
    """Drop messages below this level."""
    LOGGER.setLevel(LEVELS[word])


def close_journal() -> None:
    """Stop writing, and close the files."""
    for pen in [pen for pen in LOGGER.handlers if isinstance(pen, LineWriter)]:
        LOGGER.removeHandler(pen)
        pen.close()


class LineWriter(logging.StreamHandler):  # type: ignore[type-arg]  # of text, at run time not generic
    """Writes lines to one output. Lines that can't be written are lost."""

    def handleError(self, record: logging.LogRecord) -> None:
        """Ignore write errors, such as a closed terminal or a full disk."""

    def close(self) -> None:
        """Close the file, but not our own standard streams."""
        if self.stream not in (sys.stdout, sys.stderr):
            with suppress(OSError):  # closing writes the rest, which may fail again
                self.stream.close()
        super().close()


def writer_for(output: str) -> LineWriter:
    """The writer for `stdout`, `stderr`, `default` or a file."""
    if output in {"stderr", "default", "systemd/journal"}:
        return LineWriter(sys.stderr)
    if output == "stdout":
        return LineWriter(sys.stdout)
    try:
        return LineWriter(Path(output).open("a", encoding="utf-8"))
    except OSError as error:
        raise UserError(f"--log-outputs: cannot write {output}: {error.strerror}.") from error


# --- how it looks -------------------------------------------------------------------------------


class AsLine(logging.Formatter):
    """A human-readable line: time, level, message and fields."""

    def format(self, record: logging.LogRecord) -> str:
        """`2026-11-22 18:52:08.438 I | started (name: infra0)`, in local time like etcd."""
        when = time.strftime("%Y-%m-%d %H:%M:%S", time.localtime(record.created))
        facts = facts_of(record).items()
        words = [f"{name.replace('_', ' ')}: {as_words(fact)}" for name, fact in facts]
        what = f"{record.getMessage()} ({', '.join(words)})" if words else record.getMessage()
        # Always one line, even if a client's text has several.
        return f"{when}.{int(record.msecs):03} {record.levelname[0]} | {printable(what)}"


def as_words(fact: object) -> str:
    """Format a field's value as text."""
    return ", ".join(map(str, fact)) if isinstance(fact, tuple | list) else str(fact)


class AsJson(logging.Formatter):
    """A JSON object in etcd's format: level, ts and msg, followed by the fields."""

    def format(self, record: logging.LogRecord) -> str:
        """`{"level":"info","ts":"2026-11-22T18:52:08.438Z","msg":"started","name":"infra0"}`."""
        when = time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime(record.created))
        fields = {
            "level": WORDS.get(record.levelno, "info"),
            "ts": f"{when}.{int(record.msecs):03}Z",
            "msg": record.getMessage(),
            **{name.replace("_", "-"): fact for name, fact in facts_of(record).items()},
        }
        return json.dumps(fields, separators=(",", ":"), default=str)


def facts_of(record: logging.LogRecord) -> dict[str, object]:
    """Return the structured fields of a log record."""
    facts: dict[str, object] = getattr(record, "facts", {})
    return facts
