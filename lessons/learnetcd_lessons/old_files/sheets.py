"""Recognize the answer sheets of 0.1.0 and 0.2.0, which have fewer questions."""

FIRST_EDITION = ("# The text before it: learnetcd", "One letter after each `answer`, then:")
"""Text that only the first edition's sheets contain."""
SECOND_EDITION = {
    "1.3": 3, "1.6": 3, "1.quiz": 2, "2.3": 6, "2.quiz": 3, "3.1": 5, "3.quiz": 5, "4.3": 4,
    "4.4": 4, "4.quiz": 3, "5.1": 5, "5.2": 4, "5.quiz": 3, "6.1": 8, "6.quiz": 3, "7.1": 5,
    "7.quiz": 3, "8.1": 4, "8.5": 5, "8.quiz": 3, "9.2": 6, "9.quiz": 4, "10.4": 12, "10.5": 5,
    "10.quiz": 4, "11.3": 7, "11.5": 5, "11.quiz": 3, "12.1": 5, "12.4": 4, "12.quiz": 3,
    "13.1": 6, "13.quiz": 3, "14.3": 6, "14.quiz": 3, "15.3": 7, "15.5": 5, "15.quiz": 3,
    "16.2": 5, "16.quiz": 4, "17.quiz": 1, "18.quiz": 1, "19.quiz": 2, "20.1": 5, "20.quiz": 3,
}  # fmt: skip
"""The number of questions on each sheet of 0.2.0. Such a sheet passes without later ones."""


def is_first_edition(text: str) -> bool:
    """Whether a sheet was written by the first edition."""
    return any(line in text for line in FIRST_EDITION)
