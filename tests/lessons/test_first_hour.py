"""What a newcomer meets first: the README, the two opening pages and chapter 1."""

import ast
import json
import re
from itertools import pairwise

import pytest

from learnetcd.hooks.guesses.python_errors import hint_for
from learnetcd.stepping.simulator.language.scene_runner import play
from learnetcd.util.edits import FOLDER, RELEASED
from learnetcd.views.widgets.stage_script import build_poster
from learnetcd_lessons.content import claims
from learnetcd_lessons.content.chapter import chapter_by_number, chapters
from learnetcd_lessons.content.course import MAIN_ROUTE
from learnetcd_lessons.content.lesson import PAGE_LINK, ScenePart
from learnetcd_lessons.content.unnumbered import (
    CLAIMS,
    HOUR,
    OPENING_PAGES,
    RUN,
    all_notebooks,
    folders_with_cells,
)
from learnetcd_lessons.grading.progress import Progress
from learnetcd_lessons.jupyter import contents, lab, notebook
from learnetcd_lessons.jupyter.cells import Lesson
from learnetcd_lessons.jupyter.control_plane import ControlPlane
from learnetcd_lessons.jupyter.layout import LINK_TARGET, file_name
from learnetcd_lessons.search.entries import course_index
from learnetcd_lessons.terminal.output import code_cells, run_chapter, stored_outputs
from tests.support.paths import ROOT

README = (ROOT / "README.md").read_text("utf-8")


def test_the_tour_is_the_first_link_to_the_course(lesson_folder):
    ending = README.splitlines()[-1]
    for text in (ending, contents.index_page(), contents.course_contents(Progress(lesson_folder))):
        assert LINK_TARGET.search(text)["name"] == HOUR.file_name
    assert lab.first_notebook_url(lesson_folder).endswith(HOUR.file_name)


def test_the_opening_pages_link_only_to_pages_of_the_course():
    for page in OPENING_PAGES:
        targets = {target for _, target in PAGE_LINK.findall(page.text())}
        assert targets <= set(map(file_name, all_notebooks())), page.title


def test_next_leads_through_both_opening_pages_to_chapter_1():
    cells = (notebook.next_step_cells(page) for page in OPENING_PAGES)
    targets = [LINK_TARGET.search("".join(cell["source"]))["name"] for (cell,) in cells]
    assert targets == [RUN.file_name, file_name(chapters()[0])]


@pytest.mark.parametrize("name", HOUR.subfolder().referenced_scenes())
def test_each_scene_of_the_hour_holds_under_the_rules_of_etcd_35(name):
    assert "profile etcd-3.5" in HOUR.subfolder().scene_text(name)
    assert play(HOUR.subfolder().scene(name)).ok


def test_the_hours_cells_print_what_its_text_says():
    first, restore = (output.text for output in run_chapter(HOUR.subfolder()).values())
    assert 'resourceVersion: "2"' in first
    assert first.rstrip().endswith('"ModRevision" : 2')
    assert restore.rstrip().endswith("-o name\ndeployment.apps/web")


def test_the_hours_answers_leave_those_of_chapter_1_alone(lesson_folder):
    def files():
        return {path: path.read_bytes() for path in lesson_folder.rglob("*") if path.is_file()}

    before = files()
    lesson = Lesson(HOUR.name, lesson_folder)
    for quiz in lesson.chapter.quizzes:
        for letter in "AB":
            assert "Answer again" not in lesson.quiz(quiz.name, letter).text
    assert files() == before


@pytest.mark.parametrize(
    "name", ["forwarding", "v3-serializable-read", "first-leader", "service-discovery"]
)
def test_a_stored_notebook_of_the_first_hour_finds_its_scenes(name):
    assert Lesson(HOUR.name).scene(name).members


@pytest.mark.parametrize("method", ["lesson.terminal", "plane.run"])
def test_a_bare_etcdctl_command_is_directed_to_the_pages_members(method):
    variables = {"lesson": Lesson(RUN.name)}
    if method == "plane.run":
        variables["plane"] = ControlPlane()
    with pytest.raises(SyntaxError) as raised:
        compile("etcdctl get x", "cell", "exec")
    assert hint_for(raised.value, "", variables).endswith(f'{method}("etcdctl get x")')


