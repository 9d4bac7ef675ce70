"""docs/using-the-screen.md describes every pane."""

from learnetcd_tui.contents import CONTENTS
from tests.paths import ROOT

PAGE = ROOT / "docs" / "using-the-screen.md"


def test_each_pane_is_described():
    text = PAGE.read_text(encoding="utf-8")
    for content in CONTENTS.values():
        if content.letter and content.name != "guide":
            assert f"| {content.title or content.name} | `{content.letter}` |" in text
