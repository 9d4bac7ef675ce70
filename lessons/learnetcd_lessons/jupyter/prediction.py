"""Predictions on the stage: a question of a `Predict` exercise, with the run that answers it.

    question_data(exercise, 2)  JSON values for `learnetcd/views/widgets/player/prediction.js`

Notebooks and the book show the same data. The picture replaces the state lines of an answer sheet.
"""

from dataclasses import replace
from typing import Any

from learnetcd.stepping.simulator.language.scene_file import Scene
from learnetcd.stepping.stage import Stage
from learnetcd.view_model.model import Beat, Frame, map_frames
from learnetcd.views.figures.images import stage_still
from learnetcd.views.figures.previews import board_strip
from learnetcd.views.widgets.stage_script import beat_to_json, build_recorded_script
from learnetcd_lessons.checks.exercise import Predict
from learnetcd_lessons.grading import answer_sheet, explanations
from learnetcd_lessons.grading.command_summary import summarize_commands
from learnetcd_lessons.terminal import pages

MAX_BEATS = 60
"""The most beats (captioned steps) that are recorded after a question."""


def question_data(exercise: Predict, number: int) -> dict[str, Any]:
    """Return a question, the reply to each option, and the script of the run that follows."""
    round_ = exercise.rounds[number - 1]
    session = pages.played_round(round_)
    view = session.view()
    stage = Stage(session)
    script = build_recorded_script(stage, MAX_BEATS, view.step, view.length)
    script["beats"][0] = beat_to_json(_opening(stage))
    right = answer_sheet.correct_index(round_)
    return {
        "number": number,
        "count": len(exercise.rounds),
        "text": exercise.question_of(number),
        "commands": summarize_commands(answer_sheet.question_to_scene(round_)),
        "options": [
            {
                "text": option.text,
                "feedback": explanations.prediction_feedback(round_, selected, right),
            }
            for selected, option in enumerate(round_.options)
        ],
        "right": right,
        "script": script | {"title": f"{exercise.title}, question {number}"},
    }


def question_picture(exercise: Predict, number: int) -> str:
    """Draw the cluster at the moment of a question, as SVG, above the commands that follow."""
    round_ = exercise.rounds[number - 1]
    scene = answer_sheet.question_to_scene(round_)
    return opening_picture(scene, summarize_commands(scene))


def opening_picture(scene: Scene, caption: str) -> str:
    """Draw a scene before its first command, as SVG."""
    beat = _opening(Stage(pages.open_scene_session(scene)))
    if beat.board:  # it has another picture than Raft's, such as the store
        return board_strip([replace(beat, caption=caption)])
    return stage_still.still_image(beat.after, caption)


def _opening(stage: Stage) -> Beat:
    return map_frames(stage.view().beat, _without_spoilers)


def _without_spoilers(frame: Frame) -> Frame:
    """Remove the crosses on entries that will be overwritten, and a violated invariant's name."""
    members = []
    for member in frame.members:
        log = tuple(replace(tile, conflicts=False) for tile in member.log)
        members.append(replace(member, log=log))
    return replace(frame, members=tuple(members), violation="")
