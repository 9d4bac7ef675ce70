"""The exercises that the course no longer has. No other exercise may take their IDs or labels.

Their progress is kept, and the certificates that list them still open, but they cannot be checked.
"""

from typing import NamedTuple

from learnetcd.errors import UserError


class RetiredExercise(NamedTuple):
    """What stored files call an exercise."""

    label: str
    name: str
    title: str
    last_version: str
    """The last version of learnetcd that can check it."""

    def error(self) -> UserError:
        """Return the error for a command or an assignment that names it."""
        return UserError(
            f"{self.title} [{self.label}] is no longer in the course. To check or grade it, use "
            f"learnetcd {self.last_version}."
        )


RETIRED_EXERCISES = {
    "1.2": RetiredExercise("1.f", "own_election", "An election with one voter", "0.17.0"),
    "1.4": RetiredExercise("1.d", "member_id", "Compute a member ID", "0.17.0"),
    "2.3": RetiredExercise("2.3", "six_words", "Test six definitions", "0.17.0"),
    "11.1": RetiredExercise("11.d", "missed_alarm", "Miss an event (v2)", "0.17.0"),
    "11.3": RetiredExercise("11.e", "returns_or_waits", "Does the watch return? (v2)", "0.17.0"),
    "11.4": RetiredExercise("11.f", "follow", "Follow a key without gaps (v2)", "0.17.0"),
    "13.1": RetiredExercise("13.a", "does_it_work", "Does it accept writes?", "0.17.0"),
    "15.1": RetiredExercise("15.g", "late_write", "A late write without a pause (v2)", "0.17.0"),
}
"""By ID."""


def find_retired(typed: str) -> RetiredExercise | None:
    """Return the retired exercise that a name, a label or an ID stands for."""
    for id_, exercise in RETIRED_EXERCISES.items():
        chapter, _, _ = id_.partition(".")
        if typed.lower() in (id_, exercise.label, exercise.name, f"{chapter}.{exercise.name}"):
            return exercise
    return None
