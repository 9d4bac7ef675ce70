"""Spaces and emoji are shown as themselves and are never divided. Controls stay escaped."""

import json
from xml.etree import ElementTree

import pytest

from learnetcd import Cluster
from learnetcd.stepping.session.build_views.v3_keyspace import describe_version
from learnetcd.util.graphemes import graphemes
from learnetcd.util.text import escape_terminal_codes, printable, shorten
from learnetcd.view_model.labels import (
    fit_label,
    pair_label,
    value_label,
    width_in_cells,
    wrap_label,
)
from learnetcd.views.figures.images.stage_still import WIDE, captioned_frame
from learnetcd.views.widgets.stage_script import build_script
from learnetcd_tui.canvas import fit, split_to_width, width_of, wrap
from learnetcd_tui.painters.picture import draw_picture
from learnetcd_tui.players.player import Player
from learnetcd_tui.shell_input import mask_controls
from tests.samples.writes import Write, stage_with

FAMILY = "👨\u200d👩\u200d👧"
SCOTLAND = "🏴\U000e0067\U000e0062\U000e0073\U000e0063\U000e0074\U000e007f"
GRAPHEMES = [FAMILY, SCOTLAND, "👩🏽\u200d💻", "🏳\ufe0f\u200d🌈", "🇯🇵", "1\ufe0f\u20e3", "e\u0301"]
VALUES = ["张\u3000三", "1\xa0kg", FAMILY, "می\u200cروم"]


@pytest.mark.parametrize("text", [*VALUES, *GRAPHEMES])
def test_spaces_and_joined_characters_are_not_escaped(text):
    assert printable(text) == escape_terminal_codes(text) == mask_controls(text) == text
    assert wrap(text, 20) == [text]


@pytest.mark.parametrize("hidden", "\x1b\x9b\u202e\u2066\u200f\u061c\u2028\u200b\u200d\U000e0067")
def test_control_bidi_and_stray_characters_are_escaped(hidden):
    for before in ("a", "名", FAMILY, "\u3000"):
        assert printable(f"{before}{hidden}b") == f"{before}{ascii(hidden)[1:-1]}b"


@pytest.mark.parametrize("grapheme", GRAPHEMES)
def test_no_cut_divides_a_grapheme(grapheme):
    text = grapheme * 12
    assert graphemes(text) == [grapheme] * 12
    assert width_in_cells(text) == width_of(text)
    label = pair_label(text, text)
    pieces = [value_label(f"={text * 10}=")]
    for width in range(2, 20):
        fitted = [fit_label(label, width), fit_label(text, width), fit(text, width)]
        fitted += [*wrap_label(label, width, 2), *split_to_width(text, width)]
        assert max(map(width_in_cells, fitted)) <= width
        pieces += [*fitted, shorten(text, width)]
    for piece in pieces:
        assert set(piece.replace(grapheme, "")) <= set("=… ")


@pytest.mark.parametrize("value", VALUES)
def test_every_renderer_shows_the_value_itself(value):
    stage = stage_with([Write("k", value)])
    for picture in ("raft", "store", "history"):
        stage.show(picture)
        lines = draw_picture(Player(stage).state(), 120, 40)
        assert max(line.width for line in lines) <= 120
        terminal = "\n".join(line.text for line in lines)
        svg = ElementTree.fromstring(captioned_frame(stage.view().beat, WIDE))
        script = json.dumps(build_script(stage), ensure_ascii=False)
        for drawn in (terminal, "".join(svg.itertext()), script):
            assert value in drawn
            assert "\\u" not in drawn
            assert "\\x" not in drawn


def test_what_scenes_and_programs_compare_stays_escaped():
    session = stage_with([Write("k", "a\u3000b")]).session
    assert r"k=a\u3000b@1" in session.state_lines()[0]
    assert session.holds(r"c2 done k=a\u3000b")
    cluster = Cluster(3, seed=1)
    cluster.put("k", "a\u3000b")
    assert r"a\u3000b" in cluster.leader.log[-1].command


def test_the_store_cuts_a_long_value_between_graphemes():
    assert describe_version(b"k", FAMILY.encode() * 9, b"") == ("", f"{FAMILY * 3}...")
