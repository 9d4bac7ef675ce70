"""A film of the screen: an asciicast that shows the run, and a key that writes it."""

import json
import os
import re
from dataclasses import replace
from pathlib import Path

import pytest

from learnetcd.errors import UserError
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.recording import Recording
from learnetcd.view_model.target import Target
from learnetcd.views.controller.acts import file_export
from learnetcd.views.controller.controller import Controller
from learnetcd.views.controller.lists import LISTS
from learnetcd_tui.app.application import Application
from learnetcd_tui.canvas import tabular
from learnetcd_tui.narrate import narrate
from learnetcd_tui.screencast import MAX_STEPS, SIZE, record_screencast
from tests.tui.screen_helpers import new_app
from tests.tui.terminal_user import use


def played_session() -> Session:
    session = Session.open("first-leader", api="scene")
    for command in session.script():
        session.act(command)
    return session


def final_screen(cast: str) -> list[str]:
    """What stands on the terminal at the end, row by row."""
    rows = [""] * SIZE[1]
    for line in cast.splitlines()[1:]:
        _, kind, output = json.loads(line)
        assert kind == "o"
        for y, row in re.findall(r"\x1b\[(\d+);1H(.*?)(?=\x1b\[\d+;1H|$)", output, re.DOTALL):
            rows[int(y) - 1] = re.sub(r"\x1b\[[\d;]*m", "", row)
    return rows


def test_a_cast_is_a_valid_asciicast():
    """asciicast v2: a header, then [seconds, "o", text], in the order of time."""
    header, *events = map(json.loads, record_screencast(played_session(), 1, 25).splitlines())
    assert header == {"version": 2, "width": 120, "height": 40, "title": "learnetcd: first-leader"}
    times = [at for at, _, _ in events]
    assert times[0] == 0
    assert times == sorted(times)
    assert {kind for _, kind, _ in events} == {"o"}
    assert len(events) > 5


def test_a_cast_ends_at_the_requested_step_and_matches_the_screen():
    rows = final_screen(record_screencast(played_session(), 1, 19))
    assert {len(row) for row in rows} == {SIZE[0]}
    screen = "\n".join(rows)
    session = played_session()
    session.seek(19)
    assert f" {session.history.timeline.world.now / 1000:.2f} s" in rows[0]
    roles, terms = screen.splitlines()[2:4]
    assert terms[roles.index("★ leader") :].split()[:2] == ["term", "2"]
    assert "Election timers" in screen


def test_a_cast_is_deterministic():
    assert record_screencast(played_session(), 1, 25) == record_screencast(played_session(), 1, 25)


def test_an_overlong_cast_is_rejected():
    with pytest.raises(UserError, match="is too long"):
        record_screencast(played_session(), 1, MAX_STEPS + 1)


DRAWABLE = [
    row.name
    for row in LISTS["exports"].rows(Controller(played_session()))
    if not row.name.startswith(("operations", "path"))  # no client asks in this scene
]


@pytest.mark.parametrize("name", DRAWABLE)
def test_each_export_writes_a_file_and_reports_its_name(
    name: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
):
    monkeypatch.chdir(tmp_path)
    controller = Controller(played_session())
    before = controller.session.digest()
    controller.do("export", name)
    assert controller.notice.split(". ")[0] == f"Wrote first-leader-25-{name}"
    assert (tmp_path / f"first-leader-25-{name}").stat().st_size > 60
    assert controller.session.digest() == before


def test_the_tui_offers_a_cast_export(tmp_path: Path, monkeypatch: pytest.MonkeyPatch):
    monkeypatch.chdir(tmp_path)
    controller = Controller(played_session())
    assert "run.cast" not in [row.name for row in LISTS["exports"].rows(controller)]
    Application(controller, light=False)
    assert "run.cast" in [row.name for row in LISTS["exports"].rows(controller)]
    controller.do("export", "run.cast")
    assert controller.notice == "Wrote first-leader-25-run.cast. `asciinema play` plays it."
    cast = (tmp_path / "first-leader-25-run.cast").read_text(encoding="utf-8")
    assert f" {controller.stage.view().beat.after.now_ms / 1000:.2f} s" in final_screen(cast)[0]


