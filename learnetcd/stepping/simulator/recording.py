"""Recordings: a whole run as text that can be read, compared, shared and replayed.

    learnetcd recording 3 by 0.1.0                      the version of learnetcd that wrote it
    title Who leads?
    engine 2                                            absent up to 0.17.0
    members S1 S2 S3
    seed 7
    profile paper
    ...                                                 the rest of the setup
    run
    campaign S2                                         one decision on each line
    sync S2
    deliver S2>S1 1
    ...
    check 250 at 3120 ms: world 5b1e7c0a9d2f4831, text 77aa01c2d3e4f506
    ...
    end 731 at 9040 ms: world 0c9d..., text 4f21...

A check line holds two digests, taken after the given number of decisions: one of the world and one
of the preceding text. When a recording is opened, they answer two questions: *has the file been
modified?* (`parse`, which reports the line) and *does this version of learnetcd still behave the
same way?* (`play`).

Corrupt recordings are never repaired, because a missing line would produce a different run. A
recording may be truncated, however: the server writing it can be killed (see `live_recorder`), or
an email can be cut short. A later version of learnetcd may also behave differently or support more
decisions. In these cases, `play_until_divergence` replays as much as it can and explains why it
stopped.

If a class was polled about the run, its votes appear before the `run` line (see `class_vote`).

A server writes a million lines in a few hours, so although the text digests are verified
immediately, each decision is parsed only when it is replayed (see `LazyDecisions`).

Left out: handwritten recordings. Use a scene instead.
"""

import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from hashlib import blake2b
from pathlib import Path
from typing import overload

from learnetcd import __version__
from learnetcd.errors import UserError
from learnetcd.stepping.simulator.class_vote import KEYWORD, ClassVote
from learnetcd.stepping.simulator.decisions import Decision, ImpossibleDecisionError, parse
from learnetcd.stepping.simulator.invariants import InvariantChecker
from learnetcd.stepping.simulator.plaintext_secrets import run_has_secrets
from learnetcd.stepping.simulator.setup import Setup, parse_recorded, recorded_lines
from learnetcd.stepping.simulator.timeline import FRAME_INTERVAL, Timeline
from learnetcd.stepping.simulator.world import World
from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.util.input_limits import RECORDING
from learnetcd.util.private_files import make_private
from learnetcd.util.text import normalize_newlines, printable, read_text
from learnetcd.util.versions import upgrade_advice

VERSION = "3"
VERSION_WITHOUT_WRITER = "2"
"""The same format, without the version of learnetcd that wrote it."""
VERSION_WITH_VOTES = "4"
"""The same format, plus class votes. It is used only for recordings that contain votes."""
HEADER = "learnetcd recording"
TRUNCATED_MESSAGE = "The recording is truncated: it ends here, without an end marker."

_CHECK = re.compile(
    r"(?P<keyword>check|end) (?P<step>\d+) at (?P<now>\d+) ms: "
    r"world (?P<digest>[0-9a-f]{16}), text (?P<checksum>[0-9a-f]{16})"
)


@fast_dataclass(frozen=True, slots=True)
class RunCheckpoint:
    """The digest of the world after a step."""

    step: int
    now: int
    digest: str
    is_last: bool = False
    """Whether this is the end line, which covers entire logs rather than just recent entries."""


class LazyDecisions(Sequence[Decision]):
    """Decisions stored as text and parsed on access, which fails for an unknown decision."""

    def __init__(self, lines: Sequence[str]) -> None:
        """Wrap the decision lines, which must not include check lines."""
        self._lines = lines

    def __len__(self) -> int:
        return len(self._lines)

    @overload
    def __getitem__(self, index: int) -> Decision: ...
    @overload
    def __getitem__(self, index: slice) -> tuple[Decision, ...]: ...
    def __getitem__(self, index: int | slice) -> Decision | tuple[Decision, ...]:
        if isinstance(index, slice):
            return tuple(map(parse, self._lines[index]))
        return parse(self._lines[index])

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Sequence) and tuple(self) == tuple(other)

    def __hash__(self) -> int:
        return hash(tuple(self))


