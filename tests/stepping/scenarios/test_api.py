"""The setup line `api` chooses the store of the plain commands."""

from dataclasses import replace

import pytest

from learnetcd.errors import UserError
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.language.library import load_scene, scene_names, scene_text
from learnetcd.stepping.simulator.language.scene_file import parse
from learnetcd.stepping.simulator.language.scene_runner import play
from learnetcd.stepping.simulator.recording import Recording
from learnetcd.stepping.simulator.setup import Setup
from learnetcd.stepping.simulator.share import make_share_code, read_code
from learnetcd.stepping.simulator.timeline import Timeline
from learnetcd.stepping.stage import Stage
from learnetcd_lessons.terminal.pages import played


def run(commands, *expected, api="v3"):
    lines = ["claim: It is so.", f"setup: api {api}", "start: elect S1", *commands.split("; ")]
    return play(parse("mine", "\n".join([*lines, "settle", *expected])))


@pytest.mark.parametrize(
    ("plain", "explicit"),
    [
        ("put S1 x=1", "v3 put S1 x=1"),
        ("put S1 /x=1 lease:7", "v3 put S1 /x=1 lease:7"),
        ("get S1 x", "v3 get S1 x serializable"),
        ("get S1 x local", "v3 get S1 x serializable"),
        ("get S1 x index", "v3 get S1 x"),
        ("get S1 x quorum", "v3 get S1 x"),
        ("get S1 x linearizable", "v3 get S1 x"),
        ("get S1 x prefix", "v3 get S1 x prefix serializable"),
        ("delete S1 x", "v3 delete S1 x"),
        ("watch S1 x stream", "v3 watch S1 x"),
        ("watch S1 x revision:2", "v3 watch S1 x revision:2"),
    ],
)
def test_a_plain_command_is_a_v3_request(plain, explicit):
    result = run(plain)
    assert result.ok
    assert result.decisions == run(explicit).decisions


@pytest.mark.parametrize("api", ["v2", "v3"])
def test_results_read_the_same_in_both_apis(api):
    result = run(
        "put S1 x=two words; put S1 y; delete S1 y; settle; get S3 x; crash S2; put S2 z=1",
        "> S1 L t1 v1 c3 [x=two words@1 y@1 -y@1]",
        "= c1 done",
        "= c4 done x=two words",
        "= c5 rejected",
        "? S3 applied x=two words and request put x=* done",
        api=api,
    )
    assert result.mismatches == []


def test_a_prefix_chooses_the_other_store():
    condition = "? S1 applied x=3 and S1 applied v2 x=2 and S1 revision 2 and not revision 3"
    assert run("v2 put S1 x=2 ttl:5; put S1 x=3", condition).mismatches == []


@pytest.mark.parametrize(
    ("api", "command", "advice"),
    [
        ("v3", "put S1 x=1 ttl:5", "v3 lease S1 grant"),
        ("v3", "put S1 x=1 prev_value:0", "v3 txn S1 if value(x)"),
        ("v3", "watch S1 x since:2", "revision:"),
        ("v3", "post S1 jobs=mow", "'v2 post S1 jobs=mow'"),
        ("v2", "put S1 x=1 lease:7", "'v3 put S1 x=1 lease:7'"),
        ("v2", "get S1 x prefix", "'v3 get S1 x prefix'"),
    ],
)
def test_an_option_of_the_other_api_is_rejected_with_advice(api, command, advice):
    [mismatch] = run(command, api=api).mismatches
    assert advice in str(mismatch)


def test_an_unknown_api_is_rejected():
    with pytest.raises(UserError, match="v4"):
        Setup.parse(["api v4"])


def test_recordings_and_share_codes_keep_the_api():
    setup = Setup(api="v3")
    assert Recording.parse(Recording.from_timeline(Timeline(setup)).text()).setup.api == "v3"
    assert read_code(make_share_code(setup, [])).setup == setup
    assert not any(line.startswith("api") for line in Setup().lines())


@pytest.mark.parametrize("name", scene_names())
def test_a_library_scene_uses_v3_or_says_that_it_shows_v2(name):
    scene = load_scene(name)
    assert f"api {scene.setup.api}" in scene_text(name)
    assert ("v2" in (scene.stage_title or scene.title)) == (scene.setup.api == "v2")


def test_an_old_recording_of_a_library_scene_keeps_its_captions():
    scene = load_scene("cut-leader")
    old = replace(scene, setup=replace(scene.setup, api="v2"))
    timeline = Timeline(old.setup)
    for decision in play(old).decisions:
        timeline.decide(decision)
    stage = Stage(Session.of(Recording.from_timeline(timeline, scene.name)))
    captions = {caption.text for caption in played(scene).history.storyboard.captions}
    assert captions - {""} <= {beat.caption for beat in stage.beats()}


def test_a_stale_serializable_read_fails_the_linearizability_check():
    session = Stage.open("stale-read", api="scene").session
    [history] = session.histories(session.history.timeline.length)
    assert history.key == "x"
    assert history.verdict.stuck is not None


def test_a_program_opens_a_stage_on_v2_unless_it_asks_for_the_scenes_api():
    session = Stage.open("cut-leader").session
    session.act("elect S1")
    session.act("put S1 x=1 ttl:5")
    assert session.history.timeline.setup.api == "v2"
    assert Stage.open("cut-leader", api="scene").session.history.timeline.setup.api == "v3"


def test_a_program_opens_a_library_scene_on_v2_unless_it_asks_for_the_scenes_api():
    session = Session.open("cut-leader")
    session.act("put S1 x=2 prev_value:1")
    assert session.run_until("S1 applied v2 x=2").came_true
    assert Session.open("cut-leader", api="scene").evaluate("S1 applied v3 x=1") == "True"


@pytest.mark.parametrize(("api", "text"), [("v2", "v3 put x=1"), ("v3", "x=1")])
def test_a_view_marks_a_v3_entry_only_in_a_v2_cluster(api, text):
    session = Session.open(members=1, api=api)
    session.act("elect S1")
    session.act("v3 put S1 x=1")
    [member] = session.view().members
    assert member.entries(member.last_index, member.last_index)[0].text == text