def test_the_first_export_is_a_page_with_the_captions_on_the_screen(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    controller = Controller(played_session())
    Application(controller, light=False)
    controller.do("export", LISTS["exports"].rows(controller)[0].name)
    page = (tmp_path / "first-leader-25-run.html").read_text(encoding="utf-8")
    assert controller.stage.view().beat.caption in page


def test_a_preview_wraps_a_diagram_beside_its_lanes():
    text = file_export.render_export(Controller(played_session()), "space-time.txt", 25)
    lanes = text.splitlines()[1].index("S3") + 2
    rows = [line.text for line in tabular(text, 70)]
    assert max(map(len, rows)) <= 70 < max(map(len, text.splitlines()))
    assert "".join(row[:lanes] for row in rows).split() == (
        "".join(row[:lanes] for row in text.splitlines()).split()
    )


def test_the_cast_of_a_long_run_covers_only_its_end(monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setattr("learnetcd_tui.app.application.SCREENCAST_STEPS", 10)
    app = Application(Controller(played_session()), light=False)
    cast = app.make_screencast(app.controller.session, 25)
    assert cast == record_screencast(Session.load(played_session().share_code()), 16, 25)


def test_an_exported_share_code_opens_as_the_same_run(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
):
    monkeypatch.chdir(tmp_path)
    controller = Controller(played_session())
    controller.do("export", "share.code")
    code = (tmp_path / "first-leader-25-share.code").read_text(encoding="utf-8")
    assert Session.load(code.strip()).state_lines() == controller.session.state_lines()


def test_an_export_never_overwrites_an_existing_file(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "first-leader-25-now.txt").write_text("mine")
    controller = Controller(played_session())
    controller.do("export", "now.txt")
    assert controller.notice == "Wrote 2-first-leader-25-now.txt"
    assert (tmp_path / "first-leader-25-now.txt").read_text() == "mine"


def test_export_file_names_are_sanitized(tmp_path: Path, monkeypatch: pytest.MonkeyPatch):
    monkeypatch.chdir(tmp_path)
    session = played_session()
    session.save("it.recording")
    recording = replace(Recording.read(Path("it.recording")), title="seed 5: a/b, ../c")
    controller = Controller(Session.of(recording))
    controller.do("export", "now.txt")
    assert controller.notice == "Wrote seed-5-a-b-..-c-25-now.txt"


def test_before_the_first_step_there_is_nothing_to_draw():
    controller = Controller(Session.open())
    controller.do("export", "now.svg")
    assert controller.notice.startswith("There is nothing to draw")
    controller.do("export", "nov.svg")
    assert controller.notice.startswith("There is no export 'nov.svg'. Did you mean 'now.svg'?")


def test_exports_can_be_listed_and_written_in_narration_mode(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
):
    monkeypatch.chdir(tmp_path)
    output: list[str] = []
    narrate(Controller(played_session()), ["x", "x now.txt"], output.append)
    assert "now.svg: the members, messages and logs at this step" in "\n".join(output)
    assert output[-1].startswith("Wrote ") or "Wrote first-leader-25-now.txt" in output


def test_the_causes_export_uses_the_selected_sentence(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
):
    monkeypatch.chdir(tmp_path)
    controller = Controller(played_session())
    sentence = next(
        event for event in controller.session.narration(1, 25) if "S3 votes for S2" in event.text
    )
    controller.select(Target("event", index=sentence.step, event=sentence.event_id))
    controller.do("export", "causes.txt")
    (path,) = tmp_path.iterdir()
    assert path.read_text(encoding="utf-8").startswith(f"What led to step {sentence.step}\n")


def test_a_text_export_is_previewed_whole_before_it_is_written(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
):
    async def scenario(user):
        await user.type("x", "causes.txt", "enter", "end")
        words = " ".join(user.screen.replace("│", " ").split())
        assert "S1 becomes the leader of term 2 with votes from S1 and S3." in words
        assert os.listdir() == []
        await user.type("enter")
        assert "Wrote first-leader-25-causes.txt" in user.screen
        await user.type("x", "operations.txt", "enter")
        assert "There are no client operations to check." in user.screen

    monkeypatch.chdir(tmp_path)
    use(new_app(played_session()), scenario)
