"""Actions for the user's own question: another cluster, and what its logs allow to happen."""

import re
from typing import TYPE_CHECKING

from learnetcd.errors import UserError
from learnetcd.etcd.raft.config import PROFILES
from learnetcd.stepping.session import opening, table_runs
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.decisions import Campaign, Decision
from learnetcd.stepping.simulator.defaults import default_setup, with_timeouts
from learnetcd.stepping.simulator.log_tables.outlook import outlook_of, plan_loss
from learnetcd.view_model.target import Target
from learnetcd.views.controller.acts.session_setup import report_kept_run

if TYPE_CHECKING:
    from learnetcd.views.controller.controller import Controller

NO_LOSS = "No entry can be lost. Write a key, and ask again before it commits."


def logs(controller: Controller, text: str) -> None:
    """Start a cluster from a table of logs, keeping the current run as a branch."""
    controller.switch_run(Session(opening.from_logs(text)))


def new_cluster(controller: Controller, text: str) -> None:
    """Start a cluster of this many members with the same profile, keeping the run as a branch.

    `4 members 150-300` also gives the range of its election timeouts, in ms.
    """
    size = text.partition("member")[0].strip()  # the list of sizes passes `3 members`
    if size not in tuple("1234567"):
        raise UserError(f"Expected 1 to 7 members, found {text!r}.")
    old = controller.session.view()
    setup = default_setup(int(size))
    if not controller.session.is_live and old.profile in PROFILES:
        setup = default_setup(int(size), profile=old.profile)
    if timeouts := re.search(r" ([0-9]{1,6})-([0-9]{1,6})$", text):
        setup = with_timeouts(setup, [int(bound) for bound in timeouts.groups()])
    controller.switch_run(Session(opening.new_cluster(setup)))
    report_kept_run(controller, old.branch)


def outlook(controller: Controller, text: str) -> None:
    """Explain who can win an election, and which entries can still be lost."""
    controller.explain(Target("logs"))


def show_loss(controller: Controller, text: str) -> None:
    """Record a run that loses an entry, for the user to step through."""
    session = controller.session.full()
    timeline = session.history.timeline
    member, index, decisions = find_loss(controller)
    campaigns = [decision for decision in decisions if isinstance(decision, Campaign)]
    winner = campaigns[-1].member
    step = timeline.step
    controller.pause()
    session.execute_each(decisions)
    session.seek(step)
    notice = f"Step forward to see S{winner} overwrite S{member}'s entry {index}."
    controller.notice = table_runs.with_row_names(notice, timeline)


def find_loss(controller: Controller) -> tuple[int, int, list[Decision]]:
    """A member, the index of its entry, and the decisions that lose it; or else `UserError`."""
    session = controller.session.full()
    member, index = _entry_to_lose(session, controller.selected)
    return member, index, plan_loss(session.history.timeline.world, member, index)


def offers_loss(controller: Controller, explained: Target | None = None) -> bool:
    """Whether Why is about an entry or a table of logs, and a loss can be shown for that."""
    session = controller.session
    if not isinstance(session, Session):
        return False
    timeline = session.history.timeline
    is_at_table = not explained and table_runs.is_at_table(timeline, timeline.step)
    is_relevant = is_at_table or (explained is not None and explained.kind == "entry")
    return is_relevant and not controller.obstacle("show_loss")


def _entry_to_lose(session: Session, selected: Target | None) -> tuple[int, int]:
    """Choose a (member, index) from the selection, or else the unsafe entry with most copies."""
    ranges = outlook_of(session.history.timeline.world).ranges
    if selected and selected.kind == "entry":
        return selected.member, selected.index
    if all(entries.fate == "safe" for entries in ranges):
        raise UserError(NO_LOSS)
    at_risk = [entries for entries in ranges if entries.fate == "can be lost"]
    if not at_risk:
        raise UserError("No run was found that loses one.")
    if selected and selected.kind == "member":
        for entries in at_risk:
            if selected.member in entries.holders:
                return selected.member, entries.first
    most_copied = max(at_risk, key=lambda entries: len(entries.holders))
    return most_copied.holders[0], most_copied.first


ACTIONS = {action.__name__: action for action in (logs, new_cluster, outlook, show_loss)}