@fast_dataclass(frozen=True, slots=True)
class Recording:
    """A setup, a list of decisions, and the digests that replaying them must produce."""

    setup: Setup
    decisions: Sequence[Decision]
    marks: tuple[RunCheckpoint, ...]
    """One checkpoint every 250 steps, plus a final one, which even an empty run has."""
    title: str = ""
    written_by: str = __version__
    """The version of learnetcd; empty in recordings of format 2."""
    class_votes: tuple[ClassVote, ...] = ()
    """The questions put to a class about this run, and its votes."""

    @property
    def is_truncated(self) -> bool:
        """Whether the end line is missing because the server was killed or the file truncated."""
        return not self.marks or not self.marks[-1].is_last

    @staticmethod
    def from_timeline(timeline: Timeline, title: str = "") -> Recording:
        """Record the current branch, to its end."""
        check_single_line(title)
        length = timeline.length
        steps = [*range(FRAME_INTERVAL, length, FRAME_INTERVAL), length]
        checkpoints = tuple(
            make_checkpoint(timeline.world_at(step), last=step == length) for step in steps
        )
        return Recording(timeline.setup, tuple(timeline.decisions()), checkpoints, title)

    def text(self) -> str:
        """Serialize the recording. This is the inverse of `Recording.parse`."""
        lines: list[str] = []
        writer = RecordingWriter(
            self.setup, self.title, lines.append, self.written_by, self.class_votes
        )
        for checkpoint in self.marks:
            for decision in self.decisions[writer.steps : checkpoint.step]:
                writer.write(decision)
            writer.write_checkpoint(checkpoint)
        for decision in self.decisions[writer.steps :]:
            writer.write(decision)
        return "".join(lines)

    @staticmethod
    def parse(text: str) -> Recording:
        """Parse a recording. Corrupt, edited or unknown input raises `UserError` with the line."""
        text = normalize_newlines(text)
        try:
            return _parse_recording(text)
        except UserError as error:
            first_line = re.match(rf"{HEADER} \S+ by (\S+)", text)
            if first_line and (advice := upgrade_advice(first_line[1])):
                raise UserError(f"{error} {advice}") from None
            raise

    @staticmethod
    def read(path: Path) -> Recording:
        """Read a recording from a file. A file that is not text also raises `UserError`."""
        return Recording.parse(read_text(path, "recording"))

    def save(self, path: Path) -> None:
        """Write the recording to a file, and then raise `UserError` if it is too large to open."""
        if self.setup.beginnings or run_has_secrets(self.setup, self.decisions):
            make_private(path)
        path.write_text(self.text(), encoding="utf-8")
        if path.stat().st_size > RECORDING.maximum:
            raise UserError(
                f"{path} was written, but it would not open, because it is over the limit of "
                f"{RECORDING} for a recording. To open the start of the run, copy its first lines "
                "to another file."
            )

    def play_until_divergence(self, judge: InvariantChecker | None = None) -> tuple[Timeline, str]:
        """Replay up to any divergence. Return the timeline and, if it ends early, the reason."""
        timeline = Timeline(self.setup, judge)
        timeline.queue_recording(self.decisions, self.worlds(timeline.world.fork()))
        timeline.play_to(timeline.length)
        timeline.seek(timeline.length)
        return timeline, self.describe_early_end(timeline.difference, timeline.length)

    def describe_early_end(self, difference: str, last_step: int) -> str:
        """Explain why a replay that stopped at `last_step` is incomplete, or return ""."""
        if difference:
            return f"{difference} The replay stops at step {last_step}."
        return TRUNCATED_MESSAGE if self.is_truncated else ""

    def play(self, judge: InvariantChecker | None = None) -> Timeline:
        """Replay the whole recording, raising `UserError` if the run diverges."""
        timeline, _ = self.play_until_divergence(judge)
        if timeline.difference:
            raise UserError(timeline.difference)
        return timeline

    def worlds(
        self, world: World, decide: Callable[[Decision], object] | None = None
    ) -> Iterator[World]:
        """Execute the decisions in `world` one at a time, yielding the world after each.

        Raises `UserError` if the run diverges. Pass a custom `decide` to observe each step.
        """
        decide = decide or world.decide
        checkpoints = {checkpoint.step: checkpoint for checkpoint in self.marks}
        self._compare(world, checkpoints)
        for step in range(1, len(self.decisions) + 1):
            try:
                decision = self.decisions[step - 1]
            except UserError as parse_error:  # written by a later version of learnetcd
                raise UserError(
                    f"Cannot read step {step} of the recording: {parse_error} "
                    f"{self._divergence_hint()}"
                ) from None
            try:
                decide(decision)
            except ImpossibleDecisionError as error:
                raise UserError(
                    f"Step {step} of the recording, {decision.text()!r}, is not possible: "
                    f"{error} {self._divergence_hint()}"
                ) from None
            yield world
            self._compare(world, checkpoints)

    def _compare(self, world: World, checkpoints: dict[int, RunCheckpoint]) -> None:
        """Raise `UserError` if this step has a checkpoint that the world does not match."""
        checkpoint = checkpoints.get(world.step)
        if checkpoint is not None and make_checkpoint(world, last=checkpoint.is_last) != checkpoint:
            raise UserError(
                f"After step {checkpoint.step} the run differs from the recording. "
                f"{self._divergence_hint()}"
            )

    def _divergence_hint(self) -> str:
        """Why a replay may differ from the recorded run."""
        if advice := upgrade_advice(self.written_by):
            return advice
        writer = f"learnetcd {self.written_by}" if self.written_by else "another version"
        return (
            f"It was written by {writer} (this is {__version__}), or with your own Raft code "
            "(replay it with tui --impl)."
        )


