"""The scenes that the manual shows pass as they are written."""

import re

from learnetcd.stepping.simulator.language.scene_file import parse
from learnetcd.stepping.simulator.language.scene_runner import play
from tests.support.paths import ROOT


def test_the_manuals_scenes_pass():
    manual = (ROOT / "docs" / "scenes.md").read_text("utf-8")
    scenes = re.findall(r"```\n((?:claim|title): .*?)```", manual, re.DOTALL)
    assert len(scenes) >= 4
    for text in scenes:
        assert play(parse("example", text)).mismatches == [], text
