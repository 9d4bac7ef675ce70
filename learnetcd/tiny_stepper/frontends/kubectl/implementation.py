"""The lines in which the replayed code differs from the released code, so that Code marks them."""

from pathlib import Path

from learnetcd.tiny_judge.implementation import Implementation, released
from learnetcd.tiny_stepper.simulator.loading.changes import Change, find_changes
from learnetcd.tiny_stepper.simulator.loading.sources import is_own_program


def changes_of(code: Implementation) -> tuple[Change, ...]:
    """There are none for classes that were given without their files, or for a student's work."""
    originals = dict(zip(code.texts, released().texts.values(), strict=False))
    changes = find_changes(originals, code.texts)
    return () if is_own_program(Path(code.folder), changes) else changes
