"""An etcdctl command in a run: what was typed, and how far it has come."""

from dataclasses import dataclass


@dataclass(frozen=True)
class CommandLine:
    """What starts a command."""

    words: tuple[str, ...]
    api: int = 2
    stdin: str = ""
    """The parts of a transaction."""
    subject: str = ""
    """A machine whose member ID takes the place of the first argument."""
    lease: int = 0
    """In a saved run, the ID that its member drew for its lease."""


@dataclass(frozen=True)
class EtcdctlJob:
    """A command that has started."""

    number: int
    title: str
    """Its verb and its first argument, such as `lock db`."""
    name: str
    """The member that it asks first."""
    client: str
    is_endless: bool
    """Whether it may go on until Ctrl+C. A user would give it a terminal of its own."""
    has_program: bool
    """Whether it is a `lock` that ends with its program."""
    output: str = ""
    """All that it has printed, to either stream."""
    is_busy: bool = True
    """Whether it is about to send a request, or expects a response."""
    exit_code: int | None = None

    @property
    def is_running(self) -> bool:
        """Whether it has not ended."""
        return self.exit_code is None
