"""A class in real browsers: three telephones answer, lose the server, and look back."""

from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Locator, Page, expect

from learnetcd.stepping.session.session import Session, StepSize
from learnetcd_lectures.catalogue import lecture_names
from learnetcd_lectures.lecturer.presenter import Presenter
from learnetcd_lectures.page_commands import PageCommand
from learnetcd_lectures.parts import FilmPart, Question, QuestionPart
from learnetcd_lectures.presentation import Presentation
from learnetcd_lectures.room import Room
from learnetcd_lectures.room_server import lecturers_address, projector_address, serve_room
from learnetcd_lectures.terminal.app import LectureApp
from tests.lab.conftest import (
    PAGE_ERRORS,
    REQUESTED_URLS,
    external_requests,
    free_port,
    record_requests_and_errors,
)
from tests.lab.running_lecture import running_lecture
from tests.lab.test_lab import save_screenshot
from tests.lab.test_stage import SMALLEST_TEXT
from tests.lectures.helpers import FULL, SHORT, start_presentation
from tests.lectures.test_votes import TEXT, answered_prediction, give
from tests.support.waiting import TIMEOUT_S, wait_until

QUESTION = Question("Who stands <i>first</i>?", ("S1", "S2 & its timer", "S3"))


@pytest.fixture
def phones(browser: Browser) -> Iterator[list[Page]]:
    """Light, dark, and one whose owner has only a keyboard."""
    contexts = [
        browser.new_context(
            viewport={"width": 390, "height": 844}, color_scheme=scheme, reduced_motion="reduce"
        )
        for scheme in ("light", "dark", "light")
    ]
    pages = [context.new_page() for context in contexts]
    for page in pages:
        page.set_default_timeout(1000 * TIMEOUT_S)
        record_requests_and_errors(page)
    yield pages
    for context in contexts:
        context.close()


def wait_for_counts(page: Page, room: Room, counts: tuple[int, ...]) -> None:
    def has_counts() -> bool:
        page.evaluate("0")  # Playwright handles the page's events only during a call
        return room.counts() == counts

    wait_until(has_counts, room.counts)


def test_three_phones_follow_a_lecture_through_a_restart(phones: list[Page], tmp_path: Path):
    file, port, run = tmp_path / "class.room", free_port(), Session.open(seed=7)
    touched, dark, typed = phones
    room = Room(file)
    with serve_room(room, port=port) as address:
        for phone in phones:
            phone.goto(address)
        room.show(run)
        room.ask(QUESTION)
        for phone in phones:
            expect(phone.get_by_role("heading", name="Who stands <i>first</i>?")).to_be_visible()
            expect(phone.locator("#stage .follower")).to_have_count(3)
            assert phone.evaluate("document.documentElement.scrollWidth") <= 390
        touched.get_by_role("button", name="S2 & its timer").click()
        dark.get_by_role("button", name="S1").click()
        typed.keyboard.press("Tab")
        typed.keyboard.press("Enter")
        typed.keyboard.press("c")
        expect(typed.get_by_role("button", name="S3")).to_have_attribute("aria-pressed", "true")
        wait_for_counts(typed, room, (1, 1, 1))
        save_screenshot(touched, "class asked")

    expect(touched.locator("#trouble")).to_contain_text("The class is over")
    dark.get_by_role("button", name="S2 & its timer").click()
    expect(dark.locator("#trouble")).to_contain_text("not been sent yet")

    room = Room(file)
    with serve_room(room, port=port):
        for phone in phones:
            expect(phone.locator("#trouble")).to_be_hidden()
        wait_for_counts(typed, room, (0, 2, 1))
        run.forward(StepSize.CHANGE)
        room.show(run)
        expect(typed.locator("#card")).to_contain_text("Voting has closed")
        expect(typed.locator("#card button")).to_have_count(0)
        save_screenshot(typed, "class watches")
        room.reveal(1, "Its timer was the <shortest>.")
        expect(touched.locator("#heard")).to_have_text("Correct: B. Its timer was the <shortest>.")
        expect(typed.locator("#card")).to_contain_text("You chose C. The answer is B.")
        save_screenshot(dark, "class revealed")

        run.forward(StepSize.CHANGE)
        room.show(run)
        for phone in phones:
            expect(phone.locator("#stage .leader .name")).to_have_text("S2")
        save_screenshot(dark, "class goes on")
        typed.keyboard.press("ArrowLeft")
        expect(typed.locator("#place")).to_have_text("1 back")
        expect(typed.locator("#stage .candidate .name")).to_have_text("S2")
        typed.locator("#reason summary").click()
        expect(typed.locator("#reason p")).to_contain_text("term")
        typed.get_by_role("button", name="Latest").click()
        expect(typed.locator("#stage .leader .name")).to_have_text("S2")
    assert REQUESTED_URLS
    assert external_requests() == []
    assert PAGE_ERRORS == []


