"""The items of the menu and their groups, and the rows of the lists that it opens."""

from dataclasses import KW_ONLY, dataclass
from enum import Enum
from typing import Literal

from learnetcd.views.controller.keys import Key

Kind = Literal["tab", "picture", "scene", "export", "profile", "glossary", "edition"]


class Group(Enum):
    """The menu's headings, in order."""

    SELECTION = "The selected message"
    MESSAGES = "Messages"
    REQUESTS = "Requests"
    MEMBER = "Members"
    NETWORK = "Network"
    MEMBERSHIP = "Membership"
    SNAPSHOTS = "Snapshots"
    DISK = "Disk"
    STEPPING = "Step and rewind"
    TIMING = "Clocks and delays"
    SETTINGS = "Rules and settings"
    QUESTIONS = "Explanations"
    VIEWS = "Scenes, views and files"
    EDITIONS = "The readable code"


@dataclass(frozen=True, slots=True)
class MenuItem:
    """One action."""

    group: Group
    command: str
    """What to type instead: a command (see `acts.commands`), or the label of `key`."""
    text: str
    """What it does, starting with a verb."""
    keywords: str = ""
    """Other words that people try for it, separated by spaces."""
    _: KW_ONLY
    detail: str = ""
    """More about it, which is shown only while it is highlighted."""
    key: Key | None = None
    member: int = 0
    """The member that it acts on, or 0 if it concerns the whole cluster."""
    is_listed: bool = True
    """If not, only a search finds it."""
    obstacle: str = ""
    """Why it would be refused now. Only a search then finds it, and shows this instead."""
    only_shows: bool = False
    """If so, its keywords find it before any item that changes the run."""

    @property
    def identifier(self) -> str:
        """What `common` knows it by."""
        return self.command

    def concerns(self, member: int) -> bool:
        """Whether it acts on this member, or on the whole cluster."""
        return self.member in (0, member)


@dataclass(frozen=True, slots=True, kw_only=True)
class Place(MenuItem):
    """An item that the application opens by name. Its `command` is only a key's label, if any."""

    kind: Kind
    name: str

    @property
    def identifier(self) -> str:
        """Its kind and its name."""
        return f"{self.kind} {self.name}"


@dataclass(frozen=True, slots=True)
class ListRow:
    """One line of a list."""

    name: str
    """The value that this row selects."""
    status: str
    """A short status shown before the name: `on`, `OFF` or `here`."""
    text: str
    """A one-sentence description."""
    group: str = ""
    """The heading under which this row is grouped."""
    keywords: tuple[str, ...] = ()
    """Additional search terms, which are not displayed."""

    def __str__(self) -> str:
        """Format the row for `--narrate`."""
        status = f" ({self.status})" if self.status else ""
        return f"{self.name}{status}: {self.text}"
