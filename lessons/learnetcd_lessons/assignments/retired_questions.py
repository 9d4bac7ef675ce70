"""Questions that an earlier version handed out, and that today's quiz sheets lack.

If a submitted sheet lacks one too, only the handout's version tells whether it was deleted.
"""

from __future__ import annotations

from learnetcd.util.versions import release_numbers
from learnetcd_lessons.grading.answer_sheet import printed_questions

RETIRED_IN = {
    "3.quiz": {2: "0.10.0"},
    "6.quiz": {3: "0.10.0"},
    "8.quiz": {1: "0.13.0"},
    "9.quiz": {1: "0.10.0"},
    "11.quiz": {1: "0.3.0", 2: "0.3.0"},
}
"""For each such question's number, the first version that never hands it out."""


def missing_questions(id_: str, sheet: str, version: str) -> list[int]:
    """The retired questions that a sheet lacks, although `version` may have handed them out."""
    return [
        number
        for number, retired_in in RETIRED_IN.get(id_, {}).items()
        if release_numbers(version) < release_numbers(retired_in)
        and number not in printed_questions(sheet)
    ]
