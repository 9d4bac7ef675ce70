"""The boards of a whole scene, from which the projector page chooses one scale for all of them.

They show the answers, so they go only to the lecturer's pages.
"""

from collections.abc import Sequence
from typing import Any

from learnetcd.stepping.stage import Stage
from learnetcd.view_model.json_form import to_json
from learnetcd_lectures.parts import AnswerPart, FilmPart, Part, QuestionPart
from learnetcd_lectures.rehearsal import RehearsedLecture

MAX_BEATS = 40
"""A later board that needs more room is shrunk when it appears."""


def scene_boards(rehearsed: RehearsedLecture, scene: int) -> dict[str, Any]:
    """A scene as the `SceneBoards` of `types.d.ts`. Raft's picture has no boards."""
    positions = rehearsed.scenes[scene]
    stage = Stage(rehearsed.runs[scene])
    view = stage.view()
    beats = stage.beats(0, MAX_BEATS) if view.beat.board else ()
    asking = _steps_with_question(rehearsed, positions)
    boards = [{"board": to_json(beat.board), "has_question": beat.last in asking} for beat in beats]
    title = rehearsed.spoilers(positions.start).title
    return {"title": title, "picture": view.picture, "boards": boards}


def film_boards(parts: Sequence[Part]) -> list[dict[str, Any]]:
    """The same for each film that has boards. Any of its boards may get a question."""
    boards: dict[tuple[str, str], list[object]] = {}
    for part in parts:
        if isinstance(part, FilmPart) and (board := part.beats[-1].board):
            shown = {"board": to_json(board), "has_question": True}
            boards.setdefault((part.title, part.picture), []).append(shown)
    return [
        {"title": title, "picture": picture, "boards": own}
        for (title, picture), own in boards.items()
    ]


def _steps_with_question(rehearsed: RehearsedLecture, positions: slice) -> set[int]:
    """The steps of a scene's run from each question beside the picture to its answer."""
    steps: set[int] = set()
    asked_at: int | None = None
    for part, step in zip(rehearsed.parts[positions], rehearsed.steps[positions], strict=True):
        if isinstance(part, QuestionPart):
            asked_at = None if part.hides_picture else step
        elif isinstance(part, AnswerPart) and asked_at is not None:
            steps.update(range(asked_at, step + 1))
    return steps