class RecordingWriter:
    """Writes a recording, line by line."""

    def __init__(
        self,
        setup: Setup,
        title: str,
        write: Callable[[str], object],
        written_by: str = __version__,
        class_votes: Sequence[ClassVote] = (),
    ) -> None:
        """Write the header and the setup. `write` is called once per line."""
        check_single_line(title)
        self.steps = 0
        """How many decisions were written."""
        self._write = write
        self._checksum = _TextChecksum()
        title_lines = [f"title {printable(title)}"] if title else []
        votes = [vote.line() for vote in class_votes]
        version = VERSION_WITH_VOTES if votes else VERSION
        first = header(written_by, version)
        for line in (first, *title_lines, *votes, *recorded_lines(setup), "run"):
            self._write_line(line)

    def write(self, decision: Decision) -> None:
        """Add a decision."""
        self.steps += 1
        self._write_line(decision.text())

    def write_checkpoint(self, mark: RunCheckpoint) -> None:
        """Write a check line with the expected state of the world at this step."""
        word = "end" if mark.is_last else "check"
        checksum = self._checksum.hexdigest()
        line = f"{word} {mark.step} at {mark.now} ms: world {mark.digest}, text {checksum}"
        self._write_line(line)

    def _write_line(self, line: str) -> None:
        self._checksum.add([line])
        self._write(f"{line}\n")


def header(written_by: str, version: str = VERSION) -> str:
    """The first line of a recording; `_parse_writer_version` reads it back."""
    if not written_by:
        return f"{HEADER} {VERSION_WITHOUT_WRITER}"
    return f"{HEADER} {version} by {written_by}"


def check_single_line(title: str) -> None:
    """Reject a multiline title, whose second line would be parsed as part of the setup."""
    if "\n" in title or "\r" in title:
        raise UserError("The title of a recording must be a single line.")


def make_recording(setup: Setup, decisions: Iterable[Decision], title: str) -> Recording:
    """Replay decisions to make a recording of them."""
    timeline = Timeline(setup)
    for decision in decisions:
        timeline.decide(decision)
    return Recording.from_timeline(timeline, title)


def make_checkpoint(world: World, last: bool) -> RunCheckpoint:
    """Hash a state. The `last` checkpoint covers entire logs, the others only recent entries."""
    return RunCheckpoint(world.step, world.now, world.checkpoint_digest(whole=last), last)


class _TextChecksum:
    """A running checksum of a recording's lines."""

    def __init__(self) -> None:
        self._hasher = blake2b(digest_size=8)

    def add(self, lines: Iterable[str]) -> None:
        for line in lines:
            self._hasher.update(line.encode("utf-8", "surrogatepass") + b"\n")

    def hexdigest(self) -> str:
        return self._hasher.hexdigest()


def _line_error(number: int, message: str) -> UserError:
    end = "" if message.endswith(("?", ".")) else "."
    return UserError(f"Line {number} of the recording: {message}{end}")


def _trim(line: str) -> str:
    """Remove trailing spaces, which are significant only in a title."""
    return line if line.startswith("title ") else line.rstrip()


