"""A lecture as slides: what they show, and which files they may replace."""

import re
from collections.abc import Iterator
from pathlib import Path
from xml.etree import ElementTree

import pytest

from learnetcd.cli import main
from learnetcd.views.figures.images.stage_layout import prose_width
from learnetcd_lectures.slides.deck import TEXT_AREA, draw_slides
from tests.lectures.helpers import rehearsed_lecture

LECTURE = """title: <i>Mine</i>
# A secret note.
card: <script>alert("x")</script> & more
scene: first-leader
. .
" S1 votes for S2.
ask: When does S2 lead?
- soon: S2 leads and not S3 term 1
why: Two votes are enough.
- late: S2 leads and S3 term 1
.
" S2 has won.
"""


@pytest.fixture(autouse=True)
def in_empty_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def write(text, name="mine.txt"):
    Path(name).write_text(text, "utf-8")
    return main(["class", name, "--slides", "out"])


def files():
    return {path.name: path.read_text("utf-8") for path in sorted(Path("out").iterdir())}


def lines_of(svg):
    return list(ElementTree.fromstring(svg).iterfind(".//{*}text"))


def words_of(svg):
    return " ".join(" ".join("".join(line.itertext()) for line in lines_of(svg)).split())


def test_a_members_picture_is_large_and_keeps_its_size_when_a_client_appears():
    assert write("title: A\napi: v3\nscene: ack-after-sync\nAnn: put S1 x=1\nsettle") == 0
    slides = [svg for name, svg in files().items() if name.endswith(".svg")]
    (scale,) = {re.search(r"scale\((.+?)\)", svg)[1] for svg in slides}
    assert 13 * float(scale) >= 19


def test_each_part_is_a_slide_without_notes_or_spoilers():
    assert write(LECTURE) == 0
    *images, index = files().values()
    card, opening, vote, question, outcome, answer = map(words_of, images)
    assert card == '<script>alert("x")</script> & more'
    assert opening.count("follower") >= 3
    assert vote.endswith("S1 votes for S2 .")
    assert question.endswith("When does S2 lead? A soon B late")
    assert "candidate" in question
    assert "votes" not in question
    assert "leader" in outcome
    assert "majority" in outcome
    assert "Time until election timeout" not in question
    assert answer == "When does S2 lead? A soon ✓ Two votes are enough. B late"
    assert index.count("<img ") == len(images)
    assert not any(text in "".join(files().values()) for text in ("secret", "<script>", "<i>"))
    assert "dashoffset" not in "".join(images), "LibreOffice would show every timer as full"
    assert not Path("state").exists(), "no class took place"


def test_a_slide_has_the_labels_and_marks_of_the_projector():
    steps = "run until S2 leads\nrun 500 ms\nrule own-term off\nput S2 x=1\nrun 500 ms\n"
    assert write(f"title: Mine\nscene: first-leader\n{steps}") == 0
    *images, _ = files().values()
    *_, idle, _, _, written = map(words_of, images)
    assert "Time until election timeout" in idle
    assert "S2 leader: no timer" in idle
    assert "log" in written.split()
    assert "rule off: own-term" in written
    assert "line-through" not in "".join(images)


def test_a_poll_has_one_slide():
    assert write("title: Mine\nask: Pace?\n- slow\n- fast\n") == 0
    assert list(files()) == ["01.svg", "index.html"]


def test_long_text_stays_on_its_slide():
    points = f"- {'Wide WORDS, ' * 20}\n- {'M' * 200}\n- {'漢字' * 60}\n"
    assert write(f"title: Mine\ncard: Long\n{points}") == 0
    svg = files()["01.svg"]
    assert words_of(svg).count("M") == 200
    for line in lines_of(svg):
        width = prose_width(line.text, float(line.get("font-size")))
        assert float(line.get("x", 0)) + width <= TEXT_AREA.width + 10  # sizes are rounded
        assert float(line.get("y")) <= TEXT_AREA.height


def test_writing_again_replaces_only_the_earlier_slides():
    assert write("title: Mine\ncard: One\ncard: Two\n") == 0
    Path("out/99.svg").write_text("my own")
    assert write("title: Mine\ncard: New\n") == 0
    assert list(files()) == ["01.svg", "99.svg", "index.html"]
    assert words_of(files()["01.svg"]) == "New"


@pytest.mark.parametrize("obstacle", ["own page", "edited slide", "other lecture"])
def test_nothing_is_written_if_another_file_is_in_the_way(obstacle, capsys):
    assert write("title: A\ncard: Old\n", "b.txt" if obstacle == "other lecture" else "a.txt") == 0
    if obstacle == "own page":
        Path("out/index.html").write_text("my course")
    elif obstacle == "edited slide":
        Path("out/01.svg").write_text(files()["01.svg"].replace("Old", "Edited"), "utf-8")
    before = files()
    assert write("title: A\ncard: New\ncard: Newer\n", "a.txt") == 2
    assert "already exists" in capsys.readouterr().err
    assert files() == before


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        (["--slides", "election"], "needs a lecture and a folder"),
        (["mine.txt", "--slides", "mine.txt"], "is a file"),
        (["mine.txt", "--slides", "mine.txt/out"], "cannot be written"),
    ],
)
def test_a_wrong_destination_is_reported(arguments, message, capsys):
    Path("mine.txt").write_text("title: Mine\ncard: One\n")
    assert main(["class", *arguments]) == 2
    assert message in capsys.readouterr().err


def type_sizes(shape: ElementTree.Element, size: float = 0, scale: float = 1) -> Iterator[float]:
    size = float(shape.get("font-size", size))
    for factor in re.findall(r"scale\(([\d.]+)", shape.get("transform", "")):
        scale *= float(factor)
    if shape.tag.endswith("}text"):
        yield size * scale
    for child in shape:
        yield from type_sizes(child, size, scale)


def test_the_labels_of_a_long_log_are_large_even_beside_a_question():
    for slide in draw_slides(rehearsed_lecture("wal"), Path()):
        assert min(type_sizes(ElementTree.fromstring(slide.svg))) >= 19, slide.words
