"""`learnetcd tui --scenario kubectl`, as a user sees it."""

import pytest

from learnetcd.tiny_judge.implementation import load
from learnetcd.tiny_stepper.frontends.kubectl.fate import describe_fate
from learnetcd.tiny_stepper.frontends.kubectl.outage.run import open_story
from learnetcd.tiny_stepper.frontends.kubectl.outage.story import NO_EFFECT
from learnetcd.tiny_stepper.frontends.kubectl.recording import BUNDLED, OUTAGE, read_recording
from learnetcd.tiny_stepper.frontends.kubectl.run import KubectlRun
from learnetcd.tiny_stepper.narration.beats.moment import Command
from learnetcd.util.edits import FOLDER, write_released
from learnetcd.views.controller.keys import KEYS_BY_NAME
from learnetcd_tui.app.kubectl_application import (
    AT_END,
    NEXT_STEP,
    NO_CODE,
    NO_RAFT,
    PASSES,
    KubectlApplication,
)
from learnetcd_tui.app.request_application import OPENING, open_request
from learnetcd_tui.painters.board import draw_board
from tests.tiny_stepper.kubectl.bugs import BUGS, copy_with
from tests.tui.terminal_user import use


def application(folder=FOLDER):
    run = KubectlRun(read_recording(), load(folder))
    run.seek(len(run.steps) if run.difference else 0)
    return KubectlApplication(run, folder=folder, path=BUNDLED, animates=False)


def words(user):
    return " ".join(user.screen.split())


def test_each_press_is_one_request_that_fits_a_small_screen():
    async def scenario(user):
        assert "which kubectl shows as the resourceVersion." in words(user)
        for beat in user.app.story.beats():
            assert beat.caption in words(user)
            assert "enlarge the terminal" not in user.screen
            assert user.app.story.step.command.purpose in user.screen
            assert (NEXT_STEP in user.screen) == user.app.story.view().at_end
            await user.type("right")
        assert AT_END in user.screen

    use(application(), scenario, size=(80, 24))


def test_a_caption_changes_together_with_its_command():
    async def scenario(user):
        await user.type("right")
        user.app.press("right")
        state = user.app.screen_state()
        assert state.elapsed_s is not None
        assert not state.is_in_flight

    run = KubectlRun(read_recording(), load(FOLDER))
    use(KubectlApplication(run, folder=FOLDER, path=BUNDLED), scenario, size=(80, 24))


def test_a_crash_needs_raft_and_why_does_not_squeeze_the_picture():
    async def scenario(user):
        await user.type("K")
        assert "Press Enter to go inside etcd, and then K." in user.screen
        await user.type("?")
        assert "its watch cache" not in user.screen
        assert "the name is free" in words(user).replace("│ │ ", "")

    use(application(), scenario, size=(80, 24))


def test_down_in_raft_a_crash_says_what_kubectl_gets(tmp_path):
    async def scenario(user):
        assert "searching" not in user.screen  # for a scenario, which would replace the request
        assert OPENING in words(user)
        assert "empty" not in user.screen
        await user.type("K", "right")
        assert "no response for kubectl" in words(user)
        await user.type("P", "enter")
        assert "put x=1" in user.screen
        assert "no response for kubectl" not in words(user)

    folder = copy_with(tmp_path, BUGS["no-limit"])
    run, build = open_request(str(folder), str(BUNDLED), application().story.step.number)
    use(build(run, animates=False), scenario, size=(80, 24))


def test_e_goes_through_the_calls_and_on_to_the_next_request():
    async def scenario(user):
        for function in "txn", "holds", "put", "poll", "txn":
            await user.type("e")
            assert f"{function} in v3/" in user.screen
        assert user.app.story.view().number == 1

    use(application(), scenario, size=(80, 24))


@pytest.mark.parametrize("name", ["repeats", "drops-old-keys"])
def test_a_wrong_response_leads_to_its_method_and_a_fix_ends_it(tmp_path, name):
    method = BUGS[name][0]
    folder = copy_with(tmp_path, BUGS[name])

    async def scenario(user):
        assert f"The bug is in {method}" in words(user)
        await user.type("e")
        assert f"def {method.partition('.')[2]}(" in user.screen
        assert "expected:" in user.screen
        write_released(tmp_path / "right")
        for file in (tmp_path / "right/v3").glob("*.py"):
            file.replace(folder / "v3" / file.name)
        user.app._poll()
        user.app._poll()
        await user.wait()
        assert PASSES in user.screen

    use(application(folder), scenario, size=(80, 24))


