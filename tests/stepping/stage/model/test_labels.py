"""Labels show the user's own keys and values, in every picture and at any width."""

import re
from itertools import combinations
from xml.etree import ElementTree

import pytest
from hypothesis import Phase, example, given, settings
from hypothesis import strategies as st

from learnetcd.stepping.labels.reported import parse_entry
from learnetcd.stepping.session.real.member_status import build_member_view, status_of
from learnetcd.tiny_stepper.runs.run import open_run
from learnetcd.view_model.json_form import to_json
from learnetcd.view_model.labels import fit_label, pair_label, width_in_cells, wrap_label
from learnetcd.views.figures.images.board_labels import fit_boards
from learnetcd.views.figures.images.board_layout import between, lay_out_boards
from learnetcd.views.figures.images.board_routes import place_labels, route_arrows
from learnetcd.views.figures.images.stage_still import WIDE, captioned_frame
from learnetcd_tui.painters.picture import draw_picture
from learnetcd_tui.players.player import Player
from tests.samples.writes import (
    KEYS,
    MARKS,
    PICTURES,
    SAMPLES,
    VALUES,
    Write,
    sibling_writes,
    stage_with,
)
from tests.tiny_stepper.copies import act, play_until


@given(st.lists(st.builds(pair_label, KEYS, VALUES), min_size=1, max_size=4), st.integers(1, 70))
def test_a_label_fits_its_width_and_each_cut_has_an_ellipsis(labels, width):
    for label in labels:
        fitted = fit_label(label, width, labels)
        assert width_in_cells(fitted) <= width
        assert re.fullmatch(".+".join(map(re.escape, fitted.split("…"))), label)
        assert (fitted == label) == (width_in_cells(label) <= width)
        lines = wrap_label(label, width + 1, 2, labels)
        assert len(lines) <= 2
        assert max(map(width_in_cells, lines)) <= width + 1


@given(sibling_writes(), st.integers(3, 70))
def test_three_cells_are_enough_to_tell_two_writes_apart(writes, width):
    labels = [pair_label(*write) for write in writes]
    assert len({fit_label(label, width, labels) for label in labels}) == 2


@given(st.sets(st.builds(pair_label, KEYS, VALUES), max_size=5), st.integers(20, 70))
def test_several_writes_get_different_labels(labels, width):
    assert len({fit_label(label, width, labels) for label in labels}) == len(labels)


def unmarked_cuts(drawn, writes):
    """The places where a key or value with a mark ends early, without an ellipsis."""
    drawn = "".join(drawn.split())
    for mark, write in zip(MARKS, writes, strict=True):
        (text,) = (text for text in write if mark in text)
        before, after = text.replace(" ", "").split(mark)
        for match in re.finditer(mark, drawn):
            at = match.start()
            for whole, shown in ((after, drawn[at + 1 :]), (before[::-1], drawn[:at][::-1])):
                if not shown.startswith(whole) and not whole.startswith(shown.split("…")[0]):
                    yield drawn[max(0, at - 30) : at + 30]


def overlaps_in_image(board):
    (board,) = fit_boards([board])
    (layout,) = lay_out_boards([board], WIDE)
    if plan := layout.plan:
        boxes = [between(*tile.area) for tile in plan.tiles]
        boxes += [
            between(one.x + 1, one.y - 6, one.x + one.width - 1, one.y + 6) for one in plan.words
        ]
    else:
        boxes = [*map(layout.tile, board.tiles)]
        boxes += [box for row in layout.rows.values() for box in (row.head, row.notes) if box]
        boxes += place_labels(board, layout, route_arrows(board, layout)).values()
    outside = [box for box in boxes if not box.width / 2 <= box.x <= layout.width - box.width / 2]
    return outside + [pair for pair in combinations(boxes, 2) if pair[0].overlaps(pair[1])]


def in_reading_order(lines):
    """The text of a screen, starting with the client's card, whose labels wrap."""
    card, rest = "", ""
    for line in lines:
        for span in line.spans:
            if span.target and span.target.kind == "client":
                card += span.text
            else:
                rest += span.text
        rest += "\n"
    return f"{card}\n{rest}"


def marks_in(text):
    return set(MARKS) & set(text)


def marks_in_diagram(screen):
    """The marks that are on an arrow, and also in the note of a commit."""
    rows = screen.splitlines()
    arrows = "".join(row for row in rows if "◀" in row or "▶" in row)
    return marks_in(arrows) & marks_in("".join(row for row in rows if "commits" in row))


