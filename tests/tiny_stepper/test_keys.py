"""etcdctl's v2 commands, stepped on the layers."""

import pytest

from learnetcd import RequestRejectedError, TinyCluster, events
from learnetcd.errors import UserError
from learnetcd.tiny_stepper.frontends.scenarios.catalog import TREE_STORIES
from learnetcd.tiny_stepper.frontends.scenarios.search import Search
from learnetcd.tiny_stepper.frontends.scenarios.trial import try_scenario
from learnetcd.tiny_stepper.runs.edits.watcher import Watcher
from learnetcd.tiny_stepper.runs.prompt.commands import parse_input
from learnetcd.tiny_stepper.runs.run import open_run
from learnetcd.tiny_stepper.runs.saved_run import read_run, write_run
from learnetcd.tiny_stepper.simulator.loading.sources import FOLDER
from learnetcd_tui.app.etcdctl_prompt import send_input
from learnetcd_tui.players.tiny_controller import TinyController
from tests.tiny_stepper.copies import copy_with
from tests.tiny_stepper.typed import request_of


def typed(text, run=None):
    controller = TinyController(run or open_run(size=1, layers=True))
    send_input(controller, "S1", parse_input(text, prefers_v2=True), controller.perform)
    return controller


@pytest.mark.parametrize(
    ("text", "prefers_v2", "is_v2"),
    [
        ("get tea", True, True),
        ("get tea", False, False),
        ("get tea --prefix", True, False),
        ("get tea toast", True, False),
        ("watch tea; put tea 1", True, False),
        ("ETCDCTL_API=3 etcdctl get tea", True, False),
        ("watch --recursive /", False, True),
        ("[ann@pot ~]# etcdctl -o extended get /tea\nKey: /tea", False, True),
        ("etcdctl --endpoints=$HOSTS ls", False, True),
        ("etcdctl --endpoints http://pot:2379 member list", True, True),
        ("member list -w table", True, False),
        ("member add m4 http://m4:2380", False, True),
    ],
)
def test_a_run_keeps_its_api_unless_a_command_needs_the_other(text, prefers_v2, is_v2):
    assert {line.api for line in parse_input(text, prefers_v2=prefers_v2).lines} == {
        2 if is_v2 else 3
    }


@pytest.mark.parametrize(
    ("text", "part"),
    [
        ("exec-watch /tea -- ls", "`ls` cannot run here"),
        ("backup --data-dir d", "--backup-dir"),
        ("get --consistent /tea", "--quorum"),
        ("set /tea green hot", "'hot'"),
        ("set /tea", "a value"),
        ("mkdir", "key required"),
        ("sett /tea 1", "Did you mean"),
        ("set /tea 1 --ttl soon", "soon"),
        ("-o yaml ls", "yaml"),
        ("ls ../..", "`..`"),
    ],
)
def test_what_cannot_run_is_named(text, part):
    with pytest.raises(UserError) as error:
        parse_input(text, prefers_v2=True)
    assert part in str(error.value)


def test_a_switch_does_not_hide_the_flags_after_the_key():
    (request,) = map(request_of, parse_input("--no-sync mk --in-order /pot -1 --ttl 5").lines)
    assert (request.key, request.value, request.options) == ("pot", "-1", {"ttl": "5"})


def test_a_key_counts_down_in_its_tree_and_expires_in_a_few_presses():
    controller = typed("mkdir /shelf; set /pot/tea green --ttl 3")
    assert controller.view().beat.aside == "green"
    tree = ["pot/", "  tea = green  (3.0 s left)", "shelf/"]
    assert controller.run.details("store", 1) == tree
    assert set(controller.frame.stores.rows[0].cells) == {"pot/tea=green (3 s)", "shelf/"}
    controller.next()
    assert controller.view().beat.code.function == "propose_syncs"
    controller.next()
    assert controller.run.details("store", 1) == ["pot/", "shelf/"]
    for _ in range(2):
        controller.back()
    assert controller.run.details("store", 1) == tree


def test_a_watch_prints_each_event_also_in_a_saved_run(tmp_path):
    run = typed("watch -r --forever /; mkdir /pot; mk --in-order /pot 1; set /tea 2").run
    write_run(run, tmp_path / "tea.run")
    saved = read_run(tmp_path / "tea.run")
    assert saved.version == "5"  # which earlier releases refuse
    again = open_run(**saved.settings)
    assert not saved.play(again)
    lines = ["[create] /pot/00000000000000000002", "1", "[set] /tea", "2"]
    assert again.moment.jobs[0].output.splitlines() == lines


