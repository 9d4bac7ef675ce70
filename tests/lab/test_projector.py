"""The projector page: a card's picture, and what it shows between two screens."""

import re
from io import BytesIO
from pathlib import Path

import pytest
from playwright.sync_api import Page, expect
from pypdf import PdfReader

from learnetcd_lectures.command import export_slides
from learnetcd_lectures.page_commands import PageCommand
from learnetcd_lectures.parts import ActionPart, FilmPart, QuestionPart
from learnetcd_lectures.room_server import projector_address, serve_room
from tests.lab.running_lecture import running_lecture
from tests.lectures.helpers import FULL, start_presentation
from tests.lectures.test_tiny_scenes import LEADER_AT

TALL_DRAWING = """<svg xmlns="http://www.w3.org/2000/svg" width="300" height="4000">
<rect width="300" height="4000"/><script>top.hasRun = true</script></svg>"""

RECORD_TEXTS = """(selector) => {
  window.texts = [];
  const record = () => texts.push(document.querySelector(selector).innerText);
  new MutationObserver(record).observe(document.body, { subtree: true, childList: true });
}"""

FONT_SIZE = "(element) => parseFloat(getComputedStyle(element).fontSize)"


@pytest.fixture(autouse=True)
def state_folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path))


def test_a_picture_fits_on_its_card_and_runs_no_script(page: Page, tmp_path: Path):
    (tmp_path / "tall.svg").write_text(TALL_DRAWING)
    text = f"title: Mine\ncard: One\nfigure: {tmp_path / 'tall.svg'} A tower\ncard: Two"
    (tmp_path / "mine.txt").write_text(text)
    with running_lecture(str(tmp_path / "mine.txt")) as app:
        page.goto(app.window.address)
        expect(page.locator("#slide .qr-code")).to_be_visible()
        page.keyboard.press("PageDown")
        picture = page.get_by_alt_text("A tower")
        expect(picture).to_have_js_property("naturalHeight", 4000)
        expect(picture).to_be_in_viewport(ratio=1)
        address = picture.evaluate("image => image.src")
        page.keyboard.press("PageDown")
        expect(picture).to_have_count(0)
        assert page.evaluate("window.hasRun") is None
        tab = page.context.browser.new_page()
        tab.goto(address)
        assert tab.evaluate("window.hasRun") is None
        tab.close()


def test_the_code_is_large_and_gives_way_to_the_next_step(page: Page):
    page.set_viewport_size({"width": 1280, "height": 720})
    page.emulate_media(reduced_motion="reduce")
    with running_lecture(FULL) as app:
        page.goto(app.window.address)
        expect(page.locator("#slide .qr-code")).to_be_visible()
        parts = app.presentation.parts
        action = next(n for n, part in enumerate(parts) if isinstance(part, ActionPart))
        vote = next(n for n in range(action, len(parts)) if isinstance(parts[n], QuestionPart))
        for key in ["PageDown"] * (action + 1) + ["c"]:
            page.keyboard.press(key)
        code = page.get_by_role("complementary", name="Code")
        expect(code).to_contain_text("tiny/raft.py")
        expect(code.locator(".decisive").last).to_be_in_viewport()
        assert code.bounding_box()["width"] == 1280
        assert code.locator(".decisive").last.evaluate(FONT_SIZE) >= 23.9
        presenter = page.context.browser.new_page(reduced_motion="reduce")
        presenter.goto(app.window.address.replace("stage#", "presenter#"))
        copy = presenter.get_by_role("complementary", name="Code")
        expect(copy.locator(".decisive").last).to_be_visible()
        assert (
            copy.bounding_box()["width"] > 0.95 * presenter.locator("#now").bounding_box()["width"]
        )
        for is_shown in False, True:
            presenter.get_by_role("button", name="Code", exact=True).click()
            expect(code).to_be_visible(visible=is_shown)
        presenter.close()
        page.keyboard.press("*")
        expect(code).to_contain_text("election.py")
        for _ in range(vote - action):
            page.keyboard.press("PageDown")
            expect(code).to_be_hidden()
        expect(page.locator("#options")).to_be_visible()
        page.keyboard.press("PageDown")
        expect(page.locator(".sentence > p").first).to_have_text(parts[vote + 1].caption)
        page.keyboard.press("c")
        expect(code).to_contain_text("count_vote")


def test_an_edit_of_the_store_keeps_its_stores_beside_a_question(page: Page, tmp_path: Path):
    (tmp_path / "mine.txt").write_text(
        "title: Mine\ncard: Always\nreplace: `if mismatches:` with `if False:` in store.py\n"
        "scenario: store\nshow: 2 RequestCompleted\nask: What breaks?\n- nothing\n"
        "- a response: the end\nshow: the end"
    )
    page.set_viewport_size({"width": 1024, "height": 768})
    page.emulate_media(reduced_motion="reduce")
    with running_lecture(str(tmp_path / "mine.txt")) as app:
        page.goto(app.window.address)
        expect(page.locator("#slide .qr-code")).to_be_visible()
        for _ in range(4):
            page.keyboard.press("PageDown")
        banner = page.locator(".banner.violation")
        expect(banner).to_contain_text("“put x=9")
        expect(page.locator("#options")).to_be_visible()
        heading = page.get_by_text("Stores", exact=True)
        expect(heading).to_be_visible()
        assert banner.evaluate(FONT_SIZE) >= 20
        assert heading.bounding_box()["y"] >= banner.bounding_box()["height"]


