"""A recording from somebody else: what it holds is shown, and nothing in it is obeyed."""

import json
import re
from pathlib import Path

import pytest

from learnetcd import cli
from learnetcd.etcd.member.request import KeyRequest, Method
from learnetcd.stepping.simulator.decisions import Submit
from learnetcd.stepping.simulator.language.scene_commands import parse
from learnetcd.stepping.simulator.recording import Recording
from learnetcd.stepping.simulator.setup import Setup
from learnetcd.stepping.simulator.timeline import Timeline

ESCAPE_SEQUENCES = "\x1b[2J\x1b]0;mine\x07\n\x9b1m\u202e"
"""Wipes the screen, sets the title of the window, begins a line, and turns the rest around."""
ESCAPED = r"\x1b[2J\x1b]0;mine\x07\n\x9b1m\u202e"
CAST_ESCAPES = re.compile(r"\x1b\[[\d;?]*[HJhlm]")
"""Of a film: where a row stands, and its colours."""


@pytest.fixture(scope="module")
def recording(tmp_path_factory: pytest.TempPathFactory) -> Path:
    timeline = Timeline(Setup())
    for decision in parse("elect S1").plan(timeline.world):
        timeline.decide(decision)
    for number, request in enumerate(
        (
            KeyRequest(Method.PUT, f"/k{ESCAPE_SEQUENCES}", f"v{ESCAPE_SEQUENCES}"),
            KeyRequest(Method.GET, f"/k{ESCAPE_SEQUENCES}"),
            KeyRequest(
                Method.PUT, f"/k{ESCAPE_SEQUENCES}", "w", prev_value=f"other{ESCAPE_SEQUENCES}"
            ),
        ),
        start=1,
    ):
        timeline.decide(Submit(1, number, request))
        for decision in parse("run 50 ms").plan(timeline.world):
            timeline.decide(decision)
    text = Recording.from_timeline(timeline, f"A gift{ESCAPE_SEQUENCES}".replace("\n", "")).text()
    path = tmp_path_factory.mktemp("foreign") / "gift.recording"
    path.write_text(text, encoding="utf-8")
    return path


@pytest.mark.parametrize(
    "args",
    [
        ("replay",),
        ("replay", "--narrate"),
        ("export", "--format=text"),
        ("export", "--format=text", "--picture=now"),
        ("export", "--format=text", "--picture=operations"),
        ("export", "--format=shiviz"),
        ("export", "--format=svg", "--picture=operations"),
        ("export", "--format=cast"),
        ("tui", "--narrate", "--recording"),
    ],
    ids=" ".join,
)
def test_control_characters_in_a_recording_never_reach_the_terminal(
    args: tuple[str, ...],
    recording: Path,
    capfdbinary: pytest.CaptureFixture[bytes],
    monkeypatch: pytest.MonkeyPatch,
):
    monkeypatch.setattr("sys.stdin", iter(["k", "h", "q"]))
    assert cli.main([*args, str(recording)]) == 0
    output = capfdbinary.readouterr().out.decode()
    if "--format=cast" in args:
        header, *frames = map(json.loads, output.splitlines())
        output = "\n".join([header["title"], *(CAST_ESCAPES.sub("", frame[2]) for frame in frames)])
    assert ESCAPED[:20] in output
    assert {char for char in output if not char.isprintable()} <= {"\n"}
