"""The contents of "Raft on one page", as data.

The page is ordinary Markdown, which every screen shows as it is. The printed book arranges these
pieces in columns, and the tests compare them with the source.
"""

import re
from typing import NamedTuple

from learnetcd_lessons.content.unnumbered import RAFT

MESSAGE = re.compile(r"(\w+): `(\w+)\((.+)\)`\. Reply: (.+)\.")
GUARD = re.compile(
    r"\*\*(.+)\*\* Otherwise, (.+) See \[chapter (\d+)\]\(\S+\)"
    r"(?:, `([\w.]+)`)?(?:, switch `([\w-]+)`)?\."
)


class Message(NamedTuple):
    """A request, and the fields of its reply."""

    sender: str
    name: str
    fields: str
    reply: str


class Guard(NamedTuple):
    """A safety rule, and the accident that it prevents."""

    rule: str
    accident: str
    chapter: int
    method: str
    """Where the tiny edition enforces it, if it does."""
    switch: str
    """Its key in `BROKEN_RULES`, if it has one."""


class Job(NamedTuple):
    """One job of the algorithm: how it is done, and what keeps it safe."""

    title: str
    procedure: str
    guards: list[Guard]


class RaftPage(NamedTuple):
    """The whole page. Its sentences are Markdown."""

    introduction: str
    state: dict[str, list[str]]
    """The variables, by where a member keeps them."""
    about_messages: str
    messages: list[Message]
    jobs: list[Job]

    @property
    def guards(self) -> list[Guard]:
        """The rules of all jobs."""
        return [guard for job in self.jobs for guard in job.guards]


def raft_page() -> RaftPage:
    """Parse the page."""
    _, _, text = RAFT.text().partition(f"# {RAFT.title}\n")
    sections = [section.strip().split("\n\n") for section in text.split("\n## ")]
    (introduction,), (_, *state), (_, about_messages, messages), *jobs = sections
    places = [place.removesuffix(":") for place in state[::2]]
    return RaftPage(
        introduction,
        dict(zip(places, map(_items, state[1::2]), strict=True)),
        about_messages,
        [Message(*_fields(MESSAGE, item)) for item in _items(messages)],
        [Job(title, procedure, [*map(_guard, _items(rules))]) for title, procedure, rules in jobs],
    )


def _items(bullet_list: str) -> list[str]:
    return [" ".join(item.split()) for item in bullet_list.removeprefix("- ").split("\n- ")]


def _guard(item: str) -> Guard:
    rule, accident, chapter, method, switch = _fields(GUARD, item)
    return Guard(rule, accident, int(chapter), method, switch)


def _fields(pattern: re.Pattern[str], item: str) -> tuple[str, ...]:
    match = pattern.fullmatch(item)
    assert match, f"{item!r} does not have the form {pattern.pattern}"
    return match.groups("")
