"""A prediction exercise on paper: its questions, their options, and the logs that they need.

Each question describes its own run, so it needs neither the picture nor the list of commands that
accompany it on a screen.
"""

from learnetcd.stepping.simulator.world_queries import has_conflict
from learnetcd_book.printed.markup import call, inline, listing, without_screen_only
from learnetcd_lessons.checks.exercise import Predict, Round
from learnetcd_lessons.grading import answer_sheet
from learnetcd_lessons.grading.state_table import format_state


def predictions(exercise: Predict) -> list[str]:
    """Return a prediction's blocks. Options that all questions share come first, once."""
    choices = [
        call("choices", *(inline(option.text) for option in round_.options))
        for round_ in exercise.rounds
    ]
    has_shared_options = len(set(choices)) == 1
    introduction = call("lead-in", inline("The options for each question are:"))
    texts = [introduction, call("keep-with-next", choices[0])] if has_shared_options else []
    known_tables = set()
    for index, round_ in enumerate(exercise.rounds):
        table = state_table(exercise, round_)
        body = "" if table in known_tables else table
        known_tables.add(table)
        if not has_shared_options:
            body += choices[index]
        question = inline(without_screen_only(round_.question))
        texts.append(call(f"prediction.with({index + 1})", question, body))
    return texts


def state_table(exercise: Predict, round_: Round) -> str:
    """Return a question's cluster as a table, if the task refers to its logs or they conflict."""
    world = answer_sheet.run_to_question(round_).world
    if "logs" not in exercise.task and not has_conflict(world):
        return ""
    header, *rows = format_state(world)
    if not any("@" in row for row in rows):  # all logs are empty
        header, _, _ = header.partition(" log ")
    return listing("\n".join([header.rstrip(), *rows]))
