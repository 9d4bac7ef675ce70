"""Share codes: a whole run in one line that can be sent to someone else.

    LE1-eNpVjU0KwjAQhfc5xRwgQpO2qQ...         setup and decisions, compressed, in base64

A share code is a recording without the check lines. It is meant for immediate use between people
with the same version of learnetcd, whereas a recording is for archiving. The seed and settings
determine all random choices and the decisions determine the rest, so nothing else is needed.

The text of a run uses a small vocabulary. Giving it to the compressor as a preset dictionary
(`ZLIB_DICTIONARY`) makes even short runs compress well.
"""

import base64
import binascii
import re
import zlib
from collections.abc import Iterable
from contextlib import suppress
from dataclasses import replace

from learnetcd.errors import UserError
from learnetcd.stepping.simulator.decisions import Decision, ImpossibleDecisionError, parse
from learnetcd.stepping.simulator.recording import Recording
from learnetcd.stepping.simulator.setup import Setup, parse_recorded, recorded_lines
from learnetcd.stepping.simulator.timeline import Timeline
from learnetcd.util.input_limits import SHARED_BYTES, SHARED_STEPS
from learnetcd.util.text import read_text, user_path

PREFIX = "LE1-"
"""The prefix of every share code. A new format would use a different prefix."""
_NEWER_FORMAT = re.compile(r"\s*LE[2-9]-[\w\s-]{40,}")  # longer than a likely file name
_UPGRADE = "This share code seems to be from a newer version. Upgrade learnetcd to open it."

ZLIB_DICTIONARY = "\n".join(
    [
        "crash S1 keep 0",
        "restart S1",
        "timer S1",
        "duplicate S1>S2 1",
        "drop S1>S2 1",
        "put S1 c1 /x 1",
        "get S1 c1 /x index",
        "change S1 c1 ",
        "campaign S1",
        "deliver S1>S3 1",
        "deliver S2>S3 1",
        "deliver S3>S2 1",
        "deliver S2>S1 1",
        "apply S1",
        "apply S2",
        "sync S3",
        "sync S2",
        "sync S1",
        "broken ",
        "members S1 S2 S3",
        "seed 1",
        "profile paper",
        "network 10 10",
        "disk 2 2",
        "apply 1 1",
        "weather 0 0 0",
        "run",
        "campaign S1",
        "sync S1",
        "deliver S1>S2 1",
        "sync S2",
        "deliver S2>S1 1",
    ]
).encode()
"""The preset compression dictionary. Never change it, or existing codes will no longer open."""


def make_share_code(setup: Setup, decisions: Iterable[Decision]) -> str:
    """Encode a run as a share code. Raise `UserError` if `read_code` would not open it."""
    steps = [decision.text() for decision in decisions]
    SHARED_STEPS.check(len(steps), "This run")
    data = "\n".join([*recorded_lines(setup), "run", *steps]).encode()
    SHARED_BYTES.check(len(data), "This run")
    packer = zlib.compressobj(zlib.Z_BEST_COMPRESSION, zdict=ZLIB_DICTIONARY)
    packed = packer.compress(data) + packer.flush()
    return PREFIX + base64.urlsafe_b64encode(packed).decode().rstrip("=")


def is_share_code(source: str) -> bool:
    """Whether this is a share code rather than a file name."""
    return source.lstrip().startswith(PREFIX) or bool(_NEWER_FORMAT.fullmatch(source))


def read_code(code: str) -> Recording:
    """Decode a share code, raising `UserError` if it is invalid."""
    if _NEWER_FORMAT.fullmatch(code):
        raise UserError(_UPGRADE)
    lines = _unpack(code)
    if lines is None or "run" not in lines:
        raise UserError("This share code is corrupt. Check that you copied all of it.")
    start = lines.index("run")
    try:
        timeline = Timeline(parse_recorded(lines[:start]))
        decisions = tuple(parse(line) for line in lines[start + 1 :])
    except UserError as error:  # zlib's checksum shows that the lines are intact
        raise UserError(f"{error} {_UPGRADE}") from None
    with suppress(ImpossibleDecisionError):
        for decision in decisions:
            timeline.decide(decision)
    recording = Recording.from_timeline(timeline, "A shared run")
    if timeline.length == len(decisions):
        return recording
    # A decision was impossible, so the code is from another version. Keep all decisions and drop
    # the premature end checkpoint, so that `Recording.play_until_divergence` reports why it stops.
    return replace(recording, decisions=decisions, marks=recording.marks[:-1], written_by="")


def _unpack(code: str) -> list[str] | None:
    """Return the lines that a share code holds, or None if it is corrupt or truncated."""
    letters = "".join(code.split()).removeprefix(PREFIX)  # email may have wrapped the line
    padding = "=" * (-len(letters) % 4)  # base64 needs a multiple of four characters
    unpacker = zlib.decompressobj(zdict=ZLIB_DICTIONARY)
    try:
        # `urlsafe_b64decode` would skip invalid characters instead of rejecting them.
        packed = base64.b64decode(letters + padding, altchars="-_", validate=True)
        data = unpacker.decompress(packed, max_length=SHARED_BYTES.maximum + 1)
        SHARED_BYTES.check(len(data), "This run")
        _, _, steps = data.partition(b"\nrun")
        SHARED_STEPS.check(steps.count(b"\n"), "This run")
        text = data.decode()
    except ValueError, binascii.Error, zlib.error:
        return None
    return text.split("\n") if unpacker.eof else None


def open_recording(source: str) -> Recording:
    """Open a recording from a file name or a share code. The file may also hold a share code."""
    text = source if is_share_code(source) else read_text(user_path(source), "recording")
    try:
        return read_code(text) if is_share_code(text) else Recording.parse(text)
    except MemoryError:
        raise UserError("This recording does not fit into this computer's memory.") from None
