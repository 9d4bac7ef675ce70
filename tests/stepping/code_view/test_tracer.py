"""The tracer, on the tiny edition and on text that a reader might have written."""

import sys
from random import Random

import pytest
import trio

from learnetcd.tiny import raft as tiny
from learnetcd.view_model.code import most_relevant, record, view_of
from learnetcd.view_model.code.values import short


def member(*entries):
    return tiny.Raft("S1", ["S2", "S3"], [tiny.HardState(2, ""), *entries], Random(1))


def view_of_step(raft, sender, term, body, about=""):
    with record([tiny.__file__]) as calls:
        raft.step(tiny.Message(sender, "S1", term, body))
    return view_of(most_relevant(calls, about), "S1")


def line(view, text):
    return next(line for line in view.lines if text in line.text)


def load(text):
    names = {}
    exec(compile(text, "edited.py", "exec"), names)
    return names["main"]


def view_of_text(text, *arguments):
    main = load(text)
    with record({"edited.py": text}) as calls:
        main(*arguments)
    return view_of(calls[0], "S1")


def test_the_comparison_of_the_logs_decides_against_a_stale_candidate():
    raft = member(tiny.Entry(1, 1, "x=1"), tiny.Entry(2, 2, "x=2"))
    view = view_of_step(raft, "S3", 3, tiny.RequestVote(1, 1))
    assert (view.path, view.function) == ("learnetcd/tiny/raft.py", "handle_vote_request")
    assert view.callers == (("raft.py", "step"),)
    [decisive] = [line for line in view.lines if line.is_decisive]
    assert decisive.text.startswith("    up_to_date =")
    assert decisive.value == "(1, 1) >= (2, 2) is False"
    assert line(view, "self.send").ran
    assert not line(view, "self.save").ran


def test_an_earlier_vote_decides_against_a_second_candidate():
    view = view_of_step(member(tiny.HardState(3, "S2")), "S3", 3, tiny.RequestVote(1, 1))
    assert line(view, "can_vote =").is_decisive
    assert line(view, "can_vote =").value == "'S2' in ('', 'S3') is False"


def test_a_returned_comparison_decides_rather_than_a_guard_before_it():
    view = view_of_text("def main(a):\n    if a < 0:\n        return False\n    return a == 2\n", 3)
    assert [line.value for line in view.lines if line.is_decisive] == ["3 == 2 is False"]


def test_a_condition_shows_what_its_calls_returned():
    raft = member()
    raft.start_election()
    raft.count_vote("S2")
    view = view_of_step(raft, "S2", 3, tiny.AppendEntriesReply(True, 1), about="commit_index")
    assert view.function == "advance_commit"
    assert line(view, "if index >").value == "1 > 0 and 3 == 3 is True"


def test_looking_at_values_runs_none_of_the_program():
    text = """
from collections import defaultdict
def main(seen):
    class Counter:
        @property
        def next(self):
            seen.append("property")
            return len(seen)
        def __repr__(self):
            seen.append("repr")
    counter, table = Counter(), defaultdict(int)
    if counter.next > 5 and table["key"] == 0:
        pass
    seen.extend(table)
"""
    seen = []
    view = view_of_text(text, seen)
    assert seen == ["property"]
    assert line(view, "if counter").value == "1 > 5 is False"


def test_a_coroutine_is_one_call_across_its_suspensions():
    text = """
async def main(sleep):
    total = 0
    for number in (1, 2):
        await sleep(0)
        total += number
    return total > 2
"""
    with record({"edited.py": text}) as calls:
        trio.run(load(text), trio.sleep)
    [call] = calls
    assert call.lines == [3, 4, 5, 6, 7]
    assert line(view_of(call, "S1"), "return").value == "3 > 2 is True"


@pytest.mark.parametrize("value", [set(), frozenset(), {}, [], (1,), (1, 2), {1}])
def test_a_small_value_looks_as_it_does_in_python(value):
    view = view_of_text("def main(value):\n    pass\n", value)
    assert view.lines[0].value == f"value = {value!r}"


def test_tabs_are_expanded():
    view = view_of_text("def main(x):\n\tif x:\n\t\treturn 1\n", 1)
    assert [line.text for line in view.lines] == ["def main(x):", "    if x:", "        return 1"]


def test_the_line_that_raises_is_decisive():
    text = "def main(table):\n    value = table['x']\n    return value\n"
    with pytest.raises(KeyError), record({"edited.py": text}) as calls:
        load(text)({})
    _, failing, last = view_of(calls[0], "S1").lines
    assert (failing.value, failing.is_decisive, last.ran) == ("raises KeyError", True, False)


def test_an_earlier_tracer_keeps_running_and_is_restored():
    lines = []

    def earlier(frame, event, _):
        if event == "line" and frame.f_code.co_name == "main":
            lines.append(frame.f_lineno)
        return earlier

    original = sys.gettrace()
    sys.settrace(earlier)
    try:
        view = view_of_text("def main():\n    x = 1\n    return x\n")
        assert sys.gettrace() is earlier
    finally:
        sys.settrace(original)
    assert lines == [2, 3]
    assert all(line.ran for line in view.lines)


def test_a_long_loop_has_no_values_but_what_follows_it_does():
    text = "def add(n):\n  total = 0\n  for i in range(n):\n    total += i\n  return total\n"
    variables = {}
    exec(compile(text, "long.py", "exec"), variables)
    with record({"long.py": text}) as calls:
        variables["add"](3)
        variables["add"](1000)
    short, long = ({node.lineno for node, note in call.ran.items() if note} for call in calls)
    assert {4, 5} <= short
    assert long & {4, 5} == {5}


def test_a_long_fraction_is_rounded_and_an_id_is_hexadecimal():
    assert short([3.300000033, 0.5, 4887593161689827506]) == "[≈3.3, 0.5, 0x43d43815c12688b2]"