@settings(max_examples=25, phases=(Phase.explicit, Phase.generate))
@given(sibling_writes(), st.integers(80, 200))
@example(SAMPLES[0], 80)
@example(SAMPLES[1], 80)
@example(SAMPLES[2], 80)
def test_every_picture_tells_writes_apart_and_marks_its_cuts(writes, width):
    stage = stage_with(writes)
    for picture in PICTURES:
        stage.show(picture)
        beat = stage.view().beat
        player = Player(stage)
        lines = draw_picture(player.state(), width, 45)
        assert max(line.width for line in lines) <= width
        terminal = in_reading_order(lines)
        svg = ElementTree.fromstring(captioned_frame(beat, WIDE))
        image = " ".join("".join(node.itertext()) for node in svg.iterfind(".//{*}text"))
        for drawn in (terminal, image):
            assert list(unmarked_cuts(drawn, writes)) == [], drawn
            if picture != "member":  # it shows only the latest request
                assert marks_in(drawn) == set(MARKS), drawn
        if picture == "raft":
            player.scrolled = 100  # the read has started a clean diagram
            earlier = in_reading_order(draw_picture(player.state(), width, 45))
            assert marks_in_diagram(earlier) == set(MARKS), earlier
        if beat.board:
            assert overlaps_in_image(beat.board) == []
        if picture != "member":
            for label, forms in to_json(beat.board or beat).get("forms", {}).items():
                assert all(marks_in(form) == marks_in(label) for form in forms[:-1])


@pytest.mark.parametrize(
    "write",
    [
        Write("pay", "5 to Bob"),
        Write("door", "is not open"),
        Write("x", "1 (lease 7) as root"),
        Write("x", "1 at revision 3"),
        Write("x", "a, b: c. d e f g h i j k l m n not found"),
        Write("if a", "b"),
        Write("expire by noon", "1"),
        Write("0/version", "3"),
    ],
    ids="=".join,
)
def test_text_that_looks_like_one_of_our_phrases_is_only_text(write):
    text = "=".join(write)
    stage = stage_with([write])
    stage.show("raft")
    frame = stage.view().beat.after
    assert frame.members[0].log[-1].text == frame.clients[-1].response == text
    commits = [beat.caption for beat in stage.beats() if beat.kind == "commit"]
    assert text in commits[-1]
    status = status_of(stage.session.history.timeline.world.member(1), at=0)
    assert build_member_view(status, {}).entries(1, 2)[-1].label == text


@pytest.mark.parametrize(
    ("text", "label"),
    [
        ("(empty)", "no-op"),
        ("v3 put pay=5 to Bob", "pay=5 to Bob"),
        ("+S4 +S5 -S1", "add S4, S5; remove S1"),
        ("+S4 learner", "add S4 learner"),
        ("if version(a)=0 then put a=1", "txn"),
        ("update Pod default/web (if resourceVersion is 7)", "update Pod web"),
        ("expire by 8.000s", "TTL check"),
    ],
)
def test_the_entries_of_an_older_server_get_labels(text, label):
    assert parse_entry(text) == label


def test_a_wide_terminal_shows_whole_keys_and_values():
    stage = stage_with(SAMPLES[0])
    for picture in ("raft", "logs", "store", "disk"):
        stage.show(picture)
        screen = "\n".join(line.text for line in draw_picture(Player(stage).state(), 200, 50))
        assert all(key in screen and value in screen for key, value in SAMPLES[0]), screen


def test_the_caption_of_a_stale_read_shows_how_the_values_differ():
    old, new = (Write(key, "a" * 60 + value) for key, value in SAMPLES[2])
    stage = stage_with([old])
    stage.show("raft")
    stage.session.act("cut 3 |12")
    stage.session.full().put(1, *new, api="v3")
    stage.session.act("run 50 ms")
    stage.session.act(f"v3 get S3 {old.key} serializable")
    assert marks_in(stage.view().beat.caption) == set(MARKS)


def test_a_promotion_has_that_name_in_every_picture():
    stage = stage_with([Write("x", "1")])
    for line in ("change S1 +S4 learner", "settle", "change S1 +S4", "settle"):
        stage.session.act(line)
    for picture in ("raft", "disk", "member"):
        stage.show(picture)
        beats = stage.beats()
        labels = {label for beat in beats for label in (beat.board or beat.after).labels}
        labels |= {flight.message.label for beat in beats for flight in beat.flights}
        assert "promote S4" in labels
        assert "add S4" not in labels


def test_the_tiny_edition_tells_writes_apart():
    writes = [Write(key.removeprefix("/"), value) for key, value in SAMPLES[1]]
    run = open_run()
    play_until(run, "idle")
    for write in writes:
        act(run, "Write to S1", "=".join(write))
        play_until(run, "response")
    screen = in_reading_order(draw_picture(Player(run).state(), 80, 60))
    assert marks_in_diagram(screen) == set(MARKS)
    assert list(unmarked_cuts(screen, writes)) == []


def test_short_labels_add_nothing_to_a_page():
    stage = stage_with([Write("x", "1"), Write("x", "2")])
    for picture in PICTURES:
        stage.show(picture)
        assert "'forms'" not in repr(to_json(stage.beats()))
