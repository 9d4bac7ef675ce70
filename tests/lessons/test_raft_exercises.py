"""The exercises of the Raft chapters can be solved as their tasks say: by typing and clicking."""

import pytest

from learnetcd.stepping.simulator.language.reader_text import TYPED
from learnetcd_lessons.jupyter.cells import Lesson

TYPED_SOLUTIONS = [
    (3, "split_vote"),
    (3, "two_leaders"),
    (4, "stop_four"),
    (4, "stop_five"),
    (5, "done_unanswered"),
    (5, "accepted_lost"),
    (6, "lost_write"),
    (6, "worst_disk"),
    (7, "longer_log"),
    (7, "no_check"),
    (8, "overwritten"),
    (8, "figure_eight"),
    (9, "foo_bar_foo"),
    (9, "too_early"),
]


def send(bridge, action, **arguments):
    bridge.handle_message({"stage": {"do": action, **arguments}})


def assert_solved(bridge):
    (goal,) = bridge.script()["goals"]
    assert goal["is_reached"], goal["note"]


@pytest.mark.parametrize(("number", "name"), TYPED_SOLUTIONS)
def test_the_reference_solution_works_at_the_prompt_without_scene_language(number, name):
    lesson = Lesson(number)
    bridge = lesson.open(name)._display_().bridge
    for line in lesson.chapter.text(f"{name}/solution.txt").splitlines():
        if line and not line.startswith("#"):
            assert TYPED.match(line)
            send(bridge, "run", words=line)
    assert_solved(bridge)


def test_a_committed_write_is_lost_with_clicks():
    bridge = Lesson(6).open("lost_write")._display_().bridge
    session = bridge.controller.session
    send(bridge, "put", target="member 1", words="x=1")
    for _ in range(20):
        if not session.holds("answered c1"):
            send(bridge, "next")
    for member in (1, 2, 3):
        send(bridge, "crash", target=f"member {member}")
    for member in (2, 3):
        send(bridge, "restart", target=f"member {member}")
    send(bridge, "run", words="sleep 3")
    assert_solved(bridge)
