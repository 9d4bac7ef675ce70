"""The path of a request: the right parts are lit, for writes and for reads."""

from xml.etree import ElementTree

import pytest

from learnetcd.errors import UserError
from learnetcd.stepping.session.session import Session
from learnetcd.views.figures.exported.request_path import ACTION_SIZE, request_stages
from learnetcd.views.figures.exports import ExportRequest, export
from learnetcd.views.figures.svg import width_of
from tests.views.figures.drawings import parse_svg


def session_after_request(command: str) -> Session:
    """Three members that know x, S1 leads; a client sends one more request."""
    session = Session.open(members=3, seed=1)
    for line in ("elect S1", "put S1 x=1", "settle", command, "run 300 ms"):
        session.act(line)
    return session


def parts(session: Session) -> list[str]:
    return [f"{stage.number} S{stage.member} {stage.part}" for stage in path(session)]


def path(session: Session):
    return request_stages(session, 2, session.view().step)


def test_a_write_has_nine_stages_and_followers_apply_last():
    assert parts(session_after_request("put S1 y=2")) == [
        *("1 S1 HTTP", "2 S1 Raft", "3 S1 WAL", "4 S2 Raft", "4 S3 Raft", "5 S2 WAL", "5 S3 WAL"),
        *("6 S1 Raft", "7 S1 Store", "8 S1 HTTP", "9 S2 Store", "9 S3 Store"),
    ]


def test_a_local_read_uses_only_http_and_the_store():
    """etcd v2: a GET without `quorum=true` is answered from the member's own store."""
    assert parts(session_after_request("get S2 x")) == ["1 S2 HTTP", "2 S2 Store", "3 S2 HTTP"]


def test_a_quorum_read_takes_the_path_of_a_write():
    write, read = session_after_request("put S3 x=2"), session_after_request("get S3 x quorum")
    assert parts(read) == parts(write)
    assert parts(read)[1] == "2 S3 Raft", "a follower passes it on"


def test_the_path_ends_at_the_current_step():
    session = session_after_request("put S1 y=2")
    for step in range(session.view().step, 0, -1):
        if not request_stages(session, 2, step):
            break
    assert len(request_stages(session, 2, step + 1)) == 2, "asked and appended in one step"


def test_the_path_exports_as_svg_and_as_text_with_idle_parts():
    session = session_after_request("get S2 x")
    parse_svg(export(session, ExportRequest("svg", "path", subject="c2")))
    text = export(session, ExportRequest("text", "path"))
    assert text.startswith("The path of c2: get x")
    assert "Not involved: S1 HTTP, S1 Store, S1 Raft, S1 WAL, S2 Raft, S2 WAL, S3 HTTP" in text


def test_the_path_of_an_unknown_request_is_an_error():
    session = Session.open(members=3, seed=1)
    session.act("elect S1")
    with pytest.raises(UserError, match="client"):
        export(session, ExportRequest("text", "path"))
    session.act("put S1 x=1")
    with pytest.raises(UserError, match="c9"):
        export(session, ExportRequest("text", "path", subject="c9"))


@pytest.mark.parametrize("command", ["v3 get S1 x", "v3 get S2 x", "put S2 y=2"])
def test_every_label_fits_in_its_box(command):
    svg = export(session_after_request(command), ExportRequest("svg", "path"))
    groups = ElementTree.fromstring(svg).findall(".//{*}g")
    labels = [(one.find("{*}rect"), text) for one in groups for text in one.findall("{*}text")]
    assert labels
    for box, text in labels:
        end = float(text.get("x")) + width_of(text.text, ACTION_SIZE)
        assert end < float(box.get("x")) + float(box.get("width")), text.text
