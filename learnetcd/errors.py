"""User errors: clear messages for requests that can't be fulfilled.

A `UserError` is an expected outcome rather than a bug. The command line prints its message and
exits without a traceback, and the interactive interfaces show it on one line. A good message says
what was found, what was expected and what to type instead. The functions below suggest the name
that the user probably meant. This module imports nothing from learnetcd, so any module may import
it.
"""

from collections.abc import Iterable
from difflib import get_close_matches


class UserError(Exception):
    """An error whose message is written for the user."""

    def _render_traceback_(self) -> list[str]:
        """Return the lines that a notebook displays in place of a traceback."""
        return [str(self)]


def unknown_name(kind: str, name: str, known_names: Iterable[str]) -> UserError:
    """Build an error for an unknown name, with the closest match and all valid names.

    >>> print(unknown_name("profile", "papr", ["paper", "etcd-3.3"]))
    There is no profile 'papr'. Did you mean 'paper'? Choose from: etcd-3.3, paper.
    """
    known = sorted(known_names)
    words = [f"There is no {kind} {name!r}.", did_you_mean(name, known)]
    words.append(f"Choose from: {', '.join(known)}.")
    return UserError(" ".join(word for word in words if word))


def would_be_written(words: str, examples: Iterable[str]) -> str:
    """Suggest examples that share the first word or two, or else the closest first word.

    >>> would_be_written("crash", ["crash S2", "restart S2"])
    'For example: crash S2.'
    """
    first = words.partition(" ")[0]
    by_word: dict[str, list[str]] = {}
    for example in examples:
        by_word.setdefault(example.partition(" ")[0], []).append(example)
    if alike := by_word.get(first):
        two = words.split()[:2]
        nearer = [example for example in alike if example.split()[:2] == two]
        return f"For example: {', or '.join(nearer or alike)}."
    return f"{did_you_mean(first, by_word)} Choose from: {', '.join(sorted(by_word))}.".strip()


def did_you_mean(word: str, known_words: Iterable[str]) -> str:
    """Return a "Did you mean" suggestion, or an empty string if nothing is similar."""
    found = nearest(word, known_words)
    return f"Did you mean {found!r}?" if found else ""


def nearest(word: str, known_words: Iterable[str]) -> str:
    """Return the known word with the closest spelling, or an empty string if none is close."""
    return next(iter(get_close_matches(word, sorted(known_words), n=1)), "")
