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

import json
import logging
import sys
import time
from contextlib import suppress
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.etcd.server.options.settings import Settings
from learnetcd.etcd.tracing.log_lines import format_line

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
LEVEL_NAMES = {level: name for name, level in LEVELS.items()}


def info(message: str, **fields: object) -> None:
    """Report a normal event."""
    LOGGER.info(message, extra={"facts": fields})


def warn(message: str, **fields: object) -> None:
    """Report a non-fatal problem that the operator should investigate."""
    LOGGER.warning(message, extra={"facts": fields})


def error(message: str, **fields: object) -> None:
    """Report a failure."""
    LOGGER.error(message, extra={"facts": fields})


REPEAT_S = 60
MAX_REMEMBERED = 100
_last_warnings: dict[str, float] = {}
"""When each warning was last logged."""


def warn_rarely(message: str, **fields: object) -> None:
    """Log a given warning at most once a minute, since it may occur many times a second."""
    key = f"{message} {fields}"
    now = time.monotonic()
    if key in _last_warnings and now - _last_warnings[key] < REPEAT_S:
        return
    if len(_last_warnings) >= MAX_REMEMBERED:
        _last_warnings.clear()  # clients control some fields, so they could exhaust our memory
    _last_warnings[key] = now
    warn(message, **fields)


# --- where it goes ------------------------------------------------------------------------------


def open_log(settings: Settings) -> None:
    """Start logging to each configured output."""
    close_log()
    set_level(settings.log_level)
    for output in settings.log_outputs:
        handler = writer_for(output)
        formatter = JsonFormatter() if settings.logger == "zap" else LineFormatter()
        handler.setFormatter(formatter)
        LOGGER.addHandler(handler)


def set_level(name: str) -> None:
    """Drop messages below this level."""
    LOGGER.setLevel(LEVELS[name])


def close_log() -> None:
    """Stop writing, and close the files."""
    for handler in list(LOGGER.handlers):
        if isinstance(handler, LineWriter):
            LOGGER.removeHandler(handler)
            handler.close()


class LineWriter(logging.StreamHandler):  # type: ignore[type-arg]  # the stream is any text file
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


class LineFormatter(logging.Formatter):
    """A human-readable line: time, level, message and fields."""

    def format(self, record: logging.LogRecord) -> str:
        """`2026-11-22 18:52:08.438 I | started (name: infra0)`, in local time like etcd."""
        when = time.strftime("%Y-%m-%d %H:%M:%S", time.localtime(record.created))
        when += f".{int(record.msecs):03}"
        return format_line(when, record.levelname[0], record.getMessage(), fields_of(record))


class JsonFormatter(logging.Formatter):
    """A JSON object in etcd's format: level, ts and msg, followed by the fields."""

    def format(self, record: logging.LogRecord) -> str:
        """`{"level":"info","ts":"2026-11-22T18:52:08.438Z","msg":"started","name":"infra0"}`."""
        when = time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime(record.created))
        fields = {
            "level": LEVEL_NAMES.get(record.levelno, "info"),
            "ts": f"{when}.{int(record.msecs):03}Z",
            "msg": record.getMessage(),
            **{name.replace("_", "-"): value for name, value in fields_of(record).items()},
        }
        return json.dumps(fields, separators=(",", ":"), default=str)


def fields_of(record: logging.LogRecord) -> dict[str, object]:
    """Return the structured fields of a log record."""
    fields: dict[str, object] = getattr(record, "facts", {})
    return fields
