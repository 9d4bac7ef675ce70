"""The printed book's figures: their places, their sizes and their alternative text."""

import json
import re
from io import BytesIO

import pytest
import typst
from pypdf import PdfReader

from learnetcd import Cluster
from learnetcd.views.figures.canvas.figure import Figure
from learnetcd_book.printed import document, figures, markup
from learnetcd_book.printed.alternative_text import describe_figure
from learnetcd_book.printed.placement import FLOATING_FILE, place_figures
from learnetcd_book.printed.raft_page import raft_on_one_page
from learnetcd_book.workspace import Workspace
from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.content.lesson import ScenePart
from learnetcd_lessons.jupyter.plot_output import title_lines
from learnetcd_lessons.maps.todays_etcd import draw_read, draw_write
from learnetcd_lessons.terminal.output import stored_outputs

PAGE_HEIGHT = 711
"""The room for text, in points."""


@pytest.fixture
def typeset(tmp_path):
    """A function that returns the PDF of some markup, and the keys of its floating figures."""

    def run(body):
        work = Workspace(tmp_path)
        head = f'{document.IMPORT}#show: book\n#chapter-number.update("1")\n'
        work.write(document.layout_files() | {"book.typ": head + body})
        compiler = typst.Compiler(str(tmp_path / "book.typ"))
        place_figures(compiler, work)
        pdf, warnings = compiler.compile_with_warnings(format="pdf")
        assert warnings == []
        return PdfReader(BytesIO(pdf)), json.loads((tmp_path / FLOATING_FILE).read_text())

    return run


def filler(name, height):
    return f"#block(height: {height}pt, breakable: false)[{name}]\n\n"


def figure(key, height):
    return f'#numbered-figure("{key}", [{filler("drawing", height)}], [{key}])\n\n'


def order(reader, *words):
    """The given words on each page, from top to bottom."""
    pages = []
    for page in reader.pages:
        found = []

        def visit(text, matrix, text_matrix, *_, found=found):
            y = text_matrix[5] * matrix[3] + matrix[5]
            found.extend((-y, word) for word in words if word in text)

        page.extract_text(visitor_text=visit)
        pages.append([word for _, word in sorted(found)])
    return pages


def alternative_texts(element):
    element = element.get_object()
    if isinstance(element, list):
        return [text for child in element for text in alternative_texts(child)]
    if not isinstance(element, dict):
        return []
    if element.get("/S") == "/Figure":
        return [element.get("/Alt", "")]
    return alternative_texts(element["/K"]) if "/K" in element else []


@pytest.mark.parametrize(
    ("text_height", "pages"),
    [
        (100, [["before", "alpha", "after"]]),
        (500, [["before", "after"], ["alpha"]]),  # the text fills the gap
        (660, [["before"], ["alpha", "after"]]),  # the gap is small
    ],
)
def test_a_figure_floats_only_forward_and_only_to_fill_a_gap(typeset, text_height, pages):
    reader, _ = typeset(filler("before", text_height) + figure("alpha", 300) + "after")
    assert order(reader, "before", "alpha", "after") == pages


def test_a_small_figure_does_not_overtake_a_floating_one(typeset):
    reader, floating = typeset(filler("before", 400) + figure("alpha", 400) + figure("beta", 50))
    assert (order(reader, "alpha", "beta"), floating) == ([[], ["alpha", "beta"]], ["alpha"])


def test_text_fills_the_page_of_a_floating_figure_if_the_next_figure_does_not_fit(typeset):
    figures_in_a_row = figure("alpha", 400) + figure("beta", 400)
    reader, _ = typeset(filler("before", 550) + figures_in_a_row + filler("after", 200))
    assert order(reader, "alpha", "beta", "after") == [[], ["alpha", "after"], ["beta"]]


def test_a_figure_does_not_float_into_the_closing_sections(typeset):
    reader, _ = typeset(filler("before", 500) + figure("alpha", 300) + "#closing[Summary][]")
    assert order(reader, "alpha", "Summary") == [[], ["alpha", "Summary"]]


def test_a_chapters_last_page_has_more_than_a_few_lines(typeset):
    closing = markup.call("closing", filler("Summary", 80), filler("terms", 80) + "reading")
    reader, _ = typeset(filler("before", 520) + closing)
    assert order(reader, "Summary", "terms", "reading") == [["Summary"], ["terms", "reading"]]


