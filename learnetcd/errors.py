"""The errors that programs catch: bad input, and requests that fail.

A `UserError` is an expected outcome rather than a bug. The command line prints its message and
exits without a traceback, and the interactive interfaces show it on one line. A good message says
what was found, what was expected and what to type instead. The functions below suggest the name
that the user probably meant. This module imports nothing from learnetcd, so any module may import
it.
"""

from collections.abc import Iterable
from difflib import get_close_matches


class PicklableError(Exception):
    """An error that can leave a worker process, whatever arguments its constructor takes."""

    def __reduce__(self) -> tuple[object, ...]:
        """Restore the attributes. By default, pickle would pass the message to the constructor."""
        return _new_error, (type(self), self.args), vars(self)


def _new_error(error_class: type[Exception], args: tuple[object, ...]) -> Exception:
    return error_class.__new__(error_class, *args)


class RequestError(PicklableError):
    """A request has failed, whether `Cluster`, a Python client or a line of `etcdctl` sent it."""


class RequestRejectedError(RequestError):
    """The request was rejected. Unless this is a `NoSpaceError`, it had no effect."""


class NoSpaceError(RequestRejectedError):
    """The database is full. The write may have been applied nevertheless.

    A member checks its quota again when it applies a write, but cannot undo a committed one.
    """


class OutcomeUnknownError(RequestError):
    """The client got no result. A write may have taken effect, may do so later, or never."""


class TimeLimitError(TimeoutError):
    """A wait has reached its limit of simulated time."""


class UserError(PicklableError):
    """An error whose message is written for the user."""

    def _render_traceback_(self) -> list[str]:
        """Return the lines that a notebook displays in place of a traceback."""
        return [str(self)]


def unknown_name_error(kind: str, name: str, known_names: Iterable[str]) -> UserError:
    """Build an error for an unknown name, with the closest match and all valid names.

    >>> print(unknown_name_error("profile", "papr", ["paper", "etcd-3.3"]))
    There is no profile 'papr'. Did you mean 'paper'? Choose from: etcd-3.3, paper.
    """
    known = sorted(known_names)
    sentences = [f"There is no {kind} {name!r}.", did_you_mean(name, known)]
    sentences.append(f"Choose from: {', '.join(known)}.")
    return UserError(" ".join(sentence for sentence in sentences if sentence))


def suggest_examples(words: str, examples: Iterable[str]) -> str:
    """Suggest examples that share the first word or two, or else the closest first word.

    >>> suggest_examples("crash", ["crash S2", "restart S2"])
    'For example: crash S2.'
    """
    first = words.partition(" ")[0]
    by_word: dict[str, list[str]] = {}
    for example in examples:
        by_word.setdefault(example.partition(" ")[0], []).append(example)
    if similar := by_word.get(first):
        first_two = words.split()[:2]
        closer = [example for example in similar if example.split()[:2] == first_two]
        return f"For example: {', or '.join(closer or similar)}."
    return f"{did_you_mean(first, by_word)} Choose from: {', '.join(sorted(by_word))}.".strip()


def did_you_mean(word: str, known_words: Iterable[str]) -> str:
    """Return a "Did you mean" suggestion, or an empty string if nothing is similar."""
    suggestion = closest_match(word, known_words)
    return f"Did you mean {suggestion!r}?" if suggestion else ""


def closest_match(word: str, known_words: Iterable[str]) -> str:
    """Return the known word with the closest spelling, or an empty string if none is close."""
    matches = get_close_matches(word, sorted(known_words), n=1)
    return matches[0] if matches else ""


def unwrap_exception_group(error: BaseException) -> BaseException:
    """Unwrap the exception groups that trio's nurseries put around an error."""
    while isinstance(error, BaseExceptionGroup):
        error = error.exceptions[0]
    return error
