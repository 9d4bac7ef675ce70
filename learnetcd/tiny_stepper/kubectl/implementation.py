"""The lines in which the replayed code differs from the released code, so that Code marks them."""

from learnetcd.tiny_judge.implementation import Implementation, released
from learnetcd.tiny_stepper.loading.changes import Change, find_changes


def changes_of(code: Implementation) -> tuple[Change, ...]:
    """There are none for classes that were given without their files."""
    originals = dict(zip(code.texts, released().texts.values(), strict=False))
    return find_changes(originals, code.texts)
