"""The element writer: what it writes is XML, whatever it is given."""

import xml.etree.ElementTree as ElementTree

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from learnetcd.views.figures.svg import (
    COLOURS,
    arrow,
    draw_text,
    element,
    picture,
    truncate_to_width,
    width_of,
)


@settings(max_examples=40)
@given(st.text(), st.text(), st.text())
def test_arbitrary_text_yields_valid_xml(title: str, description: str, value: str):
    root = ElementTree.fromstring(picture(9, 9, title, description, draw_text(1, 1, value)))
    text = root.find("{*}text")
    assert text is not None
    assert len(root) == 5
    if value.isprintable():
        assert (text.text or "") == value


def test_text_is_escaped_and_markup_is_not():
    assert element("g", element("text", "a<b", x=1)) == '<g><text x="1">a&lt;b</text></g>'


def test_title_and_description_come_first_for_screen_readers():
    root = ElementTree.fromstring(picture(9, 9, "Who leads", "S2 leads.", draw_text(1, 1, "x")))
    assert [(child.tag.partition("}")[2], child.text) for child in root[:2]] == [
        ("title", "Who leads"),
        ("desc", "S2 leads."),
    ]
    assert root.get("role") == "img"


@pytest.mark.parametrize(("value", "expected"), [(3, "3"), (3.0, "3"), (2.25, "2.2"), (-0.04, "0")])
def test_numeric_attributes_are_formatted_compactly(value: float, expected: str):
    assert element("circle", r=value) == f'<circle r="{expected}"/>'


def test_large_numbers_do_not_use_scientific_notation():
    assert element("rect", width=1234567.0) == '<rect width="1234567"/>'


def test_the_head_of_an_arrow_ends_where_the_arrow_ends():
    assert 'points="100,50 ' in arrow((0, 50), (100, 50))


def test_text_that_is_too_wide_is_truncated():
    assert truncate_to_width("vote request", 200) == "vote request"
    assert truncate_to_width("vote request", width_of("vote r")) == "vote …"


def contrast(first: str, other: str) -> float:
    """How much two colours differ, as WCAG 2.1 counts it."""

    def luminance(colour: str) -> float:
        parts = [int(colour[at : at + 2], 16) / 255 for at in (1, 3, 5)]
        linear = [p / 12.92 if p <= 0.04045 else ((p + 0.055) / 1.055) ** 2.4 for p in parts]
        return 0.2126 * linear[0] + 0.7152 * linear[1] + 0.0722 * linear[2]

    high, low = sorted((luminance(first), luminance(other)), reverse=True)
    return (high + 0.05) / (low + 0.05)


@pytest.mark.parametrize("theme", [0, 1], ids=["light", "dark"])
@pytest.mark.parametrize("name", sorted(COLOURS.keys() - {"paper", "rule", "down"}))
def test_every_text_color_has_enough_contrast(name: str, theme: int):
    """WCAG 2.1, 1.4.3: a contrast of 4.5 at least."""
    assert contrast(COLOURS[name][theme], COLOURS["paper"][theme]) >= 4.5
