"""The page "Raft on one page" agrees with the source."""

import inspect
import re
from dataclasses import fields
from operator import attrgetter
from random import Random

import pytest

from learnetcd.checks.raft_lab.guard import Program
from learnetcd.cli import check_tiny, main
from learnetcd.etcd.raft.broken_rules import BROKEN_RULES
from learnetcd.stepping.simulator.language.library import load_scene, scene_names
from learnetcd.tiny import member, raft
from learnetcd.tiny_stepper.frontends.scenarios.catalog import find_scenarios
from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.content.lesson import format_for_terminal
from learnetcd_lessons.content.raft_page import raft_page
from learnetcd_lessons.content.unnumbered import RAFT
from learnetcd_lessons.jupyter.layout import file_name
from tests.checks.raft_lab.test_stages import first_failure
from tests.lessons.page_rules import BREACHES
from tests.tiny_stepper.copies import copy_with

PAGE = raft_page()
SWITCHES = {guard.switch for guard in PAGE.guards if guard.switch}

CONDITIONS = {
    "On seeing a higher term": '> self.term: self.save(HardState(message.term, voted_for=""))',
    "A quorum is": "len(self.votes) >= self.quorum",
    "Vote for at most one": 'self.voted_for in ("", candidate)',
    "Vote only for": "(request.last_term, request.last_index) >= (last.term, last.index)",
    "Accept a request": "self.log.term_at(index) != request.previous_term",
    "Remove an entry": "self.log.term_at(entry.index) != entry.term",
    "On success": "index += len(request.entries)",
    "As the leader, count": "self.log.term_at(index) == self.term",
    "On accepting": "min(request.commit_index, index)",
    "At a restart": "record.term, record.voted_for",
    "Sync your term": "await self.save_records() self.send_messages()",
    "As the leader, rely": "await self.save_records() self.send_messages() self.apply_committed()",
}
"""The tiny edition's code for each rule, by the rule's first words."""
FOR_MEMBERSHIP = {"saved_commit"}
"""Like Figure 2 and the lab, the page leaves out changes of members."""


def new_raft():
    return raft.Raft("S1", ["S2", "S3"], [], Random(0))


def variables(items):
    return {item.split("`")[1] for item in items}


def field_names(message):
    return ", ".join(field.name for field in fields(message))


def test_it_lists_the_whole_state():
    settings = {"name", "peers", "quorum", "random"}
    timer_and_queues = {"election_elapsed", "election_timeout", "unsaved", "outbox"}
    listed = set().union(*map(variables, PAGE.state.values()))
    assert listed == set(vars(new_raft())) - settings - timer_and_queues - FOR_MEMBERSHIP


def test_the_state_on_disk_is_what_a_restart_loads():
    loaded = re.findall(r"self\.(\w+)", inspect.getsource(raft.Raft.load))
    assert variables(PAGE.state["On disk"]) == set(loaded) - FOR_MEMBERSHIP


def test_it_lists_every_message_with_its_fields_and_the_reply_that_it_gets():
    requests = [
        raft.RequestVote(0, 0),
        raft.AppendEntries(0, 0, [], 0),
        raft.InstallSnapshot(raft.Snapshot(1, 1, "")),
        raft.ForwardProposal("x=1"),
    ]
    kinds = set()
    for listed, request in zip(PAGE.messages, requests, strict=True):
        receiver = new_raft()
        receiver.step(raft.Message("S2", "S1", 1, request))
        replies = [message.body for message in receiver.outbox]
        assert (listed.name, listed.fields) == (type(request).__name__, field_names(request))
        assert listed.reply == (f"`{field_names(replies[0])}`" if replies else "none")
        kinds.update(map(type, [request, *replies]))
    # Exercises define further messages in their own modules.
    assert kinds == {kind for kind in raft.Body.__subclasses__() if kind in vars(raft).values()}


def test_it_lists_every_switch_of_raft():
    not_raft = {"leaders-clock", "torn-tail", "save-index", "index-with-data"}
    assert set(BROKEN_RULES) - not_raft == SWITCHES


def test_each_switch_breaks_a_scene():
    # tests/stepping/scenarios/test_broken.py plays them.
    causes = {cause for name in scene_names() for cause in load_scene(name).fails_under}
    assert {f"rule {switch}" for switch in SWITCHES} <= causes


@pytest.mark.parametrize("guard", [guard for guard in PAGE.guards if guard.method])
def test_a_rules_method_has_its_condition(guard):
    (condition,) = (code for words, code in CONDITIONS.items() if guard.rule.startswith(words))
    source = inspect.getsource(attrgetter(guard.method)(member))
    assert condition in " ".join(source.split())


def test_each_rule_with_a_method_has_ways_to_break_it():
    assert list(BREACHES) == list(CONDITIONS)


@pytest.mark.parametrize(
    ("file", "edits"),
    [pytest.param(*way, id=name) for ways in BREACHES.values() for name, way in ways.items()],
)
def test_a_broken_rule_fails_check_tiny_and_the_lab(file, edits, tmp_path, monkeypatch):
    # The others are slow, and have their own tests.
    monkeypatch.setattr(check_tiny, "SCENARIOS", find_scenarios("one-member"))
    monkeypatch.setattr(check_tiny, "check_responses", lambda *_: 0)
    folder = copy_with(tmp_path, file, edits)
    assert main(["check", "tiny", str(folder), "--seeds", "5"]) == 1
    if file == "raft.py":
        _, failure = first_failure(Program.load(folder / file))
        assert failure.error.is_violation


def test_each_link_leads_to_the_chapter_that_it_names():
    links = re.findall(r"\[chapter (\d+)\]\((\S+?)\)", RAFT.text())
    assert len(links) >= len(PAGE.guards)
    for number, target in links:
        assert target == file_name(chapter_by_number(int(number)))


def test_a_terminal_quotes_a_pages_title_but_not_a_chapters_number():
    text = f"See [chapter 3](03_leader_election.ipynb) and {RAFT.link()}."
    assert format_for_terminal(text) == 'See chapter 3 and "Raft on one page".'
