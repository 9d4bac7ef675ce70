"""The style sheets avoid the two features without which Safari 16.5 would draw black on black."""

import pytest
import tinycss2

from learnetcd.views.widgets.scripts import source_of
from learnetcd.views.widgets.styles import page_style_sheet
from tests.support.paths import ROOT

SHEETS = {"widget.css": page_style_sheet(), "still.css": source_of("still.css")} | {
    path.name: path.read_text("utf-8")
    for package in ("book", "lectures")
    for path in sorted((ROOT / package).rglob("*.css"))
}


def nested_rules_that_start_with_a_tag(css, is_nested=False):
    for rule in tinycss2.parse_blocks_contents(css):
        if rule.type == "at-rule" and rule.content:
            yield from nested_rules_that_start_with_a_tag(rule.content, is_nested)
        elif rule.type == "qualified-rule":
            if is_nested and rule.prelude[0].type == "ident":
                yield rule
            yield from nested_rules_that_start_with_a_tag(rule.content, is_nested=True)


@pytest.mark.parametrize("name", SHEETS)
def test_a_style_sheet_suits_an_older_iphone(name):
    assert "light-dark(" not in SHEETS[name], "add the color to widgets/styles.py"
    rules = nested_rules_that_start_with_a_tag(SHEETS[name])
    selectors = [tinycss2.serialize(rule.prelude) for rule in rules]
    assert selectors == [], "Safari before 17.2 needs `& ` before each of these"
