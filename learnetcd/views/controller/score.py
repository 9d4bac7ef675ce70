"""The user's prediction score: the number of correct answers out of the total.

    score = Score()
    score.record(is_right=True)
    str(score)                          1 of 1 correct

Left out: saving the score between runs. The TUI stores it in a file.
"""

from dataclasses import dataclass


@dataclass(slots=True)
class Score:
    """Counts of correct and total answers."""

    right: int = 0
    answered: int = 0

    def record(self, is_right: bool) -> None:
        """Record an answer."""
        if is_right:
            self.right += 1
        self.answered += 1

    def __str__(self) -> str:
        """Format the score: `2 of 3 correct`."""
        return f"{self.right} of {self.answered} correct"
