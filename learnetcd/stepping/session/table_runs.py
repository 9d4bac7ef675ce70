"""Runs that start from a table of logs: their timeline, and their captions for the stage.

A table gives the terms in each member's log, as in Raft Figure 7. Its *history* is a run that leads
to those logs, with a `Note` at the start, after each term and at the end. The stage shows one
caption for each term. The last caption is the table itself, and its "Why?" says who can win and
what can be lost.
"""

from contextlib import suppress
from dataclasses import replace

from learnetcd.errors import UserError
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.decisions import Note
from learnetcd.stepping.simulator.invariants import InvariantChecker
from learnetcd.stepping.simulator.language.storyboard import Caption, Storyboard
from learnetcd.stepping.simulator.log_tables import answers
from learnetcd.stepping.simulator.log_tables.history import FIRST_NOTE, LAST_NOTE, plan_history
from learnetcd.stepping.simulator.log_tables.model import leader_logs
from learnetcd.stepping.simulator.log_tables.outlook import outlook_of
from learnetcd.stepping.simulator.log_tables.table import Table, parse_stored_table
from learnetcd.stepping.simulator.setup import Setup
from learnetcd.stepping.simulator.timeline import Timeline

HEADING = "What if the logs look like this?"
OPENING = "All logs are empty. This is one way to reach the table, term by term."
QUESTION = f"{LAST_NOTE} Who can win the next term, and what can be lost?"


def start_timeline(table: Table, setup: Setup) -> Timeline:
    """Run a history of a table, in a cluster with one member for each row."""
    timeline = Timeline(replace(setup, members=tuple(table.logs)), InvariantChecker())
    for decision in plan_history(timeline.world, table):
        timeline.decide(decision)
    return timeline


def table_of(timeline: Timeline) -> Table | None:
    """The table from which a run started, if it did."""
    first = timeline.decision(1) if timeline.length else None
    if isinstance(first, Note) and first.sentence.startswith(FIRST_NOTE):
        with suppress(UserError):  # a recording may have been edited
            return parse_stored_table(first.sentence.removeprefix(FIRST_NOTE))
    return None


def with_row_names(sentence: str, timeline: Timeline) -> str:
    """Call the members in a sentence what the run's table calls them, if it has one."""
    table = table_of(timeline)
    return table.with_names(sentence) if table else sentence


def is_at_table(timeline: Timeline, step: int) -> bool:
    """Whether a step ends the history of a table."""
    return step > 0 and timeline.decision(step) == Note(LAST_NOTE)


def table_storyboard(timeline: Timeline) -> Storyboard:
    """The captions of a table's history, or an empty storyboard for any other run."""
    table = table_of(timeline)
    if table is None:
        return Storyboard()
    decisions = timeline.decisions()
    if Note(LAST_NOTE) not in decisions:  # the user has left the history
        return Storyboard()
    last_step = decisions.index(Note(LAST_NOTE)) + 1
    decisions = decisions[:last_step]
    subjects: tuple[str, ...] = ()
    for member in table.logs:
        subjects += (f"S{member}", f"S{member}'s log")
    captions: list[Caption] = []
    first = 1
    for step, decision in enumerate(decisions[1:-1], start=2):  # without the first and last notes
        if isinstance(decision, Note):
            captions.append(
                Caption(first, step, decision.sentence, subjects=subjects, kind="elected")
            )
            first = step + 1
    with suppress(UserError):  # there are no answers with a safety rule off
        why = _answers(timeline, table, captions, last_step)
        captions.append(Caption(first, last_step, QUESTION, why, subjects=subjects, kind="start"))
    return Storyboard("logs", OPENING, tuple(captions), decisions=tuple(decisions))


def _answers(timeline: Timeline, table: Table, captions: list[Caption], step: int) -> str:
    """Describe who can win and what can be lost at `step`, and what the history had to assume."""
    terms = [world_queries.term(timeline.world_at(caption.last), member=1) for caption in captions]
    hidden_terms = [term for term in terms if term not in leader_logs(table.logs)]
    outlook = outlook_of(timeline.world_at(step))
    assumptions = answers.describe_assumptions(table, hidden_terms)
    return "\n".join([*answers.summarize_outlook(outlook), assumptions])
