"""User errors: one clear sentence for a user who asked for something that can't be done.

A `UserError` is an answer, not a failure of the program: the command line prints its sentence and
stops, without a traceback; the screens show it in a line. So write a sentence that helps: what was
found, what was expected, what to type instead. The functions below add the name that the user
probably meant. Every module may import this one; it imports nothing of learnetcd.
"""

from collections.abc import Iterable
from difflib import get_close_matches


class UserError(Exception):
    """One clear sentence for the person at the keyboard."""

    def _render_traceback_(self) -> list[str]:
        """What a notebook shows instead of a traceback."""
        return [str(self)]


def unknown_name(kind: str, name: str, known_names: Iterable[str]) -> UserError:
    """A name that we do not know, the one that was probably meant, and all that there are.

    >>> print(unknown_name("profile", "papr", ["paper", "etcd-3.3"]))
    There is no profile 'papr'. Did you mean 'paper'? There are: etcd-3.3, paper.
    """
    known = sorted(known_names)
    words = [f"There is no {kind} {name!r}.", did_you_mean(name, known)]
    words.append(f"There are: {', '.join(known)}.")
    return UserError(" ".join(word for word in words if word))


def would_be_written(words: str, examples: Iterable[str]) -> str:
    """The examples that begin with the same word, or two; else the word that was probably meant.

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
    return f"{did_you_mean(first, by_word)} There are: {', '.join(sorted(by_word))}.".strip()


def did_you_mean(word: str, known_words: Iterable[str]) -> str:
    """A question with the nearest known word, or nothing if none is near."""
    found = nearest(word, known_words)
    return f"Did you mean {found!r}?" if found else ""


def nearest(word: str, known_words: Iterable[str]) -> str:
    """The known word that is spelt most like this one, or nothing if none is near."""
    return next(iter(get_close_matches(word, sorted(known_words), n=1)), "")
