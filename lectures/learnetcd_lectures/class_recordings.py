"""A class's recordings: the run of each scene in the lecture, with the class's answers.

    ~/.local/state/learnetcd/classes/election-20261224-101500.1.recording

Recordings are written when the lecturer quits. A scene without answers is not saved, because the
lecture itself reproduces the same run.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from pathlib import Path

from learnetcd.stepping.simulator.class_vote import ClassVote
from learnetcd_lectures.class_record import RECORDING, ClassRecord
from learnetcd_lectures.parts import AnswerPart, Part, QuestionPart
from learnetcd_lectures.rehearsal import RehearsedLecture


def revealed_votes(parts: Sequence[Part], record: ClassRecord) -> Iterator[ClassVote]:
    """Yield the votes on the polls among these parts, and on the questions that were answered."""
    question_line = ""
    for part in parts:
        if isinstance(part, QuestionPart):
            question_line = "" if part.is_about_edit else str(part.number)  # that is another run
        elif isinstance(part, AnswerPart):
            vote = record.votes.get(question_line)
            if vote is not None and vote.right == part.right:
                yield vote


def save_recordings(rehearsed: RehearsedLecture, record: ClassRecord) -> list[Path]:
    """Write the recordings, and return their files."""
    paths = []
    version = f".v{record.version}" if record.version > 1 else ""
    # A lecture that opens no scene has one group of parts, but no run.
    scenes_and_runs = zip(rehearsed.scenes, rehearsed.runs, strict=False)
    for number, (scene, run) in enumerate(scenes_and_runs, start=1):
        votes = tuple(revealed_votes(rehearsed.parts[scene], record))
        if any(sum(vote.counts) for vote in votes):
            path = record.path.with_suffix(f"{version}.{number}{RECORDING}")
            recording = replace(run.recording(), class_votes=votes)
            path.write_text(recording.text(), encoding="utf-8")
            paths.append(path)
    return paths
