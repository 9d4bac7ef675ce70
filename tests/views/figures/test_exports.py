"""Exports: every form and picture, the same bytes each time, and one sentence for what can't be."""

import json
import re
from pathlib import Path

import pytest

from learnetcd.cli import main
from learnetcd.errors import UserError
from learnetcd.stepping.session.session import Session
from learnetcd.views.figures import exports
from learnetcd.views.figures.canvas.figure import Figure
from learnetcd.views.figures.exported.shiviz import PARSER, shiviz, vector_clocks
from learnetcd.views.figures.exports import FORMATS, PICTURES, ExportRequest, export
from tests.views.figures.drawings import parse_svg, play_scene

pytestmark = pytest.mark.outside


@pytest.fixture(scope="module")
def recording(tmp_path_factory: pytest.TempPathFactory) -> str:
    path = tmp_path_factory.mktemp("runs") / "run.recording"
    play_scene("first-leader").save(path)
    return str(path)


def export_output(capsys: pytest.CaptureFixture[str], *args: str) -> str:
    assert main(["export", *args]) == 0
    return capsys.readouterr().out


# --- pictures -------------------------------------------------------------------------------------


GRAPHS = ("causes", "roles")
"""These need Graphviz, so their test cannot be a quick one."""


def check_svg_and_text(capsys: pytest.CaptureFixture[str], recording: str, picture: str):
    args = (recording, "--picture", picture, "--to", "12")
    parse_svg(export_output(capsys, *args, "--format", "svg"))
    assert len(export_output(capsys, *args, "--format", "text").splitlines()) >= 4


@pytest.mark.parametrize("picture", sorted(PICTURES.keys() - {"operations", "path", *GRAPHS}))
def test_a_picture_comes_as_svg_and_as_text(picture, recording, capsys):
    check_svg_and_text(capsys, recording, picture)


@pytest.mark.parametrize("picture", GRAPHS)
def test_a_graph_comes_as_svg_and_as_text(picture, recording, capsys):
    check_svg_and_text(capsys, recording, picture)


def test_the_same_run_gives_the_same_bytes(recording: str, capsys: pytest.CaptureFixture[str]):
    for form in (*FORMATS, "cast"):
        args = (recording, "--format", form)
        assert export_output(capsys, *args) == export_output(capsys, *args)


def test_a_share_code_exports_the_same_as_a_file(
    recording: str, capsys: pytest.CaptureFixture[str]
):
    code = Session.load(recording).share_code()
    by_code, by_file = (
        export_output(capsys, source, "--format", "text", "--to", "9")
        for source in (code, recording)
    )
    assert by_code.splitlines()[1:] == by_file.splitlines()[1:], "but for the title"


def test_current_state_picture_shows_the_last_step(
    recording: str, capsys: pytest.CaptureFixture[str]
):
    text = export_output(capsys, recording, "--picture", "now", "--format", "text", "--to", "4")
    assert "step 4" in text
    assert "S2 ◈ candidate, term 1" in text


@pytest.mark.parametrize(
    ("of", "step"),
    [
        ("becomes the leader of term 1", 5),
        ("BECOMES THE LEADER", 19),
        ("3", 3),
        ("", 22),
    ],
)
def test_causes_are_selected_by_step_by_text_or_by_the_last_landmark(
    of: str, step: int, recording: str, capsys: pytest.CaptureFixture[str]
):
    text = export_output(capsys, recording, "--picture", "causes", "--format", "text", "--of", of)
    assert text.startswith(f"What led to step {step}\n")


def test_export_writes_the_output_file_but_never_overwrites_it(
    recording: str, tmp_path: Path, capsys: pytest.CaptureFixture[str]
):
    path = tmp_path / "election.svg"
    output = export_output(capsys, recording, "--to", "9", "-o", str(path))
    assert output == f"wrote {path} (svg)\n"
    parse_svg(path.read_text(encoding="utf-8"))
    assert main(["export", recording, "-o", str(path)]) == 2, "not over what is there"
    assert "already exists" in capsys.readouterr().err


@pytest.mark.parametrize(
    ("args", "sentence"),
    [
        (["--format", "swg"], "There is no format 'swg'. Did you mean 'svg'?"),
        (["--picture", "nov"], "There is no picture 'nov'. Did you mean 'now'?"),
        (["--axis", "rael"], "There is no axis 'rael'. Did you mean 'real'?"),
        (["--from", "3", "--to", "99"], "Steps 3 to 99 are out of range"),
        (["--from", "0"], "Steps 0 to"),
        (["--format", "cast", "--to", "99"], "Steps 1 to 99"),
        (["--format", "dot", "--picture", "now"], "The picture now has no dot format."),
        (["--format", "shiviz", "--picture", "now"], "shiviz exports a log of all events"),
        (["--format", "cast", "--picture", "now"], "--picture does not apply to a cast"),
        (
            ["--picture", "causes", "--of", "xyz"],
            "No event in these steps matches 'xyz'",
        ),
    ],
)
def test_invalid_options_are_rejected_in_one_line(
    args: list[str], sentence: str, recording: str, capsys: pytest.CaptureFixture[str]
):
    assert main(["export", recording, *args]) == 2
    output = capsys.readouterr()
    assert output.out == ""
    assert output.err.startswith(f"learnetcd: {sentence}")
    assert output.err.count("\n") == 1


