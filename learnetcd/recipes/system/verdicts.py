"""What an exception of a system's own code means: a broken guarantee, a mistake, or neither."""

from traceback import walk_tb
from types import FrameType

from learnetcd.errors import UserError
from learnetcd.recipes.system.history import Verdict
from learnetcd.recipes.system.mistakes import Texts, is_raised, mistake_for, place_of, quote
from learnetcd.util.blame import EndlessLoop, error_text
from learnetcd.util.text import printable

BUGS = (TypeError, NameError, AttributeError, LookupError, ValueError, ArithmeticError)


def is_fatal(error: BaseException, texts: Texts) -> bool:
    """Whether no restart would cure it. An error that the code raises on purpose is no bug."""
    if isinstance(error, BUGS):
        return not is_raised(error, texts)
    return isinstance(error, AssertionError | EndlessLoop | UserError)


def judge(
    error: BaseException, promise: str, texts: Texts, *, follows_fault: bool, is_final: bool
) -> Verdict | UserError:
    """An `assert` or a `raise` breaks a promise, and so does a bug that only a fault reveals."""
    place = place_of(error, texts)
    if isinstance(error, AssertionError) or is_raised(error, texts):
        failed = f"`{quote(place, texts)}` fails" if place else "An assertion fails"
        observed = str(error).partition("\n")[0].removesuffix(".") or failed
    elif isinstance(error, BUGS) and follows_fault:
        observed = f"It fails with {error_text(error)}"
    else:
        return mistake_for(error, texts)
    return Verdict(False, promise, printable(observed), place, is_final)


def describe(outside: object) -> str:
    """The outside's own words, if it has a `__str__`."""
    if str(outside) == object.__repr__(outside):
        return "No assertion has failed"
    return printable(str(outside))


def blamed_frames(error: BaseException, texts: Texts) -> list[FrameType]:
    """The innermost call of the system's own code that an exception has left, if any."""
    frames = (frame for frame, _ in walk_tb(error.__traceback__))
    return [frame for frame in frames if frame.f_code.co_filename in texts][-1:]