def _verified_lines(text: str) -> list[str]:
    """Split the text into lines and verify that none has been modified."""
    lines = [_trim(line) for line in text.rstrip().split("\n")]
    _parse_writer_version(lines[0])  # first, reject text that is not a recording at all
    if not text.endswith("\n") and not _CHECK.fullmatch(lines[-1]):
        lines.pop()  # truncated in the middle of a line
    checksum = _TextChecksum()
    block_start = 0
    for position, line in enumerate(lines):
        match = _CHECK.fullmatch(line)
        if match is None:
            continue
        block = lines[block_start:position]
        checksum.add(block)
        if checksum.hexdigest() != match["checksum"]:
            raise _locate_corruption(block, first_number=block_start + 1)
        if match["keyword"] == "end":
            if position + 1 < len(lines):
                extra = lines[position + 1]
                raise _line_error(position + 2, f"found {extra!r} after the end marker")
            return lines
        block_start = position
    return lines


def _parse_writer_version(line: str) -> str:
    """Extract the writer's learnetcd version from a recording's first line."""
    if not line.startswith(f"{HEADER} "):
        raise _line_error(1, f"found {line[:40]!r}, so this is not a learnetcd recording")
    version, _, writer = line.removeprefix(f"{HEADER} ").partition(" by ")
    if version not in (VERSION_WITHOUT_WRITER, VERSION, VERSION_WITH_VOTES):
        known = f"{VERSION_WITHOUT_WRITER} to {VERSION_WITH_VOTES}"
        raise _line_error(1, f"found format {version[:40]!r}; expected {known}")
    return writer


def _locate_corruption(block: list[str], first_number: int) -> UserError:
    """Build an error that locates the modified line as precisely as possible."""
    # The first block holds the setup. Every other block starts with the previous check line.
    if first_number > 1:
        first_decision = 1
    elif "run" in block:
        first_decision = block.index("run") + 1
    else:
        first_decision = len(block)
    for number, line in enumerate(block[first_decision:], first_number + first_decision):
        try:
            parse(line)
        except UserError as error:
            return _line_error(number, f"the line is corrupt: {error}".removesuffix("."))
    last_number = first_number + len(block)
    return _line_error(
        last_number,
        f"checksum mismatch: one of lines {first_number} to {last_number} was changed or removed",
    )


def _parse_recording(text: str) -> Recording:
    lines = _verified_lines(text)
    if "run" not in lines:
        raise _line_error(max(1, len(lines)), "the file is truncated before the run begins")
    start = lines.index("run")
    head = lines[1:start]  # an optional title, the votes and the setup
    title = ""
    if head and head[0].startswith("title "):
        title = printable(head[0].removeprefix("title "))
    if title:
        head = head[1:]
    try:
        votes = [ClassVote.parse(line) for line in head if line.startswith(f"{KEYWORD} ")]
        setup = parse_recorded([line for line in head if not line.startswith(f"{KEYWORD} ")])
    except UserError as error:
        raise _line_error(start + 1, f"the setup above it is invalid: {error}") from None
    decisions, checkpoints = _parse_run(lines[start + 1 :], first_number=start + 2)
    writer = _parse_writer_version(lines[0])
    return Recording(
        setup, LazyDecisions(decisions), tuple(checkpoints), title, writer, tuple(votes)
    )


def _parse_run(lines: list[str], first_number: int) -> tuple[list[str], list[RunCheckpoint]]:
    """Separate the lines after `run` into decisions, which remain text, and checkpoints."""
    decisions: list[str] = []
    checkpoints: list[RunCheckpoint] = []
    for number, line in enumerate(lines, first_number):
        match = _CHECK.fullmatch(line)
        if match is None:
            decisions.append(line)
            continue
        step = int(match["step"])
        if step != len(decisions):
            raise _line_error(number, f"expected {match['step']} steps, found {len(decisions)}")
        is_last = match["keyword"] == "end"
        checkpoints.append(RunCheckpoint(step, int(match["now"]), match["digest"], is_last))

    # No checksum covers the lines after the last checkpoint, so validate them now.
    unchecked = decisions[checkpoints[-1].step :] if checkpoints else decisions
    for number, line in enumerate(unchecked, first_number + len(lines) - len(unchecked)):
        try:
            parse(line)
        except UserError as error:
            raise _line_error(number, f"{error}".removesuffix(".")) from None
    return decisions, checkpoints
