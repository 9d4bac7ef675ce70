"""Each common use of etcd has a scene, which its usual name finds, and which leads to a recipe."""

import pytest

from learnetcd.recipes.demo.demos import DEMOS
from learnetcd.stepping.simulator.language.library import load_scene, scenes
from learnetcd.stepping.simulator.language.scene_index import USES
from learnetcd.stepping.stage import Stage
from learnetcd.util.search import search
from tests.lessons.test_chapter_scenes import problems
from tests.support.paths import ROOT

WORDS = (
    "service discovery",
    "publish and subscribe",
    "load balancing",
    "notification",
    "lock",
    "queue",
    "election among clients",
)


@pytest.mark.parametrize(("name", "words"), [*zip(USES, WORDS, strict=True)])
def test_a_use_is_the_first_result_for_its_name(name, words):
    assert search(words, scenes(), lambda scene: scene.claim)[0].name == name


@pytest.mark.parametrize(("name", "demo"), [*zip(USES, DEMOS, strict=True)])
def test_a_use_is_short_and_ends_with_its_recipe_and_demo(name, demo):
    stage = Stage.open(name, api="scene")
    assert list(problems(load_scene(name), stage)) == []
    recipe = f"learnetcd/recipes/{demo}.py"
    assert (ROOT / recipe).is_file()
    assert recipe in stage.beats()[-1].caption
    assert f"`learnetcd demo {demo}`" in stage.beats()[-1].caption
    lesson, _ = stage.beats()[-1].caption.split(". ")
    assert "learnetcd" not in lesson


def boards_of(name):
    return "\n".join(beat.board.description for beat in Stage.open(name, api="scene").beats())


def test_a_claim_that_ends_in_its_lease_id_is_not_a_place_in_a_queue():
    assert "in line" not in boards_of("work-queue")


def test_a_proxy_lists_its_servers():
    assert "Proxy: has oak, elm" in boards_of("load-balancing")