@pytest.fixture
def lecture(
    request: pytest.FixtureRequest, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> Iterator[LectureApp]:
    """A lecture, by default a short one, with its terminal running in a thread."""
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path))
    with running_lecture(getattr(request, "param", SHORT)) as app:
        yield app


def test_a_clicker_controls_a_lecture_on_the_projector(
    lecture: LectureApp, page: Page, phones: list[Page]
):
    phone, notes, _ = phones
    room = lecture.presentation.room
    page.emulate_media(reduced_motion="reduce")
    page.set_viewport_size({"width": 1920, "height": 1080})
    page.goto(lecture.window.address)
    expect(page.locator("#slide img")).to_be_visible()
    assert room.secret not in page.url
    page.keyboard.press("PageDown")
    expect(page.get_by_role("heading", name="Leader election")).to_be_visible()
    save_screenshot(page, "projector card")
    for _ in range(2):
        page.keyboard.press("PageDown")
    expect(page.locator("#options li")).to_have_text(["AS1", "BS2", "CS3"])
    expect(page.locator(".meter")).to_have_count(0)
    expect(page.locator(".milliseconds").first).to_contain_text("ms left")
    expect(page.locator("#hands")).to_contain_text("4 19 2")
    assert room.projectors.is_connected
    page.keyboard.press("p")
    expect(page.locator("#trouble")).to_contain_text("shows the answer")
    phone.goto(lecture.presenter.address)
    phone.get_by_role("button", name="S3").click()
    expect(page.locator("#answers")).to_have_text("1 answer")
    assert page.locator("body").evaluate(SMALLEST_TEXT) >= 28
    assert page.locator(".disc").first.bounding_box()["width"] >= 190
    save_screenshot(page, "projector question")

    # The lecturer's page leads too. The run plays the answer before the votes are shown.
    notes.goto(lecturers_address(room, lecture.presenter.address))
    expect(notes.locator("#preview .candidate .name")).to_have_text("S2")
    expect(notes.locator("#options li")).to_have_text(["AS10", "BS2 ✓ correct0", "CS31"])
    expect(notes.locator("#say")).to_have_text("Watch the timers run down.")
    assert room.secret not in notes.url
    save_screenshot(notes, "lecturer")
    notes.get_by_role("button", name="Next").click()
    expect(page.locator(".candidate .name")).to_have_text("S2")
    expect(page.locator("#options .right")).to_have_count(0)
    page.keyboard.press("PageDown")
    expect(page.locator("#options li")).to_have_text(["AS10", "BS2✓0", "CS31"])
    expect(phone.locator("#card")).to_contain_text("✕ your answer")
    expect(phone.locator("#card .why")).to_contain_text("Not C:")
    expect(page.locator("#why")).to_contain_text("Not C:")
    save_screenshot(page, "projector answer")
    page.keyboard.press("PageDown")
    expect(page.locator("#panel")).to_be_hidden()
    page.close()
    wait_until(lambda: not room.projectors.is_connected)
    assert PAGE_ERRORS == []


@pytest.mark.parametrize("lecture", ["election"], indirect=True)
def test_a_phone_shows_the_summary(lecture: LectureApp, phones: list[Page]):
    phone, presentation = phones[0], lecture.presentation
    phone.goto(lecture.presenter.address)
    expect(phone.get_by_role("heading", name="Leader election")).to_be_visible()
    for _ in presentation.parts:  # the first press removes the invitation
        presentation.room.on_key("next")
    points = [point.replace("**", "") for point in presentation.parts[-1].points]
    expect(phone.locator("#points li")).to_have_text(points)
    expect(phone.locator("#stage")).to_be_hidden()
    assert phone.evaluate(CUT_OFF, "#title, #points li") == []
    save_screenshot(phone, "phone summary")
    phone.get_by_role("button", name="Back").click()
    expect(phone.locator("#stage .leader .name")).to_have_text("S3")  # with the edited code
    expect(phone.locator("#slide")).to_be_hidden()
    assert PAGE_ERRORS == []


