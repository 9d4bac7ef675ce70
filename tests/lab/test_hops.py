"""In a browser and in an exported film, a merged election passes through its real states."""

from itertools import groupby

import pytest

from learnetcd.views.figures.images.stage_animation import animate_beats
from learnetcd.views.widgets.stage_page import render_beats_page
from tests.stepping.stage.beats.test_hops import one_beat

ELECTION = "time out S1\nrun until leader"

PLAY_STAGE = """() => {
  let nextFrame;
  let now = 0;
  stage.pause();
  stage.seek(0);
  performance.now = () => now;
  window.requestAnimationFrame = (callback) => { nextFrame = callback; };
  stage.next();
  const samples = [];
  for (; document.querySelector(".picture").ariaBusy === "true"; now += 100) {
    nextFrame();
    samples.push([...document.querySelectorAll(".picture text")].map((text) => text.textContent));
  }
  return samples;
}"""

PLAY_FILM = """() => {
  const animations = document.getAnimations();
  const texts = [...document.querySelectorAll(".film text")];
  const isVisible = (text) => getComputedStyle(text.closest(".film > g")).opacity > 0.5;
  const samples = [];
  for (let now = 0; now < animations[0].effect.getTiming().duration; now += 200) {
    for (const animation of animations) animation.currentTime = now;
    samples.push(texts.filter(isVisible).map((text) => text.textContent));
  }
  return samples;
}"""


@pytest.mark.parametrize("is_film", [False, True])
def test_only_a_candidate_asks_for_votes_and_then_it_leads(browser, is_film):
    beats = list(one_beat(ELECTION).beats())
    with browser.new_page(reduced_motion="no-preference") as page:
        page.set_content(animate_beats(beats) if is_film else render_beats_page("Election", beats))
        page.wait_for_selector("svg text:text-is('S1')", state="attached")
        samples = page.evaluate(PLAY_FILM if is_film else PLAY_STAGE)
    words = [{"candidate", "vote?", "leader"} & set(sample) for sample in samples]
    assert [shown for shown, _ in groupby(filter(None, words))] == [
        {"candidate"},
        {"candidate", "vote?"},
        {"candidate"},
        {"leader"},
    ]