def test_no_key_breaks_it():
    async def scenario(user):
        for name, key in KEYS_BY_NAME.items():
            if key.action not in ("quit", "enter", "menu", "help"):
                user.app.press(name)
                user.app.screen_state()
        await user.wait()
        assert user.app.is_running

    use(application(), scenario, size=(170, 46))


def test_each_step_of_the_outage_fits_a_small_screen_with_its_output():
    run = open_story(read_recording(OUTAGE), load(FOLDER))

    async def scenario(user):
        for beat in run.beats():
            assert " ".join(f"{beat.caption} {beat.aside}".split()) in words(user)
            assert " ".join(run.subtitle.split()) in words(user)
            for row in beat.board.rows:
                assert all(note.text in user.screen for note in row.notes)
            await user.type("right")

    use(KubectlApplication(run, folder=FOLDER, path=OUTAGE, animates=False), scenario, (80, 24))


def test_the_outage_offers_no_key_that_has_nothing_to_show():
    run = open_story(read_recording(OUTAGE), load(FOLDER))
    run.seek(23)

    async def scenario(user):
        assert "e code" not in user.screen
        for key, notice in ("e", NO_CODE), ("enter", NO_RAFT):
            await user.type(key)
            assert notice in user.screen
        await user.type("right", "e")
        assert "store =\n" not in "\n".join(map(str.rstrip, user.screen.splitlines()))
        await user.type("escape", "end")
        assert "Home start again" in user.screen

    use(KubectlApplication(run, folder=FOLDER, path=OUTAGE, animates=False), scenario, (80, 24))


@pytest.mark.parametrize(
    ("number", "fate"), [(2, "Yet its write"), (6, "Yet its write"), (14, NO_EFFECT)]
)
def test_a_failed_write_has_the_same_fate_on_simulated_members(number, fate):
    scene = open_story(read_recording(OUTAGE), load(FOLDER)).scenes[number]
    run, build = open_request(str(FOLDER), str(OUTAGE), scene.step.number)
    for _ in range(16):
        run.next()
    text = describe_fate(build.keywords["step"], run.moments)
    assert f"no response for kubectl. {fate}" in text


def test_a_later_leader_does_not_revive_a_write_that_reached_none():
    scene = open_story(read_recording(OUTAGE), load(FOLDER)).scenes[14]
    run, build = open_request(str(FOLDER), str(OUTAGE), scene.step.number)
    for _ in range(16):
        run.next()
    run.perform(Command("restart", "S1"))
    while not run.moment.leader:
        run.next()
    assert describe_fate(build.keywords["step"], run.moments).endswith(NO_EFFECT)


def test_down_in_raft_a_write_without_a_quorum_waits_for_a_leader():
    scenes = open_story(read_recording(OUTAGE), load(FOLDER)).scenes
    scene = next(scene for scene in scenes if "ConfigMap b waits" in scene.news.text)

    async def scenario(user):
        assert user.screen.count("✕ crashed  term") == 2
        assert "for a leader" in user.screen

    run, build = open_request(str(FOLDER), str(OUTAGE), scene.step.number)
    use(build(run, animates=False), scenario, size=(80, 24))


def test_a_tall_screen_keeps_the_picture_above_the_code():
    async def scenario(user):
        await user.type("e")
        assert user.screen.index("2 Pods") < user.screen.index("def txn(")

    use(application(), scenario, size=(120, 36))


@pytest.mark.parametrize("width", [78, 98, 118])
def test_no_tile_is_cut(width):
    for beat in KubectlRun(read_recording(), load(FOLDER)).beats():
        picture = "\n".join(line.text for line in draw_board(beat.board, width, 18))
        assert [tile.text for tile in beat.board.tiles if tile.text not in picture] == []


def test_down_in_raft_a_label_keeps_whole_words_and_q_is_not_called_quit():
    scenes = open_story(read_recording(OUTAGE), load(FOLDER)).scenes
    scene = next(scene for scene in scenes if "does not find ConfigMap a" in scene.news.text)

    async def scenario(user):
        assert "Config…" not in user.screen
        await user.type("e")
        assert "q quit" not in user.screen

    run, build = open_request(str(FOLDER), str(OUTAGE), scene.step.number)
    use(build(run, animates=False), scenario, size=(120, 36))
