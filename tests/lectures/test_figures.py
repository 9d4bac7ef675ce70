"""A card's picture or listing: its line, its errors, and where it appears."""

from base64 import b64decode
from pathlib import Path
from xml.etree import ElementTree

import pytest

from learnetcd.util.input_limits import PICTURE
from learnetcd_lectures.figures.chapter_figures import ChapterFigure, find_figure
from learnetcd_lectures.figures.image import SVG, Image
from learnetcd_lectures.lecture import InvalidLectureError, parse
from learnetcd_lectures.rehearsal import RehearsedLecture, rehearse
from learnetcd_lectures.room_server import serve_room
from learnetcd_lectures.slides.deck import draw_slides
from tests.lectures.helpers import start_presentation, terminal_after
from tests.lectures.test_room_server import port_of, send_request
from tests.support.paths import ROOT

PNG = ROOT / "docs/lecture.png"
JPEG = ROOT / "book/learnetcd_book/theme/previews/index.jpg"
DRAWING = '<svg xmlns="http://www.w3.org/2000/svg"><title>A disk</title><script>x</script></svg>'


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    (tmp_path / "my disk.PNG").write_bytes(PNG.read_bytes())
    (tmp_path / "photo.jpeg").write_bytes(JPEG.read_bytes())
    (tmp_path / "half.png").write_bytes(PNG.read_bytes()[:2000])
    (tmp_path / "disk.svg").write_text(DRAWING)
    (tmp_path / "open.svg").write_text(DRAWING.removesuffix("</svg>"))
    (tmp_path / "bare.svg").write_text("<svg/>")
    (tmp_path / "words.png").write_text("not a picture")
    (tmp_path / "retry.go").write_text("for {\n\tput()\n}\n")
    (tmp_path / "long.py").write_text("pass\n" * 41)
    (tmp_path / "wide.py").write_text("x" * 150)
    (tmp_path / "padded.py").write_text("pass" + " " * 200)
    (tmp_path / "link.svg").write_text(DRAWING.replace("<title>", '<image href="a.png"/><title>'))
    start_with_thumbnail = b"\xff\xd8\xff\xe1\x00\x08\xff\xd8\xff\xda\xff\xd9"
    (tmp_path / "half.jpg").write_bytes(start_with_thumbnail + JPEG.read_bytes()[2:2000])
    with (tmp_path / "huge.jpg").open("wb") as file:
        file.truncate(PICTURE.maximum + 1)
    return tmp_path


def with_card(lines: str, folder: Path) -> RehearsedLecture:
    return rehearse(parse("mine", f"title: Mine\ncard: Disks\n{lines}"), folder)


@pytest.mark.parametrize(
    ("lines", "media_type", "description"),
    [
        ("figure: my disk.PNG Eight sectors", "image/png", "Picture: Eight sectors"),
        ('Figure: "my disk.PNG"', "image/png", "Picture: my disk.PNG"),
        ("![A rack](photo.jpeg)\n- a\n- b\n- c", "image/jpeg", "Picture: A rack"),
        ("- a point\nfigure: disk.svg", SVG, "A disk"),
        ("code: padded.py", SVG, "pass"),
        ("code: retry.go", SVG, "for {\n    put()\n}"),
        ("code: learnetcd.tiny.raft:Raft.tick", SVG, "def tick("),
        ("code:\n```nolang\n# a < b\n\n  - card: x\n```\n- a", SVG, "# a < b\n\n  - card: x"),
    ],
)
def test_a_card_has_its_image_on_its_slide(folder: Path, lines, media_type, description):
    rehearsed = with_card(lines, folder)
    (card,) = rehearsed.parts
    assert rehearsed.warnings == ()
    assert card.image.media_type == media_type
    assert card.image.description.startswith(description)
    (slide,) = draw_slides(rehearsed, folder)
    assert ElementTree.fromstring(slide.svg).find("{*}image").get("href") == card.image.data_url
    assert "<script" not in slide.svg