@pytest.mark.parametrize("lecture", ["lost-update"], indirect=True)
def test_the_projector_and_the_phones_follow_a_switch_to_raft(
    lecture: LectureApp, page: Page, phones: list[Page]
):
    phone = phones[0]
    page.emulate_media(reduced_motion="reduce")
    page.goto(lecture.window.address)
    phone.goto(lecture.presenter.address)
    expect(page.locator("#slide img")).to_be_visible()
    for _ in range(5):
        page.keyboard.press("PageDown")
    for screen in (page, phone):  # a phone that lags would pass the checks below too early
        expect(screen.locator("#question")).to_contain_text("Bob adds ash")
        expect(screen.locator("#stage").get_by_text("has web=oak", exact=True)).to_be_visible()
    save_screenshot(page, "projector board")
    for has_board in (False, False, False, True):  # Raft, the logs, a member, the store
        page.keyboard.press("r")
        for screen in (page, phone):
            card = screen.locator("#stage").get_by_text("has web=oak", exact=True)
            expect(card).to_be_visible(visible=has_board)
        save_screenshot(phone, f"phone board {has_board}")
    phone.get_by_role("button", name="oak and ash").click()
    expect(page.locator("#answers")).to_have_text("1 answer")
    assert PAGE_ERRORS == []


@pytest.mark.parametrize("lecture", [FULL], indirect=True)
def test_the_presenter_page_is_enough_for_a_class_with_detours(
    lecture: LectureApp, page: Page, phones: list[Page]
):
    phone, projector, _ = phones
    page.emulate_media(reduced_motion="reduce")
    page.set_viewport_size({"width": 1366, "height": 650})
    projector.set_viewport_size({"width": 1280, "height": 720})
    projector.goto(lecture.window.address)
    phone.goto(lecture.presenter.address)
    page.goto(lecturers_address(lecture.presentation.room, lecture.presenter.address))

    def click(name: str) -> None:
        page.get_by_role("button", name=name).click()

    def on_both(selector: str) -> list[Locator]:
        """The presenter's page may lag behind the projector, and an update closes its dialog."""
        return [projector.locator(selector), page.locator("#now").locator(selector)]

    expect(page.locator("#now h3")).to_have_text("Answer with your phone")
    for _ in range(5):
        click("Next")
    expect(page.locator("#hands")).to_be_visible()
    page.keyboard.type("4 19\n")  # too few counts, which the next attempt replaces
    page.keyboard.type("4 19 2\n\n ")
    expect(page.locator(".detour")).to_contain_text("The vote is open")
    expect(projector.locator("#answers")).to_contain_text("25 answers: ")

    page.locator('#now [data-target="member 2"]').click()
    save_screenshot(page, "detour menu")
    click("Crash S2")
    expect(phone.locator("#stage .crashed .name")).to_have_text("S2")
    expect(phone.locator("#card")).to_contain_text("The question waits")
    expect(phone.locator("#stage [data-target]")).to_have_count(0)
    for _ in range(5):
        page.keyboard.press("ArrowRight")
    for leader in on_both(".member.leader"):
        expect(leader).to_have_count(1)
    expect(projector.locator(".crashed .name")).to_have_text("S2")
    click("Why?")
    expect(projector.locator(".explanation")).to_contain_text("Raft §")
    save_screenshot(page, "detour why")

    click("What if")
    save_screenshot(page, "detour what if")
    dialog, picture = (page.locator(part).bounding_box() for part in (".what-if", "#now"))
    assert picture["x"] + picture["width"] <= dialog["x"]
    click("Restart S2")
    for crashed in on_both(".member.crashed"):
        expect(crashed).to_have_count(0)
    click("What if")
    click("Turn PreVote on")
    for marks in on_both(".marks"):
        expect(marks).to_have_text("PreVote on")
    page.locator(".clickable .member.leader").click()
    save_screenshot(page, "detour read")
    click("Read locally")
    for client in on_both(".client"):
        expect(client).to_contain_text("get x")

    click("What if")
    page.get_by_label("a row of terms").fill("1 2\n1 x 2\n1")
    click("Start from these logs")
    expect(page.locator("#trouble")).to_contain_text("'x'")
    click("What if")
    page.get_by_label("a row of terms").fill("1 2 4\n1 2\n1 2\n1\n1 3")
    save_screenshot(page, "detour dialog")
    click("Start from these logs")
    expect(projector.locator(".member")).to_have_count(5)
    projector.keyboard.press("?")
    expect(projector.locator(".explanation")).to_contain_text("S5")
    for grid in on_both(".log-grid"):
        expect(grid).to_contain_text("can win")
    save_screenshot(projector, "detour logs")
    click("What if")
    page.get_by_role("checkbox", name="S5").check()
    click("Partition")
    expect(projector.locator(".sentence")).to_contain_text("partition")

    click("Return to the lecture")
    expect(phone.locator("#card")).to_contain_text("Voting has closed")  # by the typed counts
    expect(phone.locator("#card button")).to_have_count(0)
    expect(projector.locator("#answers")).to_be_visible()
    expect(projector.locator("#answers")).to_contain_text("25 answers: ")
    expect(projector.locator(".candidate .name")).to_have_text("S2")
    expect(page.locator("#now [data-target]:focus")).to_have_count(0)
    page.keyboard.type("1 2 3\n.")  # some clickers send a period
    expect(projector.locator(".leader .name")).to_have_text("S2")
    assert PAGE_ERRORS == []


