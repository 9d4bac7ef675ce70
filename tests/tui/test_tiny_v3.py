"""The tiny edition's v3 API in the TUI: `$`, the menu, saved runs, and the way there from v2."""

import pytest

from learnetcd.errors import UserError
from learnetcd.tiny.v3 import api
from learnetcd.tiny.v3.store import Store
from learnetcd.tiny_stepper.drawing.frames.v3_clients import compare_label
from learnetcd.tiny_stepper.drawing.frames.v3_commands import command_label
from learnetcd.tiny_stepper.drawing.frames.v3_keyspace import Keyspace
from learnetcd.tiny_stepper.frontends.scenarios.catalog import find_scenarios
from learnetcd.tiny_stepper.frontends.scenarios.watcher import ScenarioWatcher
from learnetcd.tiny_stepper.narration.beats.moment import Command, v3_command
from learnetcd.tiny_stepper.runs.edits.watcher import Watcher
from learnetcd.tiny_stepper.runs.prompt.examples import example_commands, example_txn
from learnetcd.tiny_stepper.runs.run import open_run
from learnetcd.tiny_stepper.runs.saved_run import read_run, write_run
from learnetcd.tiny_stepper.simulator.loading.sources import has_v3_edit
from learnetcd.util.edits import write_released
from learnetcd.view_model.pictures import DATA
from learnetcd.views.controller.run_menu import RunMenu
from learnetcd_tui.app.tiny_application import TinyApplication
from learnetcd_tui.app.tiny_keys import TINY_KEYS
from learnetcd_tui.players.tiny_controller import TinyController
from tests.tiny_stepper.typed import parse_command
from tests.tui.screen_helpers import SMALL
from tests.tui.terminal_user import use

LEASE = 0x0A24_0000_0000_0007


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("etcdctl put é 'a b'", api.Put("Ã©", "a b")),
        ("put x 1 --lease=0a24", api.Put("x", "1", LEASE)),
        ("get --prefix a --rev 3 --consistency=s", api.Range(api.Keys("a", "b"), 3, 0, True)),
        ("del a c", api.Delete(api.Keys("a", "c"))),
        ("watch x --rev=2", api.Watch(api.only("x"), 2)),
        ("compact 3", api.Compact(3)),
        (f"lease keep-alive --once {LEASE:x}", api.Renew(LEASE)),
        ("txn -i\n\nput x 1 --lease=0a24", api.Txn([], [api.Put("x", "1", LEASE)])),
    ],
)
def test_a_command_has_the_syntax_of_etcdctl(text, expected):
    assert parse_command(text, [LEASE]) == expected


@pytest.mark.parametrize(
    ("text", "problem"),
    [
        ("store x 1", "Expected a command of etcdctl"),
        ("alarm disarm", "full edition"),
        ("put x", "a key and a value"),
        ("txn\n\nput x", "a key and a value"),
        ("watch", "watch pods/ --prefix"),
        ("help", "In v3: put x 1"),
        ("put 'x", "a closing '"),
        ("put '' 1", "key is not provided"),
        ("get x --revision=2", "unknown flag"),
        ("put x 1 --ignore-lease", "does not support"),
        ("lease grant", "Expected: lease grant"),
        ("lease grant soon", "soon"),
        ("lease revoke xyz", "lease ID"),
        ("txn\nmod(x)=2", "with quotes"),
        ("txn\n\nput x 1\nput x 2", "duplicate key"),
    ],
)
def test_a_mistake_is_explained(text, problem):
    with pytest.raises(UserError, match=problem):
        parse_command(text)


@pytest.mark.parametrize(
    "text",
    [
        "put é 'a b' --lease=0a24",
        "get pods/ --prefix --rev=2 --consistency=s",
        "get pods/*",
        "get '' --prefix",
        "get a --from-key",
        "del a c",
        "watch pods/ --prefix",
        "compact 3",
        "lease grant 5",
        "lease keep-alive 0a24",
        "lease revoke 0a24",
        "lease timetolive 0a24",
        "get a --from-key --limit=2",
        "put '#1' 'a;b$c'",
    ],
)
def test_data_shows_a_request_as_it_is_typed(text):
    assert command_label(parse_command(text, [LEASE])) == text


@pytest.mark.parametrize("text", ['mod("x") = "2"', r'value("a b") != "\"é"', 'version("x") > "0"'])
def test_data_shows_a_condition_as_it_is_typed(text):
    assert compare_label(*parse_command(f"txn\n{text}").compares) == text


def test_a_scenario_can_be_left_and_started_again():
    watcher = ScenarioWatcher(None, find_scenarios("racing-transactions"))
    app = TinyApplication(watcher.run, watcher, animates=False)
    app.controller.show(DATA)

    async def scenario(user):
        await user.type("right", "left")
        assert "next request" not in user.screen
        await user.type("home")
        assert "Press → for the next request." in user.screen
        assert "? why" in user.screen
        await user.type("right", "e")
        assert "put in v3/store.py" in user.screen
        await user.type("escape", "$", "get im*", "enter")
        assert "replaces the rest of the scenario" in user.screen
        assert "add --prefix" in user.screen
        await user.type("$", "get image", "enter")
        assert "replaces" not in user.screen
        await user.type("/restart", "enter", "right", "right")
        assert "Alice's get image" in user.screen

    use(app, scenario, SMALL)