@pytest.mark.parametrize(
    ("lines", "message"),
    [
        ("figure: gone.png", "line 3: .*gone.png cannot be read"),
        ("figure: disk.jpg", "Did you mean 'disk.svg'"),
        ("figure: huge.jpg", "over the limit of 10 MB"),
        ("figure: half.png", "truncated"),
        ("figure: half.jpg", "truncated"),
        ("figure: words.png", "not a PNG, JPEG or SVG"),
        ("figure: open.svg", "not valid SVG"),
        ("figure: bare.svg", "Add xmlns"),
        ("figure: slides.pdf", "expected a PNG, JPEG or SVG"),
        ("figure: disk.svg\ncode: retry.go", "line 4: a card has room for one"),
        ("scene: split\nfigure: disk.svg", "belongs on a card"),
        ("picture: disk.svg", "use `figure:`"),
        ("image: disk.svg", "use `figure:`"),
        ("```python\ndef f():\n    pass\n```", r"^[^\n]*line 3: .*a `code:` line above it.*$"),
        ("code: long.py", "41 lines"),
        ("code:\n- a point", "needs a file"),
        ("code:\n```\npass", "never ends"),
        ("code:\n```\n```", "empty"),
    ],
)
def test_a_bad_figure_is_reported_before_the_class(folder: Path, lines: str, message: str):
    with pytest.raises(InvalidLectureError, match=message):
        with_card(lines, folder)


@pytest.mark.parametrize(
    ("lines", "message"),
    [
        ("figure: link.svg", "links to 'a.png'"),
        ("code: wide.py", "too small"),
        ("code: learnetcd.tiny.raft:Raft.gone", "shows no code"),
        ("code: learnetcd.gone.raft:Raft", "shows no code"),
        ("code: learnetcd.tiny.raft:Raft", "room for 40 lines"),
        ("```yaml\n- name: etcd\n```", "a `code:` line above it"),
    ],
)
def test_a_card_that_will_look_wrong_opens_with_a_warning(folder: Path, lines, message):
    (warning,) = with_card(lines, folder).warnings
    assert warning.startswith("line 3: ")
    assert message in warning


@pytest.mark.parametrize("keyword", ["figure", "code"])
@pytest.mark.parametrize(
    ("name", "pasted"),
    [
        ("a b.svg", "'img/a b.svg'"),
        ("a b.svg", "“img/a b.svg”"),
        ("a b.svg", r"img/a\ b.svg"),
        ("a b.svg", "{url}/img/a%20b.svg"),
        ("a.svg copy.svg", '"img/a.svg copy.svg"'),
        ("a.svg", "~/img/a.svg"),
        ("a.svg", "\u202aimg\\a.svg"),
        ("9.41\u202fAM #2\u200b.svg", "img/9.41\u202fAM #2\u200b.svg"),
        ("cafe\u0301.svg", "img/café.svg"),
    ],
)
def test_a_files_name_works_as_it_is_pasted(tmp_path: Path, monkeypatch, keyword, name, pasted):
    monkeypatch.setenv("HOME", str(tmp_path))
    (tmp_path / "img").mkdir()
    (tmp_path / "img" / name).write_text(DRAWING)
    (card,) = with_card(f"{keyword}: {pasted.format(url=tmp_path.as_uri())}", tmp_path).parts
    assert "A disk" in card.image.description


def test_a_drawing_keeps_its_shape_and_its_light_colors_on_a_slide():
    style = "svg{color-scheme: light dark} @media (prefers-color-scheme: dark){}"
    drawing = f'<!-- <svg > --><svg width="1in" height="200"><style>{style}</style></svg>'
    _, _, encoded = Image(SVG, drawing.encode(), "").data_url.partition(",")
    root = ElementTree.fromstring(b64decode(encoded))
    assert root.get("viewBox") == "0 0 96 200"
    assert "dark" not in root.findtext("style")


