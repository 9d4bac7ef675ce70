"""Named terminals at the prompt."""

import pytest

from learnetcd.stepping.prompt import Prompt
from learnetcd.stepping.prompt.follower import shell_at
from learnetcd.stepping.session.session import Session


@pytest.fixture
def prompt():
    return Prompt(Session.open())


def shown(prompt, *lines):
    """Type lines, and return what the last one adds to the screen, without hints."""
    added = [prompt.run(line) for line in lines][-1]
    return [line.ps1 + line.text for line in added if line.kind != "hint" and line.text]


def test_later_output_has_the_name_of_its_terminal(prompt):
    lines = shown(prompt, "Ann$ etcdctl watch x", "Bob$ etcdctl put x 1")
    assert lines[0] == "Bob$ etcdctl put x 1"
    assert [line for line in lines if "Ann" in line] == ["Ann: PUT", "Ann: x", "Ann: 1"]
    assert "You: PUT" in shown(prompt, "watch y", "Bob$ put y 1")


def test_requests_belong_to_the_terminal(prompt):
    shown(prompt, "put x 1", "Ann$ get x", "Bob$ lock shop", "You$ get x")
    history = prompt.session.history
    names = shell_at(history, history.timeline.step).scheduler.client_names.values()
    assert [*dict.fromkeys(names)] == ["You", "Ann", "Bob"]


def test_a_blocking_command_keeps_its_terminal_until_ctrl_c(prompt):
    assert "busy" in shown(prompt, "Ann$ watch x", "Ann$ put x 1")[1]
    assert shown(prompt, "Bob$ watch x", "Ann$ ^C", "^C") == ["Bob$ ^C"]
    assert shown(prompt, "Ann$ put x 1") == ["Ann$ put x 1", "OK"]


def test_a_frozen_holder_loses_its_lock_and_learns_of_it_after_fg(prompt):
    shown(prompt, "Oak$ lock shop --ttl=5", "Elm$ lock shop")
    assert shown(prompt, "sleep 8") == ["$ sleep 8"]
    assert shown(prompt, "Oak$ ^Z", "sleep 8")[1].startswith("Elm: shop/")
    assert shown(prompt, "Oak$ echo free") == ["Oak$ echo free", "free"]
    assert shown(prompt, "fg") == ["Oak$ fg", "Error: session expired"]


def test_a_frozen_watch_catches_up(prompt):
    assert shown(prompt, "Ann$ watch x", "^Z", "put x 1") == ["$ put x 1", "OK"]
    assert shown(prompt, "Ann$ fg") == ["Ann$ fg", "PUT", "x", "1"]


@pytest.mark.parametrize("between", [["Bob$ put x 2"], ["^Z", "put x 2", "fg"], ["$ put x 2"]])
def test_another_terminal_writes_while_a_transaction_is_being_typed(prompt, between):
    shown(prompt, "put x 1", "Ann$ txn -i", 'value("x") = "1"', *between)
    assert prompt.ps1 == "Ann compares> "
    assert shown(prompt, "", "put x 3", "", "") == ["FAILURE"]


def test_terminals_share_files_but_not_variables(prompt):
    shown(prompt, "Ann$ export key=x", "Ann$ echo $key > file")
    assert shown(prompt, "Bob$ echo [$key]; cat file")[1:] == ["[]", "x"]


@pytest.mark.parametrize(
    ("line", "advice"), [("m2$ ^Z", "crash S2"), ("Ann$ fg", "frozen"), ("^Z", "nothing to freeze")]
)
def test_a_key_without_a_command_gets_advice(prompt, line, advice):
    assert advice in prompt.run(line)[-1].text


def test_completion_keeps_the_terminal(prompt):
    assert prompt.complete("Ann$ etcdctl wat") == ("Ann$ etcdctl watch",)


def test_a_replay_has_the_same_terminals(prompt):
    shown(prompt, "Ann$ watch x", "Ann$ ^Z", "Bob$ put x 1", "Ann$ fg")
    lines = prompt.lines()
    prompt.session.history.jobs = None
    assert prompt.lines() == lines
    prompt.session.undo()
    assert shown(prompt, "Ann$ fg")[1:] == ["PUT", "x", "1"]
