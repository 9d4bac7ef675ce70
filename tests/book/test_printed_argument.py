"""The printed chapters read as an argument: their exercises, incidents and answers."""

import re
from functools import cache
from itertools import pairwise

import pytest

from learnetcd.stepping.simulator.language.library import INCIDENTS
from learnetcd_book.printed import chapter as printed
from learnetcd_book.printed import document, markup
from learnetcd_book.printed.predictions import predictions
from learnetcd_book.printed.solutions import solved_in_place
from learnetcd_lessons.checks.exercise import ClientProgram, Commands, MakeIt
from learnetcd_lessons.content import lesson
from learnetcd_lessons.content.chapter import chapter_by_number, chapters
from learnetcd_lessons.content.unnumbered import FULL, TUTORIALS

FOLDERS = {each.slug: each for each in chapters()} | {
    each.slug: each.subfolder() for each in (*TUTORIALS, FULL)
}
TITLE = re.compile(r'#answer\.with\("[^"]+"\)\(\[(.*?)\], ')


@cache
def files():
    """The Typst files of all chapters, by name. Slow runs are left out."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(printed, "scene_figure", lambda *_: "#figure\n\n")
        patch.setattr("learnetcd_book.printed.tasks.prediction_answer", lambda _: "A")
        patch.setattr("learnetcd_book.printed.predictions.state_table", lambda *_: "")
        patch.setattr(printed.worked, "markdown", lambda *_: "The code.")
        patch.setattr(printed.walk, "markdown", lambda: "The steps.")
        found = [printed.chapter_files(chapter.number) for chapter in chapters()]
        found += [printed.tutorial_files(page.name) for page in (*TUTORIALS, FULL)]
    return {name: text for each in found for name, text in each.items()}


def exercises():
    """Each printed exercise, with the name of its file."""
    for slug, folder in FOLDERS.items():
        for name, parts in ((slug, folder.body()), (f"{slug}_v2", folder.appendix())):
            for part in parts:
                if isinstance(part, lesson.ExercisePart):
                    yield name, folder.owner_of(part.exercise).exercise(part.exercise)


def test_an_exercise_and_its_hints_are_headed_by_its_title():
    for name, exercise in exercises():
        title = markup.inline(exercise.title)
        assert f'#exercise([#"Exercise"], [{title[:-1]}' in files()[f"{name}.typ"]
        assert TITLE.findall(files()[f"{name}_answers.typ"]).count(title) == 1


def test_no_template_repeats_its_question_and_no_figure_has_a_command():
    templates = "The answer is|Then: |Spoiler|Each of these statements|Can you explain each"
    leftovers = r"Choose before|away, so it is|\"Exercise \S|tui --scene \d|needs Unix"
    assert re.findall(f"{templates}|{leftovers}", "".join(files().values())) == []


def test_the_headings_of_a_chapters_answers_are_distinct_and_well_formed():
    for name, text in files().items():
        titles = TITLE.findall(text)
        assert len(titles) == len(set(titles)), name
        assert not re.search(r"Optional|\. (Answer|Hint)", "".join(titles)), name


def test_the_quizzes_of_each_chapter_and_of_the_v2_appendix_count_from_one():
    groups = [[f"{slug}.typ"] for slug in FOLDERS]
    for names in (*groups, [f"{chapter.slug}_v2.typ" for chapter in chapters()]):
        text = "".join(files()[name] for name in names)
        numbers = [int(number) for number in re.findall(r'#quiz\(\[#"Quiz (\d+)', text)]
        assert numbers == [*range(1, len(numbers) + 1)], names


def test_the_book_includes_every_file_that_has_answers():
    main = document.main_file(chapters(), "a4")
    assert [name for name, text in files().items() if TITLE.search(text) and name not in main] == []


def test_an_incident_is_explained_right_below_its_alert_and_its_evidence():
    count = 0
    for chapter in chapters():
        following = dict(pairwise(chapter.body()))
        for part, explanation in following.items():
            if isinstance(part, lesson.ScenePart) and part.scene in INCIDENTS:
                evidence = ""
                if explanation.fold == "The evidence":
                    evidence, explanation = markup.blocks(explanation.text), following[explanation]
                label = "**Diagnosis.** " if evidence else ""
                assert not (label and explanation.text.startswith(">")), "name the cause first"
                cause, *_ = markup.block_list(label + explanation.text)
                text = f"'\")])\n\n{evidence}{cause}"
                assert text in files()[f"{chapter.slug}.typ"]
                count += 1
    assert count >= 10


def test_a_task_that_refers_to_given_commands_prints_them():
    given = [
        (name, each)
        for name, each in exercises()
        if isinstance(each, Commands) and re.search(r"\b(?:given|stub)\b", each.task)
    ]
    assert len(given) >= 4
    for name, exercise in given:
        box = files()[f"{name}.typ"].partition(markup.inline(exercise.title)[:-1])[2]
        assert "learnetcd serve --name" in box.partition("lesson check")[0], exercise.name


def test_a_stub_describes_only_the_fields_that_its_task_does_not():
    assert "# ChangingLeader:" not in files()["appendix_full_edition.typ"]
    assert "# VoteRequest:" in files()["appendix_full_edition.typ"]


def test_no_two_references_to_the_appendix_follow_each_other():
    assert not re.search(r"#aside\(.*\n\n#aside", "".join(files().values()))


def test_code_that_solves_an_exercise_moves_to_the_appendix_with_its_introduction():
    for text in ("in one place", "def compare"):
        assert text in files()["10_keys_revisions_and_transactions_v2_answers.typ"]
        assert text not in files()["10_keys_revisions_and_transactions_v2.typ"]


def entry_of(name, title):
    """An exercise's entry in the appendix."""
    _, _, rest = files()[f"{name}_answers.typ"].partition(f"([{markup.inline(title)}], ")
    return rest.partition("#answer.with")[0]