@pytest.mark.parametrize("lecture", [FULL], indirect=True)
def test_a_lecturer_leaves_the_cluster_running_with_the_mouse(lecture: LectureApp, page: Page):
    page.emulate_media(reduced_motion="reduce")
    page.set_viewport_size({"width": 1280, "height": 720})
    page.goto(lecture.window.address)

    def click(*names: str) -> None:
        for name in names:
            page.get_by_role("button", name=name).click()

    click("Next", "Next")
    expect(page.locator(".timer-race .remaining")).to_have_text(
        ["1,400 ms", "1,100 ms", "1,800 ms"]
    )
    click("Next", "Next", "Next")
    expect(page.locator("#panel")).to_be_visible()
    expect(page.locator(".timer-race")).to_have_count(0)

    click("What if")
    page.get_by_label("Size").select_option("4")
    click("New cluster", "Play", "Faster", "Faster", "Faster")
    expect(page.locator(".sentence > p").first).to_have_text(
        "Nothing more will happen, except heartbeats."
    )
    page.locator(".member.leader").click()
    click("Crash S")
    expect(page.locator(".member.leader")).to_contain_text("term 2")
    click("What if", "S1, ", "S2, ", "Partition")
    session = lecture.controller.session
    wait_until(lambda: len(session.view().cuts) == 8)
    click("Pause", "Undo")
    wait_until(lambda: not session.view().cuts)

    click("Return to the lecture")
    expect(page.locator("#panel")).to_be_visible()
    expect(page.locator(".member")).to_have_count(3)
    click("S1, ")
    expect(page.locator(".popup")).to_be_visible()
    lecture.call_later(lecture.act, "blank")  # like a card, it leaves the cluster as it is
    expect(page.locator(".popup")).to_be_hidden()
    assert PAGE_ERRORS == []


CUT_OFF = """selector => [...document.querySelectorAll(selector)].filter(element => {
  if (!element.checkVisibility()) return false;
  const box = element.getBoundingClientRect();
  const frame = element.closest(".screen")?.getBoundingClientRect()
    ?? new DOMRect(0, 0, innerWidth, innerHeight);
  return (element.matches("#notes, #votes, .slide") && element.scrollHeight > element.clientHeight)
    || box.left < frame.left || box.right > frame.right + 1
    || box.top < frame.top || box.bottom > frame.bottom + 1;
}).map(element => element.id || element.textContent)"""

LAID_OUT = "async () => { for (let n = 0; n < 3; n++) await new Promise(requestAnimationFrame) }"
"""A stage adapts to a new size in the following frames."""

PLACES = """() => JSON.stringify([...document.querySelectorAll(".member .halo")].map(halo => {
  const { x, y, width } = halo.getBoundingClientRect();
  return [x, y, width].map(pixels => Math.round(pixels / 4));
}))"""