def test_the_notebook_of_claims_opens_their_scenes():
    cells = json.loads(notebook.page_text(CLAIMS))["cells"]
    opening, *scenes = ("".join(cell["source"]) for cell in cells if cell["cell_type"] == "code")
    assert len(scenes) == sum(isinstance(part, ScenePart) for part in claims.parts())
    names = {}
    exec(opening, names)
    assert eval(scenes[0], names).members


@pytest.mark.parametrize(
    ("query", "page"), [("what is etcd", HOUR), ("overview", HOUR), ("cheat sheet", RUN)]
)
def test_a_newcomers_search_finds_an_opening_page(query, page):
    assert course_index().search(query)[0].page == page.name


def test_chapter_1_keeps_the_rules_of_the_hour():
    chapter = chapter_by_number(1)
    shown = [part.scene for part in chapter.body() if isinstance(part, ScenePart)]
    rounds = chapter.exercise("how_much_failure").rounds
    code = "\n".join(cell.code for cell in code_cells(chapter))
    setups = [*map(chapter.scene_text, shown), *(round_.setup for round_ in rounds)]
    assert all("etcd-3.5" in setup for setup in [*setups, *re.findall(r"Cluster\(.*", code)])


@pytest.mark.parametrize(("number", "scene"), [(1, "lost-response"), (3, "yes-to-everybody")])
def test_the_first_chapters_open_their_scenes_at_the_start(number, scene):
    player = Lesson(number).scene(scene)._display_()
    assert (player.shown["stage"]["poster"], player.shown["stage"]["number"]) == (None, 0)


def test_the_hour_keeps_each_answer_a_picture_away_from_its_question():
    cells = json.loads(notebook.page_text(HOUR))["cells"]
    for quiz, scene in pairwise(cells):
        if "lesson.quiz(" in "".join(quiz["source"]):
            assert scene["outputs"][0]["data"]["text/html"][0].startswith("<img")


def test_no_chapter_shows_a_raw_request_or_watch_expression():
    for chapter in folders_with_cells():
        assert not any("<Request" in output.text for output in stored_outputs(chapter).values())
        for path in chapter.directory.glob("*/*.txt"):
            assert "\nwatch:" not in path.read_text("utf-8"), path


@pytest.mark.parametrize("page", ["README.md", "docs/lessons.md"])
def test_the_manual_has_the_courses_own_estimate(page):
    (hours,) = re.findall(r"about (\S+) hours", (ROOT / page).read_text("utf-8"))
    assert f"{hours} h" == MAIN_ROUTE.time
    assert int(hours) <= 20


def count_code_lines(source):
    lines = dict(enumerate(map(str.strip, source.splitlines()), 1))
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant):
            lines |= dict.fromkeys(range(node.lineno, node.end_lineno + 1), "")
    return sum(1 for line in lines.values() if line and not line.startswith("#"))


def test_the_readme_has_the_size_of_the_tiny_edition():
    lines = sum(count_code_lines((FOLDER / name).read_text("utf-8")) for name in RELEASED)
    [stated] = re.findall(r"in about (\d+) lines", README)
    assert int(stated) == pytest.approx(lines, rel=0.1)


def test_the_first_scene_opens_at_its_start_but_is_saved_at_its_point():
    player = Lesson(1).scene("failover")._display_()
    assert (player.shown["stage"]["poster"], player.shown["stage"]["number"]) == (None, 0)
    caption = build_poster(player.bridge.stage)["beat"]["caption"]
    assert caption in "".join(player.still())
    player.bridge.session.seek(player.bridge.session.view().step + 1)
    assert caption not in "".join(player.still())


def test_a_cell_may_have_blank_lines_and_comments(capsys):
    ControlPlane().run("etcdctl put x 1\n\n  # read it\n  etcdctl get x\n")
    assert capsys.readouterr().out == "$ etcdctl put x 1\nOK\n$ etcdctl get x\nx\n1\n"