@pytest.mark.parametrize(
    "block",
    [
        markup.listing("first\n" + "line\n" * 25 + "last"),
        markup.blocks("|head|\n|-|\n|first|\n" + "|row|\n" * 15 + "|last|"),
        markup.blocks("|head|\n|-|\n|first|\n" + f"|{'word ' * 150}|\n" * 3 + "|last|"),
    ],
    ids=["listing", "many rows", "tall rows"],
)
def test_a_long_block_flows_around_a_floating_figure(typeset, block):
    reader, _ = typeset(filler("before", 500) + figure("alpha", 220) + block)
    assert order(reader, "alpha", "first", "last") == [["first"], ["alpha", "last"]]


def test_a_floating_figure_does_not_cut_an_exercise_in_two(typeset):
    exercise = f"#exercise([], [], [], [{filler('first', 100)}{filler('last', 200)}], [])"
    reader, _ = typeset(filler("before", 500) + figure("alpha", 220) + exercise)
    assert order(reader, "alpha", "first", "last") == [[], ["alpha", "first", "last"]]


def test_a_transcript_breaks_between_its_commands(typeset):
    text = "$ first\n" + "OK\n" * 3 + "$ txn\n" + "line\n" * 12 + "last"
    reader, _ = typeset(filler("before", PAGE_HEIGHT - 110) + markup.listing(text, "console"))
    assert order(reader, "first", "txn", "last") == [["first"], ["txn", "last"]]


def test_a_short_list_stays_on_one_page(typeset):
    steps = markup.blocks("1. first\n2. second\n3. third\n4. last")
    reader, _ = typeset(filler("before", PAGE_HEIGHT - 35) + steps)
    assert order(reader, "first", "last") == [[], ["first", "last"]]


def test_a_figure_does_not_float_past_the_end_of_a_chapters_main_part(typeset):
    end = markup.blocks("You're ready for chapter 2.")
    reader, _ = typeset(filler("before", 500) + figure("alpha", 300) + end)
    assert order(reader, "alpha", "ready") == [[], ["alpha", "ready"]]


def test_a_page_does_not_end_with_a_listings_comments(typeset):
    code = markup.listing("first\n" * 4 + "# comment\n" * 8 + "last\n" * 4)
    reader, _ = typeset(filler("before", PAGE_HEIGHT - 100) + code)
    assert [{*page} for page in order(reader, "first", "comment")] == [{"first"}, {"comment"}]


@pytest.mark.parametrize(("text_height", "has_pointer"), [(100, False), (500, True)])
def test_a_figure_without_a_lead_in_gets_a_pointer_if_it_floats(typeset, text_height, has_pointer):
    reader, _ = typeset(figures.with_references(filler("before", text_height) + figure("a", 300)))
    text = " ".join(reader.pages[0].extract_text().split())
    assert ("Figure 1.1 is on page 2" in text) == has_pointer


def test_a_listings_picture_has_a_number_and_one_caption(typeset):
    cluster = Cluster(3)
    cluster.put("x", "1")
    picture = cluster.draw("stage")
    reader, _ = typeset(figures.diagram(picture, '"a"'))
    text, caption = ("".join(one.split()) for one in (reader.pages[0].extract_text(), picture.text))
    text = text.replace("\N{RIGHT SINGLE QUOTATION MARK}", "'")
    assert text.count(caption) == 1
    assert f"Figure1.1.{caption}" in text


def test_the_caption_of_a_run_is_also_true_on_the_page_after_its_code():
    cluster = Cluster(3)
    cluster.put("x", "1")
    printed = figures.diagram(cluster.draw("space-time"), '"a"')
    assert "The run as a sequence diagram." in printed


def test_two_diagrams_in_a_row_share_a_page_and_have_a_number_each(typeset):
    pair = figures.diagram_pair(draw_write(), draw_read(), '"maps"')
    reader, _ = typeset(filler("before", 300) + pair + figure("a", 300))
    assert order(reader, "1.1", "1.2", "1.3") == [[], ["1.1", "1.2"], ["1.3"]]


@pytest.mark.parametrize("paper", ["a4", "us-letter"])
def test_raft_fits_on_one_page_which_a_link_names(typeset, paper):
    link = markup.blocks("See [it](raft_on_one_page.ipynb).")
    reader, _ = typeset(f'#set page(paper: "{paper}")\n{link}{raft_on_one_page()}')
    before, page = ("".join(page.extract_text().split()) for page in reader.pages)
    assert "Seeit(page2)." in before
    assert "one-change" in page