@cache
def solved_in_chapters():
    return {
        (slug, name) for slug, folder in FOLDERS.items() for name in solved_in_place(folder.body())
    }


def test_a_walk_through_follows_its_exercise_and_the_appendix_does_not_repeat_it():
    solved = [
        (name, each) for name, each in exercises() if (name, each.name) in solved_in_chapters()
    ]
    assert len(solved) >= 9
    for name, exercise in solved:
        heading = f'#exercise([#"Exercise"], [{markup.inline(exercise.title)[:-1]}'
        after_task = files()[f"{name}.typ"].partition(heading)[2].partition("#exercise(")[0]
        assert '#strong[#"Our solution"]' in after_task, exercise.name
        assert "Our solution" not in entry_of(name, exercise.title), exercise.name


def test_each_client_program_and_each_puzzle_has_labeled_hints_and_a_solution():
    solved = [pair for pair in exercises() if isinstance(pair[1], ClientProgram | MakeIt)]
    assert len(solved) > 20
    for name, exercise in solved:
        entry = entry_of(name, exercise.title)
        assert '#ragged([#emph[#"Hint 1."]' in entry  # which puts it below the title
        if (name, exercise.name) not in solved_in_chapters():
            assert re.search("Hint 1.*Hint 2.*Our solution.*#listing", entry, re.S), exercise.name
        assert not re.search(r'(#listing\("|\\n)\(', entry), (
            exercise.name
        )  # a phrase, not a command


@pytest.mark.parametrize(
    ("file", "number", "name"),
    [
        ("appendix_full_edition", 14, "start_change"),
        ("10_keys_revisions_and_transactions_v2", 10, "apply"),
    ],
)
def test_our_solution_begins_with_the_function_that_the_exercise_asks_for(file, number, name):
    entry = entry_of(file, chapter_by_number(number).exercise(name).title)
    first_listing = re.search("Our solution.*?(#listing[^\n]*)", entry, re.S)[1]
    assert f"def {name}(" in first_listing


def test_each_stage_of_the_lab_gives_the_page_of_its_worked_version():
    assert files()["18_the_tiny_edition.typ"].count('"Hints and worked version")') == 4


def test_a_chapter_describes_the_fields_of_a_class_once():
    text = files()["appendix_full_edition.typ"]
    assert text.count("# AppendRequest:\\n") == text.count("# AppendRequest: as in") == 1


def test_a_chapters_closing_block_begins_with_its_summary_and_has_no_figure():
    for slug in FOLDERS:
        body, _, closing = files()[f"{slug}.typ"].partition("#closing(")
        assert '[#"Summary"]' not in body, slug
        assert not re.search("#(?:numbered-)?figure", closing), slug


def test_no_cell_sets_up_a_notebook():
    assert [name for name, text in files().items() if "Lesson(" in text] == []


def test_collapsed_copies_of_the_source_are_left_out_but_other_definitions_stay():
    text = "".join(files().values())
    assert "One end of an HTTP connection" not in text
    assert "def simulate(" in text


def test_no_answer_says_because_twice():
    assert re.findall(r"because[^()\n]*\), because", "".join(files().values())) == []


def test_the_reference_to_an_answer_is_between_its_question_and_the_cell():
    pattern = r'client be told\?"\]\)\s+#aside-above.*\s+#listing\("jepsen'
    assert re.search(pattern, "".join(files().values()))


def test_no_heading_moves_to_the_appendix():
    answers = [text for name, text in files().items() if name.endswith("_answers.typ")]
    assert "#heading(" not in "".join(answers)


def test_a_colon_is_followed_by_what_it_promises():
    assert re.findall(r'.{40}:"\]\)\n\n#(?:aside|heading)', "".join(files().values())) == []


def test_a_prediction_states_common_options_once_and_explains_logs_only_if_it_has_any():
    text = "".join(predictions(chapter_by_number(11).exercise("which_events")))
    assert text.count("only the delete") == 1
    questions = predictions(chapter_by_number(3).exercise("next_leader"))[-5:]
    assert ["x=1@2" in each for each in questions] == [False, False, False, True, True]
    assert "1,100 ms" in questions[0]


def test_a_paragraph_with_long_code_is_not_justified():
    assert "#ragged" in markup.blocks("Replace `self.save(HardState(self.term))` with this.")
    assert "#ragged" not in markup.blocks("Run `etcdctl endpoint status --cluster` again.")


def test_the_printed_text_never_asks_for_a_click():
    for chapter in chapters():
        texts = [part.text for part in chapter.body() if isinstance(part, lesson.Prose)]
        printed = markup.without_screen_only("\n\n".join(texts)).lower()
        for words in ("click", "press play", "slider"):
            assert words not in printed, chapter.title
