"""The names that the course's three example hosts had up to 0.12.0."""

from __future__ import annotations

from typing import Any, TypeVar

Value = TypeVar("Value")

NEW_NAMES = {"etcd-0-8": "s1", "etcd-0-17": "s2", "etcd-0-14": "s3"}


class WithOldHostNames(dict[str, Value]):
    """A table that also finds a key by the hosts' old names, but lists each key only once."""

    def __getitem__(self, key: str) -> Value:
        return super().__getitem__(to_new_hosts(key))

    def __contains__(self, key: object) -> bool:
        return isinstance(key, str) and super().__contains__(to_new_hosts(key))

    def get(self, key: str, default: Any = None) -> Any:  # noqa: ANN401  # dict overloads this
        """Look up a key in either spelling."""
        return super().get(to_new_hosts(key), default)


def to_new_hosts(text: str) -> str:
    """Replace each old name in a text."""
    for old, new in NEW_NAMES.items():
        text = text.replace(old, new)
    return text


def to_old_hosts(text: str) -> str:
    """Replace each current name in a text."""
    for old, new in NEW_NAMES.items():
        text = text.replace(new, old)
    return text