IS_CENTERED = """() => {
  const middle = (element) => (({ x, width }) => x + width / 2)(element.getBoundingClientRect());
  const members = [...document.querySelectorAll(".member .halo")].map(middle);
  const ring = (Math.min(...members) + Math.max(...members)) / 2;
  return Math.abs(ring - middle(document.querySelector("#stage"))) < innerWidth / 50;
}"""

PRESENTER_PARTS = "#now, #preview, .disc, .tile, .sentence, .slide, #notes, #votes, footer button"


BOARD_PLACE = """board => {
  const { a: scale, f: top } = board.getScreenCTM();
  const room = board.closest(".picture").getBoundingClientRect();
  const fits = [...board.querySelectorAll(".part")].every(part => {
    const box = part.getBoundingClientRect();
    return box.top >= room.top && box.bottom <= room.bottom && box.right <= room.right;
  });
  return [scale, top, fits];
}"""


def projected_frames(
    name: str, page: Page, first: str = "#title", size: tuple[int, int] = (1280, 720)
) -> Iterator[Presentation]:
    """Give a lecture, and stop at each frame between its first and last card."""
    presentation = start_presentation(name)
    presenter = Presenter(presentation)
    page.emulate_media(reduced_motion="reduce")
    page.set_viewport_size({"width": size[0], "height": size[1]})
    with serve_room(presentation.room, port=0) as address:
        presenter.publish()
        page.goto(projector_address(presentation.room, address))
        expect(page.locator(first)).to_be_visible()
        for _ in presentation.parts[2:]:
            presenter.act("next")
            beat = presentation.spoilers.remove_from_beat(presentation.shown_run.view().beat)
            expect(page.locator(".sentence > p").first).to_have_text(beat.caption)
            has_question = presentation.room.screen["kind"] == "question"  # it arrives separately
            expect(page.locator("#panel")).to_be_visible(visible=has_question)
            page.evaluate(LAID_OUT)
            yield presentation


@pytest.mark.parametrize("name", ["election", "majority"])
def test_the_cluster_holds_still_on_the_projector(name, page, tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path))
    places = set()
    for presentation in projected_frames(name, page):
        if presentation.is_voting:  # nothing has been overwritten yet
            expect(page.locator(".tile > .was")).to_have_count(0)
        if presentation.is_voting and not page.locator(".logs-panel").count():
            assert page.evaluate(IS_CENTERED)  # nothing is beside it
        elif presentation.room.screen["kind"] != "card":
            places.add(page.evaluate(PLACES))
        if presentation.shown_run.view().beat.caption.startswith("S2's log is less"):
            expect(page.locator(".meter .no")).to_have_text(["S1", "S3"])
    assert len(places) == 1
    assert places != {"[]"}


@pytest.mark.parametrize("name", ["kubernetes", "locks", "lost-update"])
def test_the_boards_of_a_scene_share_one_large_scale(name, page, tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path))
    board = page.locator("svg.board")
    places = {}
    for presentation in projected_frames(name, page):
        *place, fits = board.evaluate(BOARD_PLACE)
        first = places.setdefault(presentation.spoilers.title, place)
        assert fits, presentation.part
        assert place == pytest.approx(first, rel=0.02), presentation.part
        assert board.evaluate(SMALLEST_TEXT) >= 20
        expect(page.locator("#answers")).to_be_hidden()  # nobody has voted
    films = {part.title for part in presentation.parts if isinstance(part, FilmPart)}
    assert len(places) == len(presentation.rehearsed.scenes) + len(films)


def test_an_old_projector_has_large_labels_that_are_whole(page, tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path))
    picture = page.locator("#stage .picture")
    for presentation in projected_frames("split-vote", page, size=(1024, 768)):
        if presentation.room.screen["kind"] in ("stage", "question"):
            assert picture.evaluate(SMALLEST_TEXT) >= 18
            room = picture.bounding_box()
            for tag in picture.locator(".tag").all():
                if box := tag.bounding_box():
                    assert box["y"] + box["height"] <= room["y"] + room["height"]


