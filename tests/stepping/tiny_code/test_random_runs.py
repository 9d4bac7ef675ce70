"""In random runs, the tiny edition's pane agrees with the run, and fits a small terminal."""

import re
from collections import Counter
from random import Random

import pytest

from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.defaults import default_setup
from learnetcd.stepping.stage.pictures.contents import store_contents
from learnetcd.stepping.tiny_code import CannotRepeatError, repeat
from learnetcd.view_model.code.abridging import FOLDED
from learnetcd.view_model.model.occurrences import Transit
from learnetcd.views.controller import key_defaults
from learnetcd.views.controller.controller import Controller
from learnetcd.views.pages import Subject
from learnetcd.views.pages.page import Code, Page, Paragraph
from learnetcd.views.pages.stages import code_of_selected_stage
from learnetcd_tui.tabs.layout import lay_out
from tests.support.paths import ROOT

pytestmark = [pytest.mark.plain("the compiled core cannot be traced"), pytest.mark.outside]

PANE_WIDTH = 77
ROWS_BELOW_CLUSTER = 11
ROWS_BELOW_BOARD = 8
"""What a terminal of 80x24 leaves for the code."""

FUNCTIONS_OF_KIND = {
    "timeout": {"start_election"},
    "vote": {"handle_vote_request"},
    "elected": {"count_vote"},
    "commit": {"advance_commit"},
    "restart": {"__init__"},
}


def random_run(seed, presses, picture="raft", size=3, **knobs):
    """Yield the subject after each press of a user who mostly steps."""
    random = Random(seed)
    controller = Controller(Session(new_cluster(default_setup(size).with_knobs(**knobs))))
    controller.boxes.is_enabled = True
    for number in range(presses):
        controller.member = member = random.randint(1, size)
        others = "".join(str(each) for each in range(1, size + 1) if each != member)
        actions = [
            *[("put", f"{random.choice('xy')}={number}")] * 3,
            *[("restart", "")] * 3,
            *[("step", "")] * 3,
            *[("heal", "")] * 2,
            ("get", "x --consistency=s"),
            ("crash", ""),
            ("time_out", ""),
            ("cut", f"{member}|{others}"),
        ]
        if random.random() < 0.35:
            action, text = random.choice(actions)
            controller.do(action, text)
            if controller.was_rejected:
                continue
            if action == "put":
                key_defaults.show_picture(controller, picture)
        else:
            controller.boxes.next(lambda: controller.do("next_beat"))
        yield Subject.of(controller)


def check_run(subjects):
    """Check each pane, and count the functions shown and the reasons for showing none."""
    shown = Counter()
    refused = Counter()
    for subject in subjects:
        full = code_of_selected_stage(subject) or subject.code
        traced = full.traced_step
        if traced is None:
            continue
        timeline = subject.session.history.timeline
        digest = timeline.world.digest()
        try:
            view, *_ = repeat(timeline, traced)
        except CannotRepeatError as error:
            if error.__cause__:
                raise
            refused[str(error)] += 1
            continue
        shown[view.function] += 1
        assert timeline.world.digest() == digest
        assert view.member == f"S{traced.member}"
        check_lines(view)
        room = ROWS_BELOW_BOARD if subject.beat.board else ROWS_BELOW_CLUSTER
        check_fit(view, min(room, len(layout_of(full).lines)))
        check_values(view, timeline.world_at(traced.step).member(traced.member))
        if not subject.beat.board:
            check_picture(view, subject.beat)
            check_broadcast(view, subject.beat)
    return shown, refused


def check_lines(view):
    source = (ROOT / view.path).read_text("utf-8").splitlines()
    for line in view.lines:
        if line.number and not line.text.lstrip().startswith("#"):
            assert line.text.removesuffix(FOLDED) in source[line.number - 1]
        assert line.ran or not line.is_decisive


def layout_of(view):
    return lay_out(Page(blocks=[Paragraph(view.summary), Code(view)]), PANE_WIDTH)


def check_fit(view, height):
    layout = layout_of(view)
    top = layout.first_visible_row(height)
    assert layout.decisive, view
    starts = layout.decisive - layout.continued
    assert starts <= set(range(top, top + height)), view


def check_values(view, member):
    raft = member.raft
    values = "\n".join(line.value for line in view.lines if line.ran)
    if view.function != "write_and_sync":  # the log may have changed during the fsync
        for index, term in re.findall(r"entry (\d+) \(\S+, term (\d+)", values):
            assert raft.log.term_at(int(index)) == int(term)
        for term in re.findall(r"enters term (\d+)", values):
            assert raft.term == int(term)
    for candidate in re.findall(r"votes? for S(\d)", values):
        assert raft.vote == int(candidate)
    for index in re.findall(
        r"(?:commits entry|(?:commits entries|rises from) \d+ \w+) (\d+)", values
    ):
        assert raft.log.commit_index == int(index)
    for peer, index in re.findall(r"S(\d): (\d+)", values):
        assert raft.role.progress[int(peer)].match_index == int(index)
    for key, value in re.findall(r"own store has (\w)=(\d+)", values):
        assert f"{key}={value}" in store_contents(member)


def check_picture(view, beat):
    function = view.function.rpartition(".")[2]
    assert function in FUNCTIONS_OF_KIND.get(beat.kind, {function}), beat.caption
    (member,) = (each for each in beat.after.members if each.name == view.member)
    for line in view.lines:
        if line.is_decisive and (match := re.search(r'self\.role, .* = "(\w+)"', line.text)):
            assert member.role == match[1], beat.caption


def check_broadcast(view, beat):
    """The receivers that the line names are those in the picture."""
    for line in view.lines:
        if "self.broadcast_append(" in line.text and line.value.startswith("sends"):
            messages = (each for each in beat.occurrences if isinstance(each, Transit))
            receivers = {
                f"S{each.receiver}" for each in messages if f"S{each.sender}" == view.member
            }
            named, _, _ = line.value.partition(", and to")
            assert set(re.findall(r"S\d", named)) <= receivers, beat.caption


@pytest.mark.parametrize("seed", range(3))
def test_nine_in_ten_steps_of_a_default_run_are_repeated(seed):
    shown, refused = check_run(random_run(seed, 60))
    assert shown.total() >= 9 * refused.total(), refused


@pytest.mark.parametrize(
    "settings",
    [
        {"picture": "member"},
        {"picture": "member", "size": 1},
        {"size": 5, "snapshot_entries": 2, "keep_entries": 0},
        {"pre_vote": True, "check_quorum": True, "skip_terms": True, "paper_timer": False},
    ],
    ids=str,
)
def test_other_runs_agree_too(settings):
    shown, refused = check_run(random_run(7, 60, **settings))
    assert shown.total() > refused.total(), refused
