"""Histories as pictures: every bar once, each moment inside its bar, what does not fit crossed."""

import re
from pathlib import Path

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from learnetcd.cli.check import draw_history, report_finding
from learnetcd.errors import UserError
from learnetcd.etcd.member.request import KeyRequest, Method
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.histories.history import Operation, apply_operation
from learnetcd.stepping.simulator.recording import Recording
from learnetcd.util.key_model import KeyResponse
from learnetcd.util.linearizability import (
    LinearizabilityResult,
    Linearizable,
    check,
)
from learnetcd.views.figures.exported.operations import (
    MAX_BARS,
    Chart,
    draw_operations,
    select_operations,
)
from learnetcd.views.figures.exports import ExportRequest, export
from tests.views.figures.drawings import SVG, parse_svg, play_scene, svg_texts


def put(client: str, called: float, returned: float | None, value: str) -> Operation:
    """A put that found nothing there."""
    reply = None if returned is None else KeyResponse(True, None)
    return Operation(client, called, returned, KeyRequest(Method.PUT, "/x", value), reply)


def get(client: str, called: float, returned: float, value: str | None) -> Operation:
    request = KeyRequest(Method.GET, "/x")
    return Operation(client, called, returned, request, KeyResponse(value is not None, value))


STALE_READ = """\
The history of /x: not linearizable
  requests and responses in time order, from left to right
    1  c1 put x=1, from 52 to 80; then it holds 1
    2  c3 put x=B, from 1222 to 1245; then it holds B
    3  c5 get x: B, from 1264 to 1264; then it holds B
    ✕  c4 get x: 1, from 1264 to 1264: fits nowhere
✕ c4 get x: 1 fits nowhere. After the others the key holds B, and no \
other order explains more of the responses.
"""


def test_a_stale_read_from_a_partitioned_leader_is_not_linearizable():
    session = play_scene("cut-leader")
    assert export(session, ExportRequest("text", "operations")) == STALE_READ
    texts = svg_texts(export(session, ExportRequest("svg", "operations")))
    assert {"✕", "1", "2", "3", "c4 get x: 1"} <= set(texts)


def test_a_linearizable_history_is_numbered_in_order():
    history = [put("c1", 0, 10, "1"), get("c2", 1, 5, None), get("c3", 6, 9, "1")]
    figure = draw_operations("/x", history, check(history, apply_operation, None))
    assert re.findall(r"^ +\d  (c\d)", figure.text, re.MULTILINE) == ["c2", "c1", "c3"]
    assert figure.text.endswith("In the numbered order, every response is correct.\n")
    assert "✕" not in figure.text


def test_an_operation_without_a_response_is_drawn_open_ended():
    history = [put("c1", 0, None, "1"), get("c2", 1, 5, "1")]
    figure = draw_operations("/x", history, check(history, apply_operation, None))
    assert "c1 put x=1: no response, from 0 to ?" in figure.text
    assert any(
        element.get("stroke-dasharray") for element in parse_svg(figure.svg).iter(f"{SVG}line")
    )


def test_reaching_the_search_limit_is_reported():
    history = [put("c1", 0, 10, "1"), get("c2", 1, 5, "1")]
    figure = draw_operations("/x", history, check(history, apply_operation, None, steps=1))
    assert "The search reached its limit" in figure.text
    parse_svg(figure.svg)


times = st.tuples(st.integers(0, 9), st.integers(1, 6))
some_operations = st.lists(
    st.one_of(
        times.map(lambda at: put("c", at[0], at[0] + at[1], "a")),
        times.map(lambda at: put("c", at[0], None, "b")),
        st.tuples(times, st.sampled_from(["a", "b", None])).map(
            lambda args: get("c", args[0][0], args[0][0] + args[0][1], args[1])
        ),
    ),
    min_size=1,
    max_size=9,
)