def test_stepping_back_keeps_a_phones_vote_and_removes_its_question(
    lecture: LectureApp, phones: list[Page], page: Page
):
    phone, other, _ = phones
    lecture.call_later(lecture.execute, PageCommand("go_to", "3"))
    page.emulate_media(reduced_motion="reduce")
    page.goto(lecture.window.address)
    for each in (phone, other):
        each.goto(lecture.presenter.address)
    phone.get_by_role("button", name="S3").click()
    expect(page.locator("#answers")).to_have_text("1 answer")
    page.keyboard.press("ArrowLeft")
    expect(phone.locator("#card")).to_be_hidden()
    save_screenshot(phone, "class before the question")
    lecture.call_later(lecture.act, "next")
    expect(phone.get_by_role("button", name="S3")).to_have_attribute("aria-pressed", "true")
    other.get_by_role("button", name="S2").click()
    expect(page.locator("#answers")).to_have_text("2 answers")
    save_screenshot(page, "projector question again")
    lecture.call_later(lecture.execute, PageCommand("counts", words="4 19 2"))
    expect(page.locator("#answers")).to_contain_text("25 answers: ")
    expect(page.locator("#poll img")).to_be_hidden()
    expect(other.locator("#card")).to_contain_text("Voting has closed. You chose B.")
    lecture.call_later(lecture.execute, PageCommand("counts", words="0 0 0"))
    other.get_by_role("button", name="S1").click()
    wait_for_counts(other, lecture.presentation.room, (1, 0, 1))
    lecture.call_later(lecture.act, "next")
    expect(page.locator(".candidate .name")).to_have_text("S2")
    lecture.call_later(lecture.act, "back")
    wait_until(lambda: lecture.presentation.is_voting)
    expect(phone.locator("#card")).to_contain_text("Voting has closed")  # its outcome was shown
    expect(phone.locator("#card button")).to_have_count(0)


def test_the_page_of_an_earlier_class_says_how_to_open_the_current_one(lecture, page: Page):
    page.goto(lecture.window.address.partition("#")[0] + "#" + "x" * 22)
    expect(page.locator("#trouble")).to_contain_text("press J")


def test_the_logs_are_enlarged_on_the_projector(page, tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path))
    frames = projected_frames("previous-term", page, first=".log-grid")
    assert min(page.locator(".log-grid").evaluate(SMALLEST_TEXT) for _ in frames) >= 24


@pytest.mark.parametrize(
    ("name", "place"),
    [("architecture", ".board"), ("snapshots", ".board"), ("snapshots", ".miniature")],
)
def test_a_click_on_a_member_of_a_board_opens_its_menu(name, place, page, tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path))
    with closing(projected_frames(name, page)) as frames:
        next(one for one in frames if one.room.screen["kind"] == "stage")
        page.locator(f'{place} [data-target="member 2"]').first.click()
        expect(page.locator(".menu").get_by_role("button", name="Crash").first).to_be_visible()


def test_the_presenter_page_jumps_to_a_card(
    page: Page, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
):
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path))
    with running_lecture("log-repair") as app:
        page.goto(app.window.address.replace("/stage#", "/notes/"))
        expect(page.locator("#now .slide h3")).to_have_text("Answer with your phone")
        page.get_by_role("button", name="Go to…").click()
        page.get_by_role("button", name="The follower's rules").click()
        expect(page.locator("#now .slide strong")).to_have_text(["conflict", "commit index"])


SPILLED = """() => {
  const box = document.querySelector("#now").getBoundingClientRect();
  const parts = document.querySelectorAll("#now :is(.disc, .tile, .part, .meter, .sentence > p)");
  const isOutside = part => {
    const { width, left, right, top, bottom } = part.getBoundingClientRect();
    const excess = [box.left - left, right - box.right, box.top - top, bottom - box.bottom];
    return width && Math.max(...excess) > 1;
  };
  const isCovered = !document.querySelector("#now .slide").hidden;
  return isCovered ? [] : [...parts].filter(isOutside).map(part => part.textContent);
}"""


