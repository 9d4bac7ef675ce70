"""The titles under which invariants are displayed.

    title_of("fresh reads")          "linearizable reads"
    name_of("linearizable reads")    "fresh reads"

An invariant's `name` is an identifier. Scenes, lectures and programs compare it, so it never
changes. Its title is what a reader sees, and may be reworded. Wherever a user names an invariant,
both are accepted.
"""

TITLES = {
    "committed is durable": "commit durability",
    "one vote a term": "one vote per term",
    "fresh reads": "linearizable reads",
    "same content": "store consistency",
    "own-term commit": "current-term commit",
    "votes are durable": "vote durability",
    "acknowledgements are durable": "acknowledgment durability",
    "durable log": "log durability",
    "steady vote": "vote stability",
    "configuration follows the log": "configuration matches log",
    "complete watches": "watch completeness",
    "possible states": "internal assertions",
}
"""The titles that differ from their invariant's name."""

_NAMES = {title: name for name, title in TITLES.items()}


def title_of(name: str) -> str:
    """The title of an invariant, given its name or its title."""
    return TITLES.get(name, name)


def name_of(title: str) -> str:
    """The stable name of an invariant, given its title or its name."""
    return _NAMES.get(title, title)