def test_a_vote_on_an_election_shows_the_votes_instead_of_the_timers(page: Page):
    with running_lecture("election") as app:
        parts = app.presentation.parts
        page.emulate_media(reduced_motion="reduce")
        page.goto(app.window.address)
        expect(page.locator("#slide .qr-code")).to_be_visible()
        vote = next(at for at, part in enumerate(parts) if isinstance(part, QuestionPart))
        for _ in range(vote + 1):
            page.keyboard.press("PageDown")
        expect(page.locator("body.asks .tag.own-vote")).to_be_visible()
        expect(page.locator(".milliseconds:visible")).to_have_count(0)
        candidate = page.locator(".member.candidate")
        term, name = (
            candidate.locator(part).last.evaluate(FONT_SIZE) for part in ("tspan", ".name")
        )
        assert term > name


def test_an_early_press_shows_the_caption_instead_of_skipping_it(page: Page):
    page.clock.install()
    with running_lecture("election") as app:
        lecture = app.presentation
        page.goto(app.window.address)
        expect(page.locator("#slide .qr-code")).to_be_visible()
        caption = page.locator(".sentence > p").first
        for _ in range(2):
            page.keyboard.press("PageDown")
        expect(caption).to_have_text(lecture.parts[1].caption)
        page.clock.pause_at(page.evaluate("Date.now()") / 1000 + 1)
        page.keyboard.press("PageDown")
        expect(caption).to_have_css("opacity", "0")
        words = page.locator(".sentence").evaluate("row => getComputedStyle(row, ':after').content")
        assert words == '"The election timers are running down…"'
        page.keyboard.press("PageDown")
        expect(caption).to_have_text(lecture.parts[2].caption)
        assert lecture.position == 2


def test_a_detour_on_the_tiny_edition_has_a_race_and_no_new_cluster(page: Page):
    with running_lecture("election") as app:
        page.goto(app.window.address)
        expect(page.locator("#slide .qr-code")).to_be_visible()
        app.call_later(app.execute, PageCommand("go_to", str(LEADER_AT + 1)))
        caption = page.locator(".sentence > p").first
        expect(caption).to_contain_text("commits its no-op")
        expect(caption).to_be_in_viewport()
        page.keyboard.press("w")
        expect(page.get_by_role("button", name="Partition")).to_be_visible()
        expect(page.get_by_role("button", name=re.compile("New cluster|PreVote"))).to_have_count(0)
        for name in "Crash S2", "Play":
            page.get_by_role("button", name=name).click()
        expect(caption).to_contain_text("election timers run down")
        expect(page.locator(".member.leader")).to_contain_text("term 2")
        page.keyboard.press("Backspace")
        expect(caption).to_contain_text("commits its no-op")


def test_a_clicker_pages_through_the_slides(page: Page, tmp_path: Path):
    (tmp_path / "mine.txt").write_text("title: Mine\ncard: One\ncard: Two\ncard: Three")
    export_slides(str(tmp_path / "mine.txt"), str(tmp_path / "slides"))
    page.goto((tmp_path / "slides" / "index.html").as_uri())
    presses = [("PageDown", "Two"), ("End", "Three"), ("ArrowRight", "Three"), ("PageUp", "Two")]
    for key, title in presses:
        page.keyboard.press(key)
        expect(page.get_by_alt_text(title)).to_be_in_viewport(ratio=1)
    page.reload()
    expect(page.get_by_alt_text("Two")).to_be_in_viewport(ratio=1)
    printed = PdfReader(BytesIO(page.pdf(prefer_css_page_size=True)))
    assert [sheet.extract_text().strip() for sheet in printed.pages] == ["One", "Two", "Three"]


def test_a_result_stays_until_the_next_screen(page: Page):
    lecture = start_presentation("election")
    room = lecture.room
    while room.answer is None or not isinstance(lecture.parts[lecture.position + 1], FilmPart):
        lecture.go_forward()
    room.set_screen({"kind": "question"})
    with serve_room(room, port=0) as address:
        page.goto(projector_address(room, address))
        expect(page.locator("#options .right")).to_be_visible()
        page.evaluate(RECORD_TEXTS, "#options")
        lecture.go_forward()  # the page gets the next step before it gets the next screen
        expect(page.locator(".sentence > p").first).to_have_text(lecture.part.caption)
        assert {"✓" in text for text in page.evaluate("texts")} == {True}


def test_the_lectures_caption_returns_with_its_picture(page: Page):
    with running_lecture(FULL) as app:
        lecture = app.presentation
        page.goto(app.window.address)
        expect(page.locator("#slide .qr-code")).to_be_visible()
        steps = [at for at, part in enumerate(lecture.parts) if isinstance(part, ActionPart)]
        page.emulate_media(reduced_motion="reduce")  # an early press would only end an animation
        for _ in range(steps[2] + 1):
            page.keyboard.press("PageDown")
        caption = page.locator(".sentence > p").first
        expected = lecture.parts[steps[2]].caption
        expect(caption).to_have_text(expected)
        page.emulate_media(reduced_motion="no-preference")
        page.keyboard.press("w")
        page.get_by_label("Size").select_option("4")
        page.get_by_role("button", name="New cluster").click()
        expect(page.locator(".member")).to_have_count(4)
        page.keyboard.press("Backspace")
        expect(page.locator(".member")).to_have_count(3)
        assert caption.text_content().split() == expected.split()  # without waiting