@settings(max_examples=2 * settings.default.max_examples)
@given(some_operations)
def test_linearization_points_are_ordered_and_inside_their_bars(history: list[Operation]):
    verdict = check(history, apply_operation, None)
    chart = Chart("/x", history, verdict)
    moments = [chart.linearization_points[id(operation)] for operation in chart.order]
    assert moments == sorted(moments)
    for operation in chart.order:
        assert (
            chart.call_slot(operation)
            < chart.linearization_points[id(operation)]
            < max(chart.return_slot(operation), chart.last_slot)
        )
        if operation.returned is not None:
            assert chart.linearization_points[id(operation)] < chart.return_slot(operation)
    groups = [element for element in parse_svg(chart.svg()).iter() if element.get("data-operation")]
    assert len(groups) == len(chart.visible)
    if verdict.finding is Linearizable.LINEARIZABLE:
        assert verdict.stuck is None
    else:
        assert verdict.stuck in chart.visible


def test_a_long_history_shows_its_end_and_summarizes_the_rest():
    puts = [
        Operation(
            "c1",
            called=2 * number,
            returned=2 * number + 1,
            asked=KeyRequest(Method.PUT, "/x", str(number)),
            told=KeyResponse(True, str(number - 1) if number else None),
        )
        for number in range(60)
    ]
    stale = get("c9", 200, 201, "7")
    verdict = check([*puts, stale, put("c1", 300, 301, "late")], apply_operation, None)
    visible = select_operations([*puts, stale], verdict)
    assert verdict.stuck is stale
    assert stale in visible
    assert len(visible) <= MAX_BARS
    text = draw_operations("/x", [*puts, stale], verdict).text
    assert "52 earlier operations are not shown; after them the key holds 51" in text


def test_an_empty_history_is_rejected():
    with pytest.raises(UserError, match="client"):
        draw_operations("/x", (), LinearizabilityResult(Linearizable.LINEARIZABLE, (), None, 0))
    with pytest.raises(UserError, match="client"):
        export(play_scene("first-leader"), ExportRequest("text", "operations"))


def test_the_key_can_be_named():
    session = play_scene("cut-leader")
    assert export(session, ExportRequest("text", "operations", subject="x")) == STALE_READ
    with pytest.raises(UserError, match=r"There is no history for the key 'y'\..* Choose from: /x"):
        export(session, ExportRequest("text", "operations", subject="y"))


def test_the_history_before_the_stale_read_is_linearizable():
    early = ExportRequest("text", "operations", last=88)
    assert "The history of /x: linearizable" in export(play_scene("cut-leader"), early)


# --- in a session ---------------------------------------------------------------------------------


def test_a_violation_among_linearizable_reads_omits_local_reads():
    """In `lease-pause` a read that promises to be fresh is old: that is worse than a plain one."""
    session = play_scene("lease-pause")
    first = session.histories(session.view().length)[0]
    assert first.verdict.stuck is not None
    assert not any(operation.asked.is_local_read for operation in first.operations)


def test_a_request_to_a_crashed_member_is_not_in_the_history():
    session = Session.open()
    session.time_out(1)
    session.run_until("quiet")
    session.put(1, "x", "1")
    session.run_until("quiet")
    session.crash(2)
    session.put(2, "x", "2")
    session.get(1, "x")
    (history,) = session.histories(session.view().length)
    assert [operation.client for operation in history.operations] == ["c1", "c3"]
    assert history.verdict.finding is Linearizable.LINEARIZABLE


# --- beside a finding -----------------------------------------------------------------------------


def test_a_finding_of_the_swarm_leaves_a_picture_beside_its_recording(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
):
    monkeypatch.chdir(tmp_path)
    play_scene("lease-pause").save("it.recording")
    text = Path("it.recording").read_text(encoding="utf-8")
    found = {"found": "linearizability", "sentence": "...", "recording": text, "code": "LE1-..."}
    report_finding({**found, "seed": 7, "steps": 9})
    assert "swarm-7.svg     shows the response that is not linearizable" in capsys.readouterr().out
    assert "✕" in svg_texts(Path("swarm-7.svg").read_text(encoding="utf-8"))


def test_a_linearizable_history_writes_no_picture(tmp_path: Path):
    play_scene("one-write").save(tmp_path / "it.recording")
    draw_history(Recording.read(tmp_path / "it.recording"), tmp_path / "it.svg")
    assert not (tmp_path / "it.svg").exists()
