"""A run of the tiny edition is saved as its commands, and opens by performing them again."""

import pytest

from learnetcd.cli import build_parser
from learnetcd.errors import UserError
from learnetcd.tiny_stepper.frontends.scenarios.catalog import find_scenarios
from learnetcd.tiny_stepper.frontends.scenarios.watcher import ScenarioWatcher
from learnetcd.tiny_stepper.narration.beats.moment import Command
from learnetcd.tiny_stepper.runs.run import open_run
from learnetcd.tiny_stepper.runs.saved_run import read_run, write_run
from learnetcd_tui.option_names import selects_tiny
from tests.tiny_stepper.copies import copy_with
from tests.tui.screen_helpers import ELECTION, SMALL, tiny_app
from tests.tui.terminal_user import screen_after, use

START = 'learnetcd tiny run 1\n{"seed": 9, "end": ""}\n'


@pytest.fixture(autouse=True)
def work(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path))


def captions(run):
    return [beat.caption for beat in run.beats()]


def test_quitting_saves_a_run_that_opens_as_it_was():
    app = tiny_app("--members", "5", "--snapshot-count", "2")
    keys = (*ELECTION, "P", 'é="1"', "enter", "X", "right", "C", "enter", "H1K", "right", "U")
    screen_after(app, *keys, "q", "my.run", "enter", size=SMALL)
    assert app.saver.farewell.endswith("learnetcd tui my.run")
    assert selects_tiny(build_parser().parse_args(["tui", "my.run"]))
    opened = tiny_app("my.run")
    assert opened.player.notice == ""
    assert captions(opened.controller.run) == captions(app.controller.run)
    assert not opened.saver.is_worth_saving()


@pytest.mark.parametrize(
    ("keys", "is_new", "asks"),
    [
        ("right", False, False),
        ("P enter", False, True),
        ("K left left", False, True),
        ("K z", False, False),
        ("K w enter", False, False),
        ("K w enter U", False, True),
        ("P enter K", True, False),
        ("C enter", True, True),
        ("escape P enter", True, True),
    ],
)
def test_q_asks_only_if_the_user_has_unsaved_actions(keys, is_new, asks):
    async def scenario(user):
        await user.type(*ELECTION, *keys.split(), "q")
        assert (user.app.question is not None, user.app._exit) == (asks, not asks)

    use(tiny_app(is_new=is_new), scenario, SMALL)


def test_a_second_interrupt_keeps_a_recovery_file():
    app = tiny_app()
    screen_after(app, "K", "ctrl+c", "ctrl+c", size=SMALL)
    assert [command.verb for command in read_run(*app.saver.recovery_files).commands] == ["crash"]


def test_a_file_is_not_overwritten_and_the_tui_stays_open(tmp_path):
    (tmp_path / "notes").write_text("mine")
    app = tiny_app()
    assert "already exists" in screen_after(app, "Kq", "notes", "enter", size=SMALL)
    assert (tmp_path / "notes").read_text() == "mine"


@pytest.mark.parametrize("name", ["two-candidates", "old-term", "store"])
def test_the_commands_of_a_scenario_survive_saving(name, tmp_path):
    run = ScenarioWatcher(None, find_scenarios(name)).run
    write_run(run, tmp_path / "a.run")
    saved = read_run(tmp_path / "a.run")
    assert saved.commands == [moment.command for moment in run.moments[1:]]
    assert saved.play(open_run(**saved.settings)) == ""


def run_with_a_lease(*, is_answered):
    """A lease is granted and used, and then the leader crashes."""

    def run_until(condition):
        while not condition(run.moment):
            run.next()

    run = open_run(v3=True)
    run_until(lambda moment: moment.has_caught_up)
    run.etcdctl("S1", "lease grant 60")
    run_until(lambda moment: moment.states["S1"].keyspace.leases)
    if not is_answered:
        run.perform(Command("crash", "S1"))
    run_until(lambda moment: moment.has_caught_up)
    (lease,) = run.moment.states["S2"].keyspace.leases
    run.etcdctl("S2", f"put x 1 --lease={lease:x}")
    run_until(lambda moment: moment.has_caught_up)
    if is_answered:
        run.perform(Command("crash", "S1"))
        run_until(lambda moment: moment.leader)
    return run


@pytest.mark.parametrize("is_answered", [True, False])
def test_a_lease_keeps_its_id_even_if_the_code_would_draw_another(is_answered, tmp_path):
    run = run_with_a_lease(is_answered=is_answered)
    write_run(run, tmp_path / "a.run")
    saved = read_run(tmp_path / "a.run")
    folder = copy_with(tmp_path, "etcd.py", {"randrange(1, 2**63)": "randrange(1, 99)"})
    opened = open_run(folder, **saved.settings)
    assert saved.play(opened) == ""
    assert opened.moment.responses == run.moment.responses
    assert opened.moment.responses[-1].text == "revision 2"


def test_other_code_gets_the_same_actions_and_a_warning(tmp_path):
    screen_after(tiny_app(), *ELECTION, "Kw", "enter", size=SMALL)
    folder = copy_with(tmp_path, "raft.py", {"self.term + 1": "self.term + 2"})
    app = tiny_app("tiny.run", "--tiny", str(folder))
    assert "saved with other code" in app.player.notice
    assert app.controller.run.moment.command.verb == "crash"


@pytest.mark.parametrize(
    "command", ['"restart", "name": "S1"', '"crash", "name": "S9"', '"drop", "message": "7"']
)
def test_a_run_opens_up_to_an_impossible_step(command, tmp_path):
    (tmp_path / "a.run").write_text(f'{START}{{"verb": "next"}}\n{{"verb": {command}}}\n')
    app = tiny_app("a.run")
    assert "stops here" in app.player.notice
    assert app.controller.run.number == 1


@pytest.mark.parametrize(
    ("text", "problem"),
    [
        ("learnetcd tiny run 6\n", "Upgrade"),
        ("learnetcd tiny run 1\n", "damaged"),
        (START + '\n{"verb": "nex', "Line 4 of .* is damaged"),
        (START.replace('"seed": 9', '"size": -1'), "Line 2 of .* is damaged"),
        (START + '{"verb": "start"}', "damaged"),
        (START + '{"verb": "partition", "links": 3}', "damaged"),
        (START.replace('"seed": 9', '"size": 99'), "1 to 7"),
    ],
)
def test_a_damaged_file_is_an_error(text, problem, tmp_path):
    (tmp_path / "a.run").write_text(text)
    with pytest.raises(UserError, match=problem):
        tiny_app("a.run")


def test_a_file_opens_with_what_an_editor_adds(tmp_path):
    (tmp_path / "a.run").write_text("\ufeff" + START + '\n{"verb": "next"}\r\n \n\n', "utf-8")
    assert selects_tiny(build_parser().parse_args(["tui", "a.run"]))
    assert [command.verb for command in read_run(tmp_path / "a.run").commands] == ["next"]


@pytest.mark.parametrize("option", ["--full", "--seed=2"])
def test_a_saved_run_takes_no_option_that_would_change_it(option, tmp_path):
    (tmp_path / "a.run").write_text(START)
    with pytest.raises(UserError, match="is a run of the tiny edition"):
        selects_tiny(build_parser().parse_args(["tui", "a.run", option]))
