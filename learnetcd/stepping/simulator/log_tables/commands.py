"""Commands for tables of logs: `start from 1 1 2 / 1 1 / 1 3` and `lose entry S1 3`."""

import re

from learnetcd.stepping.simulator.decisions import Decision
from learnetcd.stepping.simulator.language import limits
from learnetcd.stepping.simulator.language.form import (
    MEMBER,
    NUMBER,
    CommandForm,
    Plan,
    matched_member,
)
from learnetcd.stepping.simulator.log_tables.history import plan_history
from learnetcd.stepping.simulator.log_tables.impossibility import ImpossibleLogsError
from learnetcd.stepping.simulator.log_tables.notation.entries import EXAMPLE
from learnetcd.stepping.simulator.log_tables.outlook import plan_loss
from learnetcd.stepping.simulator.log_tables.search import NoHistoryFoundError
from learnetcd.stepping.simulator.log_tables.table import parse_table
from learnetcd.stepping.simulator.world import World


def _parse_table(match: re.Match[str]) -> Plan:
    table = parse_table(match["table"])

    def plan(world: World) -> list[Decision]:
        try:
            return plan_history(world, table)
        except (ImpossibleLogsError, NoHistoryFoundError) as error:
            # A script has no picture that shows what was read.
            error.args = (" ".join([str(error), *error.__notes__]),)
            raise

    return plan


def _parse_loss(match: re.Match[str]) -> Plan:
    index = limits.NUMBER.parse(match["number"])
    return lambda world: plan_loss(world, matched_member(match), index)


FORMS = (
    CommandForm(
        f"start from {EXAMPLE}",
        "take a new cluster to these logs: one row of terms for each member",
        r"start from (?P<table>.+)",
        _parse_table,
        advances_time=True,
    ),
    CommandForm(
        "lose entry S1 3",
        "elect a member that overwrites its entry 3, if that is possible",
        rf"lose entry {MEMBER} {NUMBER}",
        _parse_loss,
        advances_time=True,
    ),
)
