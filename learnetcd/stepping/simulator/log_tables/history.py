"""The history of a table: a run of the real code that ends with those logs.

    note Logs: 1 1 / 1 1 / 1
    ...
    note In term 1, S1 is elected and appends entries 1-2. S2 receives ...
    ...
    note These logs can happen.

The notes are part of the run, so a recording or a share code keeps its table and its captions.
At the end, the running members are followers in the same term, and no message is in flight.
"""

from learnetcd.errors import UserError
from learnetcd.etcd.raft.config import UNLIMITED
from learnetcd.etcd.tracing import join_member_names
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.decisions import Crash, Decision, Note
from learnetcd.stepping.simulator.log_tables.driver import Driver
from learnetcd.stepping.simulator.log_tables.model import Logs, TermPlan, format_entries
from learnetcd.stepping.simulator.log_tables.outlook import current_logs
from learnetcd.stepping.simulator.log_tables.search import plan_terms
from learnetcd.stepping.simulator.log_tables.table import Table
from learnetcd.stepping.simulator.world import World
from learnetcd.util.text import count

# Stored runs are recognized by these texts, so do not reword them.
CLIENT = "table"
FIRST_NOTE = "Logs: "
LAST_NOTE = "These logs can happen."


def plan_history(world: World, table: Table) -> list[Decision]:
    """The decisions that take a new cluster to a table.

    Raises `ImpossibleLogsError`, `NoHistoryFoundError`, or `UserError` for an unsuitable cluster.
    """
    _check_cluster(world, table)
    plan = plan_terms(table)
    driver = Driver(world, CLIENT)
    driver.decide(Note(FIRST_NOTE + table.text(), is_quiet=True))
    logs: Logs = dict.fromkeys(table.logs, ())
    with driver.settings(empty_entry=False, pre_vote=False, snapshot_entries=UNLIMITED):
        for term in plan:
            driver.run_term(term, logs)
            driver.decide(Note(_describe_term(term, logs), is_quiet=True))
            logs = term.apply(logs)
    driver.restart_timers()
    for member in table.down:
        driver.decide(Crash(member))
    driver.decide(Note(LAST_NOTE, is_quiet=True))
    if current_logs(driver.world) != table.logs:
        raise UserError("These logs can happen, but this cluster's settings led to other ones.")
    return driver.decisions


def started_from_table(world: World) -> bool:
    """Whether the first write of a run was for the history of a table."""
    first = world.clients.get(1)
    return first is not None and first.client == CLIENT


def _check_cluster(world: World, table: Table) -> None:
    if any(world_queries.term(world, member) for member in world.member_ids):
        raise UserError("A table of logs needs a new cluster, but this one has had an election.")
    if world.alive_ids != tuple(table.logs) or world.setup.learners:
        raise UserError(
            f"The table has {count(len(table.rows), 'row')}, so it needs a cluster of exactly "
            f"these voters: {join_member_names(table.logs)}."
        )


def _describe_term(plan: TermPlan, before: Logs) -> str:
    after = plan.apply(before)
    appended = "nothing"
    if plan.appended:
        appended = format_entries(len(before[plan.leader]) + 1, len(after[plan.leader]))
    start = f"In term {plan.term}, S{plan.leader} is elected and appends {appended}."
    followers = [member for member in plan.sent if after[member] != before[member]]
    if not followers:
        return f"{start} It crashes before it replicates anything, and restarts."
    is_whole = all(after[member] == after[plan.leader] for member in followers)
    copied = "its log" if is_whole else "entries"
    return f"{start} It copies {copied} to {join_member_names(followers)}, crashes and restarts."
