"""The recording of a server: every input of its member, written to a file as it arrives.

    learnetcd serve --record a.recording      ... until curl has shown something odd
    learnetcd replay a.recording              the same once more, in words
    learnetcd tui --recording a.recording     the same, to be stepped through, forwards and back

A member is deterministic, so its initial state and inputs are enough to reproduce everything else.
Each line is passed to the operating system before the member receives the input, so however the
server exits, the file contains the inputs that led there.

**The server takes priority.** If the recording cannot be written or grows too large, it ends and
the server keeps running.

Left out: durability across a power failure. Nothing depends on a recording.
"""

from collections.abc import Callable
from typing import Protocol

from learnetcd.errors import UserError
from learnetcd.etcd.member.inputs import Input
from learnetcd.etcd.member.member import Member
from learnetcd.etcd.raft.configuration import ConfigChange
from learnetcd.etcd.raft.entry import StoredState
from learnetcd.etcd.server import server_log
from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.util.private_files import open_privately

MAX_BYTES = 1 << 30


@fast_dataclass(frozen=True, slots=True)
class MemberStart:
    """The state in which a member starts; everything later follows from it and the inputs."""

    member: Member
    """A new member, before its first input."""
    stored: StoredState
    seed: int
    wall_ms: int
    """The time of day, in milliseconds since 1970."""
    profile: str

    @property
    def has_known_peers(self) -> bool:
        """Whether its disk names other members."""
        configuration = self.stored.snapshot.configuration
        named = {*configuration.voters, *configuration.learners}
        for entry in self.stored.entries:
            if isinstance(entry.payload, ConfigChange):
                named |= {change.member for change in entry.payload.changes}
        return bool(named - {self.member.id})


class InputWriter(Protocol):
    """Turns inputs into lines of a recording."""

    def record(self, input: Input) -> None:
        """Write an input that the member is about to get."""

    def end(self) -> None:
        """Write the end."""


Write = Callable[[str], object]
"""Writes one line."""


class Recorder:
    """Records the inputs of one member; if that fails, it logs this once."""

    def __init__(self, path: str, make_writer: Callable[[MemberStart, Write], InputWriter]) -> None:
        """Create the file; an existing one is not overwritten.

        Only its owner can read it, because it contains clients' values, password hashes and tokens.
        """
        self.path = path
        self._make_writer = make_writer
        self._writer: InputWriter | None = None
        self._bytes = 0
        try:
            # Line by line, so that no line waits in this process.
            self._file = open(  # noqa: SIM115  # closed by `end`
                path, "x", buffering=1, encoding="utf-8", newline="\n", opener=open_privately
            )
        except FileExistsError:
            reason = "it already exists. Choose another name, or remove it first"
            raise UserError(f"Cannot record to {path}: {reason}.") from None
        except OSError as error:
            raise UserError(f"Cannot record to {path}: {error.strerror}.") from None

    def begin(self, start: MemberStart) -> Callable[[Input], None]:
        """Write the start; return the function to call with each input."""
        self._writer = self._make_writer(start, self._write)
        server_log.info("recording", file=self.path)
        return self.record

    def record(self, input: Input) -> None:
        """Write one input."""
        if self._writer is None:
            return
        try:
            self._writer.record(input)
            if self._bytes > MAX_BYTES:
                self.end()
                server_log.warn("stopped recording at the size limit", file=self.path)
        except (OSError, UserError) as error:
            self._writer = None
            server_log.error("stopped recording after an error", file=self.path, reason=str(error))

    def end(self) -> None:
        """Write the end, unless the recording has ended before."""
        writer, self._writer = self._writer, None
        if writer is not None:
            writer.end()
        self._file.close()

    def _write(self, line: str) -> None:
        self._bytes += len(line)
        self._file.write(line)


def record_nothing(start: MemberStart) -> Callable[[Input], None]:
    """The default: record nothing."""
    return lambda input: None