def test_each_example_of_the_menu_succeeds():
    store = Store()
    store.apply(api.Put("my key", "1"))
    store.apply(api.Grant(5, LEASE))
    condition, success, failure = example_txn(Keyspace.of(store))
    assert store.apply(parse_command(f"txn\n{condition}\n\n{success}\n\n{failure}")).succeeded
    lines = [line for _, line in example_commands(Keyspace.of(store))]
    others = ("set", "lock", "member", "snapshot")  # these need a whole cluster
    requests = [parse_command(line, [LEASE]) for line in lines if not line.startswith(others)]
    assert {type(request) for request in requests} == {
        *api.Request.__args__,
        api.Watch,
        api.TimeLeft,
    }
    for request in requests:
        if not isinstance(request, api.Watch | api.TimeLeft):
            assert store.apply(request).succeeded


def written(watcher):
    watcher.run.perform(Command("put", "S1", key="x", value="1"))
    while watcher.run.moment.requests[-1].expects_response:
        watcher.run.next()
    return watcher


def test_a_command_continues_a_v2_run_on_v3_and_txn_asks_for_its_parts():
    watcher = written(Watcher(None, size=1))

    async def scenario(user):
        await user.type("$", "put x", "enter")
        assert "a key and a value" in user.screen
        await user.type("escape")
        assert not watcher.run.sources.is_whole
        await user.type("$", "txn", "enter", 'mod("x") = "1"', "enter", "enter")
        assert "success requests" in user.screen
        await user.type("put x 2", "enter", "enter", "enter")
        assert 'if mod("x") = "1": false' in user.screen
        assert "x had last been modified at revision 2" in user.screen
        await user.type("/")
        assert "grant a lease" in user.screen

    use(TinyApplication(watcher.run, watcher, animates=False), scenario, SMALL)


def test_back_undoes_one_request_in_data():
    controller = TinyController(open_run(v3=True, size=1))
    controller.show(DATA)
    for value in "12":
        controller.perform(controller.run.command_action("", "S1", f"put x {value}"))
    assert "revision 3" in controller.view().beat.caption
    controller.back()
    assert "revision 2" in controller.view().beat.caption
    controller.next()
    assert "revision 3" in controller.view().beat.caption


def test_an_edit_of_v3_leads_to_v3(tmp_path):
    write_released(tmp_path)
    watcher = written(Watcher(tmp_path, size=1))
    assert not has_v3_edit(tmp_path)
    store = tmp_path / "v3/store.py"
    store.write_text(store.read_text().replace("self.revision = 1", "self.revision = 10"))
    assert has_v3_edit(tmp_path)
    watcher.catch_up()
    assert "v3" in watcher.poll()
    assert watcher.run.moment.states["S1"].keys_of(v3=True).versions == {"x": 11}


def test_a_saved_v3_run_has_version_5_and_is_checked(tmp_path):
    run = open_run(v3=True, size=1)
    run.perform(v3_command(api.Put("x", "1"), "S1"))
    path = tmp_path / "a.run"
    write_run(run, path)
    assert path.read_text().startswith("learnetcd tiny run 5\n")
    saved = read_run(path)
    reopened = open_run(**saved.settings)
    assert saved.play(reopened) == ""
    assert reopened.moment.requests[-1].message == api.Put("x", "1")
    path.write_text(path.read_text().replace(r"\"x\"", "7"))
    with pytest.raises(UserError, match="damaged"):
        read_run(path)


def test_restart_means_a_member_while_one_is_down():
    controller = TinyController(open_run(size=1))
    own_keys = [row.key for row in TINY_KEYS if row.key.label == "0"]
    assert RunMenu(controller, own_keys).find("restart")[0].key == own_keys[0]
    controller.run.perform(Command("crash", "S1"))
    assert RunMenu(controller, own_keys).find("restart")[0].text == "restart S1"


def test_why_gives_the_reason_for_a_read_before_how_etcd_differs():
    async def scenario(user):
        await user.type("?")
        reason, difference, *_ = " ".join(user.screen.split()).split("Differs:")
        assert "A read writes nothing" in reason
        assert "inside Raft" in difference

    run = open_run(v3=True)
    while not run.moment.has_caught_up:
        run.next()
    run.etcdctl(run.moment.leader, "get x")
    use(TinyApplication(run, animates=False), scenario, size=(100, 40))


@pytest.mark.parametrize(("name", "is_v3"), [("etcd.py", True), ("routes.py", False)])
def test_an_edit_of_a_file_beside_the_core_leads_to_whole_members(name, is_v3, tmp_path):
    write_released(tmp_path)
    watcher = written(Watcher(tmp_path, size=1))
    file = tmp_path / name
    file.write_text(f"{file.read_text('utf-8')}EDITED = True\n", "utf-8")
    assert has_v3_edit(tmp_path) == is_v3
    watcher.catch_up()
    assert f"You have edited {name}" in watcher.poll()
    assert (watcher.run.sources.is_whole, watcher.run.moment.uses_v3) == (True, is_v3)
    assert watcher.run.moment.states["S1"].keys_of(v3=is_v3).values == {"x": "1"}