def test_a_note_does_not_hide_the_output():
    controller = typed("watch /tea")
    text = "etcdctl --endpoints=$HOSTS set /tea green; ls"
    report = send_input(controller, "S1", parse_input(text), controller.perform)
    assert str(report).splitlines()[:-1] == ["watch /tea: green", "green", "/tea"]


@pytest.mark.parametrize(
    ("line", "code", "rule"),
    [
        ("get /cup", 100, "a key that exists"),
        ("rm /cup", 100, "a key that exists"),
        ("set /pot/tea 2 --swap-with-value 3", 101, "condition"),
        ("set /pot 1", 102, "is a directory"),
        ("setdir /pot", 102, "`updatedir`"),
        ("set /pot/tea/leaf 1", 104, "below it"),
        ("mk /pot/tea 2", 105, "only create"),
        ("rmdir /", 107, "root"),
        ("rmdir /pot", 108, "empty directory"),
    ],
)
def test_an_error_is_explained_by_the_rule_that_failed(line, code, rule):
    beat = typed(f"set /pot/tea 1; {line}").view().beat
    assert beat.aside.startswith(f"Error:  {code}")
    assert rule in beat.why


def test_an_ended_watch_prints_no_more_also_in_a_saved_run(tmp_path):
    controller = typed("watch --forever /tea; set /tea 1")
    (ending,) = controller.run.endings()
    controller.perform(ending)
    write_run(typed("set /tea 2", controller.run).run, tmp_path / "tea.run")
    saved = read_run(tmp_path / "tea.run")
    again = open_run(**saved.settings)
    assert not saved.play(again)
    assert [response.text for response in again.moment.responses[::2]] == ["canceled", "200 OK"]


def test_a_leaders_removal_names_the_catch_up_and_the_successor():
    run = open_run(layers=True)
    while not (run.moment.leader and run.moment.is_quiet):
        run.next()
    controller = TinyController(run)
    assert run.moment.leader == "S1"
    report = send_input(controller, "S1", parse_input("member remove S1"), controller.perform)
    assert f"{run.moment.leader} has become the leader" in report.note
    assert [tile.text for tile in controller.frame.members[1].log][1] == "catch-up"
    for _ in range(3):
        controller.next()
    assert run.moment.states["S1"].has_left
    captions = "\n".join(beat.caption for beat in run.beats())
    assert "S1 appends a catch-up read" in captions
    assert "commits the catch-up read" in captions
    assert "tells S1 that S1 has been removed" in captions


def test_a_key_that_goes_with_its_directory_is_an_event_and_no_stale_read():
    cluster = TinyCluster(size=1, layers=True)
    for line in "mkdir /a --ttl 1", "mkdir /b --ttl 1", "set /a/x 1", "set /c/x 1", "rm -r /c":
        cluster.etcdctl(line)
    cluster.run(seconds=2)
    assert cluster.get("a/x") is cluster.get("c/x") is None
    with pytest.raises(RequestRejectedError, match="100: Key not found"):
        cluster.etcdctl("get /b")
    deleted = [event.key for event in cluster.trace(events.KeyChanged) if event.value is None]
    assert deleted == ["c/x", "a/x"]
    assert not cluster.violations


@pytest.mark.parametrize("scenario", TREE_STORIES, ids=lambda scenario: scenario.name)
def test_the_original_passes(scenario):
    assert try_scenario(scenario, FOLDER).outcome == "passed"


def test_deleting_a_line_opens_the_run_that_needed_it(tmp_path):
    folder = copy_with(tmp_path, "v2/tree.py", {"self.remove_contents(key)": "pass"})
    search = Search(Watcher(folder))
    while not search.poll():
        pass
    assert search.found.failure
    assert "all that it holds" in search.found.purpose


def test_the_log_marks_a_write_that_the_store_has_refused():
    run = open_run(size=1, layers=True)
    for line in "mk /a 1", "mk /a 2", "mk --in-order /jobs wash", "rmdir /", "get /b":
        typed(line, run)
        while not run.moment.is_quiet:
            run.next()
    frame = run.moment.beat.after
    texts = [tile.text for tile in frame.members[0].log]
    assert [text for text in texts if "failed" in text] == ["failed a=2", "failed -/"]
    assert "jobs/…2=wash" in frame.stores.rows[0].cells
    assert frame.clients[-1].status == "not found"


def test_the_prompt_takes_a_put_as_the_captions_write_it():
    result = parse_input("put x=1")
    assert result.lines == parse_input("put x 1").lines
    assert "put x 1" in result.notes[0]