@pytest.mark.parametrize(
    ("name", "width"), [("two-leaders", 320), ("election", 390), ("etcd-bugs", 360), ("locks", 430)]
)
def test_a_phone_shows_the_presenter_every_picture(name, width, phones, tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path))
    phone, presentation = phones[0], start_presentation(name)
    presenter = Presenter(presentation)
    phone.set_viewport_size({"width": width, "height": 740})
    with serve_room(presentation.room, port=0) as address:
        presenter.publish()
        phone.goto(lecturers_address(presentation.room, address))
        for step in range(2, len(presentation.parts) + 1):
            presenter.act("next")
            expect(phone.locator("#position")).to_have_text(f"{step} of {len(presentation.parts)}")
            phone.evaluate(LAID_OUT)
            assert phone.evaluate(SPILLED) == [], step
            assert phone.evaluate("document.documentElement.scrollWidth") <= width
            expect(phone.locator("#next")).to_be_in_viewport(ratio=1)
    assert PAGE_ERRORS == []


@pytest.mark.parametrize(("choice", "answers"), [("Keep the votes", 2), ("Vote again", 0)])
def test_the_presenter_page_shows_both_wordings(choice, answers, phones, tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path))
    answered_prediction()
    presenter = give(TEXT.replace("with all votes", "with <no> votes"))
    phone, room = phones[0], presenter.presentation.room
    room.on_key = presenter.act
    with serve_room(room, port=0) as address:
        phone.goto(lecturers_address(room, address))
        expect(phone.locator("#wordings > ol")).to_contain_text(["all votes (1)", "<no> votes"])
        phone.get_by_role("button", name=choice).click()
        expect(phone.locator("#answers")).to_have_text(f"{answers} answers")
        expect(phone.locator("#options")).to_contain_text("with <no> votes")


LONG_LINES = "- words that take up two lines of the panel beside the picture\n" * 8
LONG_LECTURE = f"""title: Long
card: {"A long title " * 6}
{LONG_LINES}
scene: first-leader
.
ask: {"A long question " * 6}
{LONG_LINES}
"""


def test_the_projector_fits_any_window(page: Page, tmp_path: Path, monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path))
    (tmp_path / "long.txt").write_text(LONG_LECTURE)
    presentation = start_presentation(str(tmp_path / "long.txt"))
    presenter = Presenter(presentation)
    page.emulate_media(reduced_motion="reduce")
    with serve_room(presentation.room, port=0) as address:
        page.goto(projector_address(presentation.room, address))
        for position, shown in ((0, "#points li"), (3, "#options li")):
            presentation.go_to(position)
            presenter.publish()
            expect(page.locator(shown).first).to_be_visible()
            # 1280x720 at a zoom of 150% and 200%, and an old projector.
            for width, height in ((853, 480), (640, 360), (800, 600)):
                page.set_viewport_size({"width": width, "height": height})
                page.evaluate(LAID_OUT)
                assert page.evaluate(CUT_OFF, f".le-stage, .disc, h1, h2, #hands, {shown}") == []


@pytest.mark.parametrize("name", [*lecture_names(), "9"])  # chapter 9 has the longest options
def test_every_question_fits_a_phone_and_a_laptop(
    name: str, page: Page, phones: list[Page], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
):
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path))
    phone, presentation = phones[0], start_presentation(name)
    presenter = Presenter(presentation)
    phone.set_viewport_size({"width": 390, "height": 664})
    page.emulate_media(reduced_motion="reduce")
    page.set_viewport_size({"width": 1366, "height": 650})  # 768, less the browser's own bars
    with serve_room(presentation.room, port=0) as address:
        phone.goto(address)
        page.goto(lecturers_address(presentation.room, address))
        for index, part in enumerate(presentation.parts):
            if index and not isinstance(part, QuestionPart):
                continue
            presentation.go_to(index)
            presenter.publish()
            expect(page.locator("#position")).to_have_text(
                f"{index + 1} of {len(presentation.parts)}"
            )
            page.evaluate(LAID_OUT)
            assert page.evaluate(CUT_OFF, PRESENTER_PARTS) == []
            if isinstance(part, QuestionPart):
                expect(phone.locator("#card button .words")).to_have_text(part.question.options)
                assert phone.evaluate(CUT_OFF, "#question, #card button") == []
                for button in phone.locator("#card button").all():
                    button.click(trial=True)  # nothing covers it
                expect(phone.locator("#reason")).to_be_hidden()
                expect(phone.locator("#stage")).to_be_visible(visible=not name.isdigit())
                expect(phone.locator("#stage :is(.meter, .conflicts, .violation)")).to_have_count(0)
                save_screenshot(phone, f"phone {name} {index}")
            save_screenshot(page, f"presenter {name} {index}")
    assert PAGE_ERRORS == []