def test_without_graphviz_svg_export_explains_how_to_install_it(monkeypatch: pytest.MonkeyPatch):
    no_svg = Figure(svg="", text="words", dot="digraph {}")
    monkeypatch.setattr(exports, "draw_cause_graph", lambda causes: no_svg)
    session = play_scene("first-leader")
    with pytest.raises(UserError, match=r"Install it, or run `.*\[widgets\]'`"):
        export(session, ExportRequest("svg", "causes"))
    assert export(session, ExportRequest("text", "causes")) == "words\n"
    assert export(session, ExportRequest("dot")) == "digraph {}"


def test_run_without_steps_exports_only_the_current_state_picture(tmp_path: Path):
    session = Session.open()
    for request in (ExportRequest("svg"), ExportRequest("shiviz"), ExportRequest("text", "causes")):
        with pytest.raises(UserError, match="nothing to draw"):
            export(session, request)
    parse_svg(export(session, ExportRequest("svg", "now")))


# --- ShiViz ---------------------------------------------------------------------------------------


def parse_shiviz(log: str) -> list[tuple[str, dict[str, int], str]]:
    """Host, clock and event, read as ShiViz does: by the expression in the first line."""
    expression = log.splitlines()[0].replace("(?<", "(?P<").replace("{.*}", r"\{.*\}")
    return [
        (found["host"], json.loads(found["clock"]), found["event"])
        for found in re.finditer(expression, log)
    ]


@pytest.mark.parametrize("scene", ["first-leader", "one-way-cut", "duplicate-vote"])
def test_shiviz_reads_every_step_with_a_clock_that_it_accepts(scene: str):
    """Each host counts its own events one by one, and knows of no event that is not there."""
    session = play_scene(scene)
    span = session.span(1, session.view().length)
    events = parse_shiviz(shiviz(span))
    assert len(events) == len(span.steps)
    counted: dict[str, int] = {}
    for host, clock, _ in events:
        counted[host] = counted.get(host, 0) + 1
        assert clock[host] == counted[host]
        assert all(count <= counted.get(other, 0) for other, count in clock.items())


def test_a_message_carries_the_clock_of_its_sender():
    span = play_scene("first-leader").span(1, 25)
    after = {step.step: clock for step, _, clock in vector_clocks(span)}
    delivered = [message for message in span.messages if message.fate == "delivered"]
    assert len(delivered) > 5
    for message in delivered:
        sent, arrived = after[message.sent_step], after[message.ended_step]
        assert all(arrived[host] >= count for host, count in sent.items())
        assert arrived != sent


def test_a_vector_clock_counts_only_causally_earlier_events():
    events = parse_shiviz(shiviz(play_scene("first-leader").span(1, 6)))
    assert [(host, clock) for host, clock, _ in events] == [
        ("S2", {"S2": 1}),
        ("S2", {"S2": 2}),
        ("S1", {"S1": 1, "S2": 1}),
        ("S1", {"S1": 2, "S2": 1}),
        ("S2", {"S1": 2, "S2": 3}),
        ("S3", {"S2": 1, "S3": 1}),
    ]


def test_the_first_line_is_the_shiviz_parser_expression():
    assert shiviz(play_scene("first-leader").span(1, 1)).splitlines()[:2] == [PARSER, ""]


@pytest.mark.parametrize("suffix", ["png", "pdf"])
def test_a_file_name_of_another_format_causes_a_warning(recording, tmp_path, capsys, suffix):
    path = tmp_path / f"slide.{suffix}"
    assert main(["export", recording, "--picture", "now", "-o", str(path)]) == 0
    assert f"rsvg-convert -f {suffix}" in capsys.readouterr().err
    shown = parse_svg(path.read_text("utf-8")).iterfind(".//{*}text")
    assert not any("safe" in text.text for text in shown)


@pytest.mark.parametrize("lecture", ["election", "3", "mine.txt"])
def test_a_lecture_is_referred_to_slides(lecture, tmp_path, capsys, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("mine.txt").write_text("title: Mine\ncard: Hello\n")
    assert main(["export", lecture]) == 2
    assert f"learnetcd class {lecture} --slides" in capsys.readouterr().err
