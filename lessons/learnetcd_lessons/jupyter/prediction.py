"""Predictions on the stage: a question of a `Predict` exercise, with the run that answers it.

    question(exercise, 2)       JSON values for `learnetcd/widgets/stage/prediction.js`

Notebooks and the book show the same data. The picture replaces the state lines of an answer sheet,
and `outlook` replaces its commands.
"""

from __future__ import annotations

import re
from typing import Any

from learnetcd.session.stage import Stage
from learnetcd.widgets.stage_script import recorded_script
from learnetcd_lessons.checks.exercise import Predict, Round
from learnetcd_lessons.grading import answer_sheet, explanations
from learnetcd_lessons.terminal import pages

MAX_BEATS = 60

PHRASES = {
    r"settle|run until .*|deliver .*": "",  # a condition could give the answer away
    r"run (\d+ m?s)": r"\1 pass",
    r"crash (\w+)": r"\1 crashes",
    r"restart (\w+)": r"\1 restarts",
    r"start (\w+)": r"\1 starts",
    r"pause (\w+)": r"\1 is paused",
    r"resume (\w+)": r"\1 resumes",
    r"time out (\w+)": r"\1 times out",
    r"elect (\w+)": r"\1 is elected",
    r"release (\w+)>(\w+).*": r"the delayed message from \1 continues to \2",
    r"heal": "the network heals",
    r"cut ([\d|]+)": r"the network splits into \1",
    r"cut (.*)": r"the links \1 fail",
    r"change \w+ \+(\w+) learner": r"\1 is added as a learner",
    r"change \w+ \+(\w+)": r"\1 is added",
    r"change \w+ -(\w+)": r"\1 is removed",
    r"((?:v3 )?(?:put|get|delete|post|watch)) (S\d+) (.*)": r"\2 receives \1 \3",
}
"""How to say a scene command. Any other command is shown as it is."""


def question(exercise: Predict, number: int) -> dict[str, Any]:
    """One question, the reply to each option, and the beats that follow."""
    one = exercise.rounds[number - 1]
    session = pages.played(answer_sheet.scene_of(one))
    view = session.view()
    script = recorded_script(Stage(session), MAX_BEATS, view.step, view.length)
    right = answer_sheet.right_option(one, answer_sheet.ended(one)[0].world)
    return {
        "number": number,
        "count": len(exercise.rounds),
        "text": one.question,
        "commands": outlook(one),
        "options": [
            {"text": option.text, "feedback": explanations.reply(one, chosen, right)}
            for chosen, option in enumerate(one.options)
        ],
        "right": right,
        "script": script | {"title": f"{exercise.title}, question {number}"},
    }


def outlook(one: Round) -> str:
    """What the picture cannot show: the commands that follow, and any slow links."""
    phrases = [phrase for command in one.then.split(";") if (phrase := say(command.strip()))]
    sentence = f"Then: {'; '.join(phrases) or 'the cluster runs on its own'}."
    setup = answer_sheet.scene_of(one).setup
    if slow := [f"{low} ms from S{a} to S{b}" for a, b, low, _ in setup.link_ms]:
        sentence += f" Messages take {setup.network_ms[0]} ms, but {' and '.join(slow)}."
    return sentence


def say(command: str) -> str:
    """A scene command as a clause: `crash S2` becomes `S2 crashes`."""
    for pattern, phrase in PHRASES.items():
        if found := re.fullmatch(pattern, command):
            clause = found.expand(phrase)
            return with_names(clause) if command.startswith("cut ") else clause
    return command


def with_names(partition: str) -> str:
    """`12|3` becomes `S1 S2 | S3`, and `1>2` becomes `S1→S2`."""
    spaced = re.sub(r"(?<=\d)(?=\d)", " ", partition).replace("|", " | ").replace(">", "→")
    return re.sub(r"\d", r"S\g<0>", spaced)