@pytest.mark.parametrize(("words", "marks"), [(20, 0), (21, 1), (45, 2)])
def test_each_continuation_of_a_line_of_code_is_marked(typeset, words, marks):
    reader, _ = typeset(markup.listing("word " * words))
    assert reader.pages[0].extract_text().count("↪") == marks


def test_a_plot_has_its_title_as_its_caption_and_not_in_its_picture():
    *_, plot = (each.value for each in stored_outputs(chapter_by_number(3)).values() if each.value)
    title = plot.text.partition(". ")[0]
    printed = figures.diagram(plot, '"key"')
    assert printed.endswith(f"[{markup.inline(f'{title}.')}])\n\n")
    *_, line = title_lines(title)
    baseline = re.search(rf"<!-- {line} -->\s*<g transform=.translate\(\S+ ([\d.]+)", plot.svg)
    top = re.search(r'viewBox=\\"0 (\d+)', printed)
    assert float(baseline[1]) + 3 < int(top[1])  # 3 points are for the descenders


def test_an_exercise_does_not_overflow_the_room_below_a_floating_figure(typeset):
    lines = "\\ ".join(["line"] * 9)
    names = ["first", "second", "third", "fourth"]
    questions = "".join(f"#prediction(1, [{name}], [{lines}])" for name in names)
    exercise = f"#exercise([Exercise], [], [], [{questions}], [])"
    reader, _ = typeset(filler("before", 500) + figure("alpha", PAGE_HEIGHT - 110) + exercise)
    assert order(reader, "alpha", *names) == [[], ["alpha"], names]


@pytest.mark.parametrize(
    ("text", "ending"),
    [
        ("Here is a run:", 'a run ("#next-figure#")."])'),
        ("It restarts (chapter 6).", '6; see "#next-figure#")."])'),
        ("The plot shows more:", '"#next-figure#" shows more."])'),
        ("Who wins?", 'wins? "#next-figure#" shows the answer."])'),
        ("Call `a_function_with_a_long_name` twice:", 'twice ("#next-figure#")."])])'),
        ("> A rule.", 'A rule."])'),
    ],
)
def test_the_paragraph_before_a_figure_refers_to_it(text, ending):
    body = markup.blocks(text, leads_in=True) + figure("alpha", 10)
    assert f"{ending}\n\n#numbered-figure" in figures.with_references(body)


def test_a_long_scene_is_continued_and_each_step_is_described(typeset, monkeypatch):
    monkeypatch.setattr(figures, "SELECTED_STEPS", {})
    reader, _ = typeset(
        figures.scene_figure(chapter_by_number(20), ScenePart("registry-full"), '"a"')
    )
    assert order(reader, "continued") == [[], ["continued"]]
    texts = alternative_texts(reader.trailer["/Root"]["/StructTreeRoot"])
    assert re.findall(r"Step (\d)\. ", " ".join(texts)) == [*"123456789"]


def test_a_picture_is_described_by_its_title_and_its_text():
    svg = "<svg><title>S1&#x27;s file</title></svg>"
    described = describe_figure(Figure(svg, "page 1: meta\n  page 2:   root"))
    assert described == "S1's file. page 1: meta. page 2: root."


def test_a_picture_that_has_only_a_title_is_described_by_its_labels(typeset):
    labels = '<text y="20">S1</text><text y="40">leader</text>'
    svg = f'<svg xmlns="http://www.w3.org/2000/svg"><title>S1 wins.</title>{labels}</svg>'
    reader, _ = typeset(figures.image(svg))
    texts = alternative_texts(reader.trailer["/Root"]["/StructTreeRoot"])
    assert texts == ["S1 wins. Its labels read: S1, leader."]


@pytest.mark.parametrize(
    ("number", "scene", "shown", "absent"),
    [
        (2, "write-and-read", "Step 2.", "Step 3."),
        (12, "snapshot-and-replay", "beside a member: its log", "a ring"),
        (14, "joint-commit", ">enter joint<", "…<"),
        (20, "registry-full", "the quota in use", "the time left"),
    ],
)
def test_a_figures_labels_and_key_suit_its_scene(number, scene, shown, absent):
    printed = figures.scene_figure(chapter_by_number(number), ScenePart(scene), '"key"')
    assert shown in printed
    assert absent not in printed