def test_a_slide_has_styles_and_numbers_instead_of_markdown(tmp_path: Path):
    rehearsed = with_card("1. Call `a<b` **first**\n- 2. Wait 2**3 or 2**4 s & go", tmp_path)
    (slide,) = draw_slides(rehearsed, tmp_path)
    assert slide.words == "Disks 1. Call a<b first 2. Wait 2**3 or 2**4 s & go"
    spans = ElementTree.fromstring(slide.svg).iterfind(".//{*}tspan")
    styles = [(span.text, *span.attrib) for span in spans]
    assert styles == [("a<b", "font-family"), ("first", "font-weight")]


def test_the_terminal_scrolls_to_the_end_of_a_long_listing(tmp_path: Path):
    listing = "\n".join(f"step_{number}()" for number in range(1, 29))
    (tmp_path / "mine.txt").write_text(f"title: A\ncard: B\ncode:\n```\n{listing}\n```\ncard: C")
    screen = terminal_after(start_presentation(str(tmp_path / "mine.txt")), "down")
    assert "step_28()" in screen
    assert "scroll this slide" in screen


def test_clients_and_fences_keep_their_meaning(tmp_path: Path):
    parts = with_card("```\nscene: first-leader\nCode: put S1 x=1\n```", tmp_path).parts
    assert parts[-1].line == "Code: put S1 x=1"


def test_a_figure_is_found_after_its_chapter_has_moved_and_reworded_it():
    captions = ["The key index", "The second sync switches trees", "The first sync saves a copy"]
    figures = [ChapterFigure(caption, Image(SVG, b"", "")) for caption in captions]
    assert find_figure(figures, "First sync: the copies are on disk") is figures[2]
    assert find_figure(figures, "third sync") is None


@pytest.mark.parametrize(
    "words",
    [
        "Meta page 0 leads to revisions 2, 11. The file has 5 pages, with 1 free.",
        "page 0, revisions 2, 11, 5 pages",
    ],
)
def test_the_words_of_a_released_caption_still_find_its_figure(words: str, tmp_path: Path):
    rehearsed = with_card(f"figure: 23 {words}", tmp_path)
    current = with_card("figure: 23 defragmentation", tmp_path)
    assert rehearsed.parts[0].image == current.parts[0].image
    assert rehearsed.warnings == current.warnings == ()


@pytest.mark.parametrize(
    ("words", "has_rival"),
    [
        ("first sync", False),
        ("sync", True),
        ("Meta page 1 leads to revisions 2-10. The file has 9 pages, with 3 free.", False),
        ("Meta page 1 points to revisions 2-10 in a file of nine pages, 3 of them free.", True),
    ],
)
def test_words_that_fit_two_figures_get_a_warning(words: str, has_rival: bool, tmp_path: Path):
    rehearsed = with_card(f"figure: 23 {words}", tmp_path)
    assert rehearsed.parts[0].image
    assert bool(rehearsed.figure_warnings) == has_rival


def test_a_lecture_still_opens_if_a_chapter_has_lost_its_figure(tmp_path: Path):
    rehearsed = with_card("figure: 23 a flying elephant", tmp_path)
    assert rehearsed.parts[0].image is None
    (warning,) = rehearsed.warnings
    assert with_card(warning.splitlines()[-1], tmp_path).parts[0].image


def test_the_terminal_describes_a_picture_that_only_the_lecturer_can_fetch(folder: Path):
    (folder / "mine.txt").write_text(f"title: Mine\ncard: Disks\nfigure: {folder / 'disk.svg'}")
    lecture = start_presentation(str(folder / "mine.txt"))
    assert "A disk" in terminal_after(lecture)
    room = lecture.room
    digest = room.screen["image"]["digest"]
    with serve_room(room, port=0) as address:
        port = port_of(address)
        assert send_request(port, "GET", f"/images/{room.secret}/{digest}") == (200, DRAWING)
        for path in (f"/images/guess/{digest}", f"/images/{room.secret}/mine.txt", "/disk.svg"):
            assert send_request(port, "GET", path)[0] == 404
