"""The pictures below the chapters' cells, as the site shows them on a phone."""

import json
import re

import pytest
from playwright.sync_api import Page, expect

from learnetcd import Cluster
from learnetcd.views.widgets import styles
from learnetcd.views.widgets.stage_page import build_page_script, render_page
from learnetcd_book import source_files
from learnetcd_book.chapter_page import output_bundles
from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.content.transcripts import transcripts
from learnetcd_lessons.content.unnumbered import folders_with_cells
from learnetcd_lessons.jupyter.cells import Lesson
from learnetcd_lessons.terminal.output import stored_outputs
from tests.lab.conftest import PAGE_ERRORS
from tests.lab.stage_page import StagePage

MIN_LETTER_PX = 9
SMALLEST_LETTER = """(place) => Math.min(...[...place.querySelectorAll(".picture text")]
  .filter((text) => text.textContent && text.checkVisibility())
  .map((text) => parseFloat(getComputedStyle(text).fontSize) * text.getScreenCTM().a))"""


def pictures_of(*chapters):
    outputs = [output for chapter in chapters for output in stored_outputs(chapter).values()]
    return [output for output in outputs if output.value]


def show_on_phone(page: Page, outputs):
    """Return the element of each output, in a column as wide as a chapter's."""
    page.set_viewport_size({"width": 390, "height": 844})
    page.emulate_media(reduced_motion="reduce")
    markup = "".join(output_bundles(output)[-1]["text/html"] for output in outputs)
    page.set_content(f'<!doctype html><body style="margin: 16px"><article>{markup}</article>')
    page.add_style_tag(content=styles.page_style_sheet())
    page.add_style_tag(path=source_files.HERE / "theme/book.css")
    script = source_files.bundle_script(has_python=False)
    page.route(
        "**/book.js",
        lambda route: route.fulfill(body=script, content_type="text/javascript; charset=utf-8"),
    )
    page.add_script_tag(url="http://127.0.0.1/book.js")
    players = sum(bool(output.script) for output in outputs)
    expect(page.locator(".le-stage.narrow")).to_have_count(players)
    return page.locator("article > div").all()


def test_every_picture_is_legible_on_a_phone(page: Page):
    outputs = pictures_of(*folders_with_cells())
    too_small = {}
    for output, place in zip(outputs, show_on_phone(page, outputs), strict=True):
        svg = output.value.svg
        if output.script:
            size = place.evaluate(SMALLEST_LETTER)
            assert size < float("inf"), "the picture has no letters"
        else:
            scale = place.locator("img").bounding_box()["width"] / float(
                re.search(r'viewBox="\S+ \S+ (\S+)', svg)[1]
            )
            size = scale * min(map(float, re.findall(r'font-size="([\d.]+)', svg)), default=10)
        if size < MIN_LETTER_PX:
            too_small[output.text[-80:]] = size
    assert too_small == {}
    assert page.evaluate("document.documentElement.scrollWidth <= innerWidth")
    assert PAGE_ERRORS == []


def test_a_phone_shows_every_plot_whole(page: Page):
    outputs = [each for each in pictures_of(*folders_with_cells()) if "A plot of" in each.text]
    places = show_on_phone(page, outputs)
    page.set_viewport_size({"width": 360, "height": 740})
    hidden = [place.evaluate("node => node.scrollWidth - node.clientWidth") for place in places]
    assert set(hidden) == {0}


CARDS_OVER_ARROWS = """() => [...document.querySelectorAll(".board .card")].filter((card) => {
  const { left, right, top, bottom } = card.firstChild.getBoundingClientRect();
  return [...document.querySelectorAll(".board .route path")].some((path) =>
    Array.from({ length: path.getTotalLength() }, (_, length) => path.getPointAtLength(length))
      .map((point) => point.matrixTransform(path.getScreenCTM()))
      .some(({ x, y }) => left + 2 < x && x < right - 2 && top + 2 < y && y < bottom - 2));
}).map((card) => card.textContent)"""


@pytest.mark.parametrize("scene", ["lagging-follower", "deposed-leader", "two-readers"])
@pytest.mark.parametrize("width", [320, 390])
def test_no_arrow_passes_behind_a_card_on_a_phone(page: Page, scene, width):
    script = build_page_script(Lesson(9).scene(scene)._runner.session, None, None)
    page.set_viewport_size({"width": width, "height": 844})
    page.emulate_media(reduced_motion="reduce")
    page.set_content(render_page(script | {"is_guided": True}, light=True))
    arrows = 0
    for number in range(len(script["beats"])):
        page.evaluate("(number) => stage.show({ ...stage.script, number })", number)
        page.evaluate(
            "async () => { for (const _ of [1, 2, 3]) await new Promise(requestAnimationFrame) }"
        )
        arrows += page.locator(".board .route").count()
        assert page.evaluate(CARDS_OVER_ARROWS) == []
    assert arrows


def test_a_player_opens_at_its_cells_last_step_and_also_has_the_logs(page: Page):
    output = pictures_of(chapter_by_number(10))[0]
    show_on_phone(page, [output])
    expect(page.locator(".picture")).to_contain_text("condition failed")
    page.get_by_role("button", name="Pictures").click()
    page.get_by_role("button", name=json.loads(output.script)["pictures"]["raft"]).click()
    expect(page.locator(".member")).to_have_count(3)
    assert PAGE_ERRORS == []


def test_a_use_opens_at_its_verdict_and_starts_with_its_code(page: Page):
    show_on_phone(page, [pictures_of(chapter_by_number(11))[1]])
    expect(page.get_by_role("status")).to_contain_text("The guarantee holds")
    page.get_by_role("button", name="Step through").click()
    page.get_by_role("button", name="Next", exact=True).click()
    expect(page.locator(".code-title")).to_be_visible()


def test_a_transcripts_tall_board_is_legible_on_a_short_phone(page: Page):
    runs = transcripts(chapter_by_number(15))
    fencing = next(runs[part] for part in runs if 'create("shop/' in part.text)
    page.set_viewport_size({"width": 358, "height": 664})
    stage = StagePage(page, fencing).stage
    page.evaluate("document.body.classList.add('transcript')")
    expect(stage).to_have_class(re.compile("narrow"))
    page.wait_for_function(
        f"({SMALLEST_LETTER})(document.querySelector('.transcript')) >= {MIN_LETTER_PX}"
    )


def test_the_buttons_fit_the_column_that_jupyterlab_leaves_on_a_phone(page: Page):
    def rows_of_buttons():
        buttons = page.locator(".controls > button:visible").all()
        return {button.bounding_box()["y"] for button in buttons}

    show_on_phone(page, pictures_of(chapter_by_number(20))[:1])
    page.set_viewport_size({"width": 285, "height": 844})
    assert len(rows_of_buttons()) == 1
    StagePage(page, Cluster(3)._runner.session)
    page.set_viewport_size({"width": 270, "height": 844})
    expect(page.locator(".le-stage.narrow")).to_be_visible()
    assert len(rows_of_buttons()) == 1
