"""What a student sees around an exercise: its hints, our solution, and no later answer."""

import ast
import re

import pytest

from learnetcd.tiny_stepper.frontends.films import failover
from learnetcd.tiny_stepper.simulator.loading.sources import read_sources
from learnetcd_lessons.content import lesson
from learnetcd_lessons.content.chapter import chapter_by_number, chapters, exercise_by_id
from learnetcd_lessons.content.definitions import markdown_listing
from learnetcd_lessons.content.markup import hints_html
from learnetcd_lessons.content.unnumbered import PAGES
from learnetcd_lessons.grading import my_etcd
from learnetcd_lessons.jupyter import notebook
from learnetcd_lessons.jupyter.cells import Lesson
from tests.lessons.test_my_etcd import answer, check

pytestmark = pytest.mark.usefixtures("warm_graders")


def shown_solutions():
    """Map each exercise's ID to the code that is folded below it as "Our solution"."""
    parts = [(each, part) for each in chapters() for part in (*each.body(), *each.appendix())]
    parts += [pair for page in PAGES.values() for pair in page.parts()]
    solutions = {}
    for chapter, part in parts:
        if isinstance(part, lesson.ExercisePart):
            owner = chapter.owner_of(part.exercise)
            id_ = owner.id_of(owner.exercise(part.exercise))
        elif (fold := chapter.solution_in(part)) and fold.is_solution:
            solutions[id_] = lesson.CODE.search(fold.text)[1]
    return solutions


@pytest.mark.parametrize("id_", sorted({*shown_solutions(), *my_etcd.methods()}))
def test_the_solution_below_an_exercise_is_the_one_that_lint_grades(id_):
    chapter, exercise = exercise_by_id(id_)
    graded = ast.parse(chapter.attempt(exercise, "solution.py"))
    shown = ast.parse(shown_solutions()[id_])
    assert ast.unparse(shown) == ast.unparse(graded)


def test_a_failed_check_offers_the_hints(lesson_folder):
    opened = Lesson(3, lesson_folder)
    output = opened.check("split_vote", opened.open("split_vote"))
    hints = opened.chapter.hints(opened.chapter.exercise("split_vote"))
    assert hints_html(hints) in output._repr_mimebundle_()["text/html"]


@pytest.mark.parametrize(("name", "has_hints"), [("vote", False), ("split_vote", True)])
def test_only_a_task_without_a_check_cell_carries_its_hints(name, has_hints):
    task = next(notebook.part_cells(chapter_by_number(3), lesson.ExercisePart(name)))
    assert ("Hint 1" in "".join(task["source"])) == has_hints


def test_the_naive_follower_drops_a_committed_write_and_reveals_no_later_answer(lesson_folder):
    result = check(lesson_folder, "7.5")
    assert "removed entry 2 (x=2, term 1), which S1 had committed" in result.sentence
    assert "violated" not in f"{result.sentence} {result.film}"
    views = [beat["code"] for beat in result.film["beats"] if beat.get("code")]
    assert [len(view["lines"]) for view in views if view["function"] == "advance_commit"] == [1]


STRICT_VOTER = """
from learnetcd.tiny.raft import HardState, RequestVoteReply

def handle_vote_request(self, candidate, request):
    last = self.log.last
    up_to_date = request.last_term >= last.term and request.last_index >= last.index
    granted = self.voted_for in ("", candidate) and up_to_date
    if granted:
        self.save(HardState(self.term, candidate))
    self.send(candidate, RequestVoteReply(granted))
"""


def test_a_strict_voters_stall_is_blamed_on_the_denied_vote_and_not_on_its_timer(lesson_folder):
    result = check(lesson_folder, "3.6", STRICT_VOTER)
    voter, beat = blamed_call(result)
    request = re.search(
        r"(S\d) sends RequestVote\(last_index=(\d+), last_term=(\d+)", result.sentence
    )
    (candidate,) = (each for each in beat["after"]["members"] if each["name"] == request[1])
    assert beat["caption"].startswith(f"{voter['name']} receives a vote request from {request[1]}")
    assert request.group(2, 3) == (str(candidate["last_index"]), str(candidate["log"][-1]["term"]))
    assert "ends with entry {index} of term {term}".format(**voter["log"][-1]) in result.sentence
    assert "whatever its length" in result.sentence
    assert "timer" not in result.sentence


def blamed_call(result):
    """Return the member that the text blames, and the beat on which the film opens."""
    number = result.film["number"]
    beat = result.film["beats"][number]
    (name,) = re.findall(rf"In step {number}, your method goes wrong on (S\d)", result.sentence)
    assert beat["code"]["member"] == name
    return next(each for each in beat["after"]["members"] if each["name"] == name), beat


@pytest.mark.parametrize(
    ("id_", "old", "new"),
    [
        ("7.5", "(True, index)", "(True, index - 1)"),
        ("8.6", "term_at(index)", "term_at(self.commit_index)"),
        ("12.6", "if agrees else", "if False else"),
    ],
)
def test_the_text_describes_the_call_on_which_the_film_opens(id_, old, new, lesson_folder):
    chapter, exercise = exercise_by_id(id_)
    wrong = chapter.attempt(exercise, "solution.py").replace(old, new)
    _, beat = blamed_call(check(lesson_folder, id_, wrong))
    assert beat["code"]["function"] == exercise.function


def test_a_listing_names_the_class_of_each_of_its_methods():
    assert "methods of Log and Raft" in markdown_listing("raft", ["Log.last", "Raft.send"])


def test_code_folds_a_method_until_it_is_solved_or_edited(tmp_path):
    def folded():
        beats = failover.record(read_sources(tmp_path / "my_etcd"), seed=1).beats()
        views = [beat.code for beat in beats if beat.code]
        return {view.function for view in views if len(view.lines) == 1}

    my_etcd.build(tmp_path, {})
    before = folded()
    my_etcd.add(tmp_path, "3.6", answer("3.6"))
    path = tmp_path / "my_etcd/raft.py"
    path.write_bytes(path.read_bytes().replace(b"self.quorum - 1", b"-self.quorum"))
    assert before - folded() == {"handle_vote_request", "advance_commit"}
