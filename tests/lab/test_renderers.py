"""The player shows the facts that `test_shipped_runs.py` finds in the stills and the terminal."""

from learnetcd.stepping.stage import Stage
from learnetcd.views.widgets.stage_page import render_beats_page
from tests.samples.renderers import missing_facts, ring_beats
from tests.samples.shipped import RUNS
from tests.views.figures.test_still_facts import crash_during_a_write

SCENES = ("vote-memory", "paused-leader", "chapter 5: write-and-commit", "lecture election")

WORDS_OF_EACH_BEAT = """() => stage.script.beats.map((beat, number) => {
  stage.show({ ...stage.script, number });
  const texts = [...document.querySelectorAll(".picture text")];
  return texts.filter((text) => text.checkVisibility()).map((text) => text.textContent).join(" ");
})"""


def test_the_player_shows_the_facts_of_each_frame(page):
    stages = [Stage(session) for name in SCENES for session in RUNS[name]()]
    stages.append(crash_during_a_write(3))
    beats = [beat for stage in stages for beat in ring_beats(stage.beats())]
    page.emulate_media(reduced_motion="reduce")
    page.set_content(render_beats_page("Scenes", beats))
    page.locator(".member").first.wait_for()
    for beat, words in zip(beats, page.evaluate(WORDS_OF_EACH_BEAT), strict=True):
        assert missing_facts("player", beat.after, words) == [], beat.caption
