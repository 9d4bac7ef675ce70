"""Space-time diagrams: every message once, roles and faults marked, the text says the same."""

import re
from collections import Counter
from itertools import product

import pytest

from learnetcd.errors import UserError
from learnetcd.stepping.session.session import Session
from learnetcd.views.figures.exported.space_time import space_time
from tests.views.figures.drawings import parse_svg, play_scene, svg_texts

FIRST_ELECTION = """\
first-leader, steps 1 to 9
  step      ms   S1   S2   S3
     1    1100    │    C    │    S2: C t1; sends RequestVote to S1, S3
     3    1110    F◀───╎    │    S2→S1 RequestVote t1 last entry 0@0; S1: F t1
     4    1112    │    ╎    │    sends vote granted to S2
     5    1122    │───▶L    │    S1→S2 vote t1 granted; S2: L t1; sends AppendEntries to S1, S3
     6    1125    │    ┃───▶F    S2→S3 RequestVote t1 last entry 0@0; S3: F t1
     7    1127    │    ┃    │    sends vote granted to S2
     8    1132    │◀───┃    │    S2→S1 AppendEntries t1 after 0@0 commit 0; sends match 0 to S2
     9    1137    │    ┃◀───│    S3→S2 vote t1 granted
                in flight: S2→S3 AppendEntries t1 after 0@0 commit 0
                in flight: S1→S2 AppendEntries response t1 match 0
"""


def test_the_text_shows_the_first_election_row_by_row():
    assert space_time(play_scene("first-leader").span(1, 9)).text == FIRST_ELECTION


@pytest.mark.parametrize(
    "scene", ["first-leader", "one-way-cut", "duplicate-vote", "paused-leader"]
)
def test_every_message_of_the_span_is_drawn_once(scene: str):
    session = play_scene(scene)
    span = session.span(1, session.view().length)
    root = parse_svg(space_time(span).svg)
    drawn = Counter(group.get("data-message") for group in root.iter() if group.get("data-message"))
    assert len(drawn) == len(span.messages) > 3
    assert set(drawn.values()) == {1}


def test_elections_faults_and_commits_are_labeled():
    texts = svg_texts(space_time(play_scene("cut-leader").span(1, 110)).svg)
    assert {"L t1", "commit 1", "cut 1|23", "L t2", "heal", "c1 done"} <= set(texts)


@pytest.mark.parametrize("api", ["v2", "v3"])
def test_requests_for_sibling_keys_get_different_labels(api):
    session = Session.open(api=api)
    session.act("elect S1")
    for name in ("node1", "node2"):
        session.act(f"put S1 /services/web/{name}=10.0.0.1:8080")
        session.act("settle")
        session.act(f"get S1 /services/web/{name}")
        session.act("settle")
    texts = svg_texts(space_time(session.span(1, session.view().length)).svg)
    for start, name in product(("put", "get", "done"), ("node1", "node2")):
        assert any(re.match(rf"c\d {start} .*{name}", text) for text in texts), (start, texts)


def test_the_svg_description_names_the_leader():
    root = parse_svg(space_time(play_scene("first-leader").span(1, 9)).svg)
    assert root[0].text == "first-leader, steps 1 to 9"
    assert "S2 becomes the leader" in (root[1].text or "")


def test_only_a_long_pause_is_marked_as_shortened():
    session = play_scene("cut-leader")
    assert "⋮" not in svg_texts(space_time(session.span(1, 50)).svg)
    assert "⋮" in svg_texts(space_time(play_scene("first-leader").span(1, 19)).svg)


def test_nothing_is_drawn_outside_of_the_picture():
    for scene in ("cut-leader", "fig8"):
        session = play_scene(scene)
        span = session.span(1, min(110, session.view().length))
        root = parse_svg(space_time(span).svg)
        width, height = float(root.get("width", 0)), float(root.get("height", 0))
        for element in root.iter():
            for x in ("x", "x1", "x2", "cx"):
                assert 0 <= float(element.get(x, 0)) <= width
            for y in ("y", "y1", "y2", "cy"):
                assert 0 <= float(element.get(y, 0)) <= height


def test_a_diagram_with_too_many_rows_is_rejected():
    session = play_scene("cut-leader")
    session.advance(20_000)
    with pytest.raises(UserError, match=r"rows are too many for one diagram"):
        space_time(session.span(1, session.view().length))
