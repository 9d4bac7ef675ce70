"""The file of a lecture: what it may say, and what is said about a wrong line."""

from importlib.resources import files
from pathlib import Path

import pytest

from learnetcd.errors import UserError
from learnetcd_lectures.catalogue import lecture_text
from learnetcd_lectures.command import create_lecture_file
from learnetcd_lectures.lecture import InvalidLectureError, parse
from learnetcd_lectures.parts import AnswerPart
from learnetcd_lectures.rehearsal import rehearse

HEADER = "title: Mine\nscene: first-leader\n"
QUESTION = "ask: Who leads?\n"


def correct_options(text: str) -> list[str]:
    parts = rehearse(parse("mine", text)).parts
    return [part.question.options[part.right] for part in parts if isinstance(part, AnswerPart)]


def test_the_template_is_a_valid_lecture():
    text = (files("learnetcd_lectures") / "template.txt").read_text("utf-8")
    assert correct_options(text)[:2] == ["when S1's vote arrives", "two"]


def test_a_scene_file_is_found_next_to_the_lecture(tmp_path: Path):
    (tmp_path / "dead.txt").write_text("claim: Two are dead.\nstart: crash S1; crash S2\n")
    text = "title: Mine\nscene: dead.txt\n> S2 - t0 v. c0 []\n"
    assert len(rehearse(parse("mine", text), tmp_path).parts) == 1


def test_option_without_a_condition_is_the_fallback_answer():
    assert correct_options(f"{HEADER}{QUESTION}- S1: S1 leads\n- not S1\nN\nN\n") == ["not S1"]


@pytest.mark.parametrize(
    ("typed", "standard"),
    [
        *(
            (f"card: A\n{bullet}one", "card: A\n- one")
            for bullet in ("* ", "+ ", "•\t", "•", "a) ")
        ),
        *((f"card: A\n{rule}", "card: A") for rule in ("---", "* * *", "===", "—", "```text")),
        *((card, "card: A") for card in ("card:A", "Card: A", "card : A", "card:\xa0A")),
        ("## Note\ncard: A", "# Note\ncard: A"),
        ("scene: fig8  # the paper's\n. .  # twice", "scene: fig8\n. ."),
        (
            f"{QUESTION}A) S1:S1 leads\nB) S3 : S3 leads",
            f"{QUESTION}- S1: S1 leads\n- S3: S3 leads",
        ),
    ],
)
def test_common_markup_variants_parse_like_the_standard_syntax(typed: str, standard: str):
    assert parse("mine", HEADER + typed).parts == parse("mine", HEADER + standard).parts


def test_an_option_keeps_a_colon_that_starts_no_condition():
    *_, question = parse("mine", f"{HEADER}{QUESTION}- At 12:30\n- With ttl:5: S1 leads").parts
    options = [(option.text, option.condition) for option in question.options]
    assert options == [("At 12:30", ""), ("With ttl:5", "S1 leads")]


@pytest.mark.parametrize("key", ["→", "->", "PageDown", "+ →", "`step`", "$ step"])
def test_a_step_can_be_written_in_several_ways(key: str):
    options = "- S1: S1.term > 0\n- S2: S2 is candidate and S2.term == 1"
    assert correct_options(f"{HEADER}{QUESTION}{options}\n{key}") == ["S2"]


def test_unbulleted_text_gives_a_short_error_suggesting_a_bullet():
    with pytest.raises(InvalidLectureError, match="Start a bullet point with `- `") as error:
        parse("mine", "title: A\ncard: B\nThree members")
    assert len(str(error.value)) < 250


@pytest.mark.parametrize(
    ("text", "line", "expected"),
    [
        ("card: A", 1, "must begin with a title"),
        ("title: A\nminutes: many\ncard: A", 2, "an integer from 1 to 600, not 'many'"),
        ("title: A\ncrad: B", 2, "Did you mean 'card'?"),
        ("title: A\ncard:", 2, "has no value"),
        ("title: A\ncard: B\nwhy: C", 3, "must follow an option"),
        (f"{HEADER}{QUESTION}- S2: S2 leads\nwhy: A\nwhy: B\n- not S2", 6, "must follow an option"),
        ("title: A", 1, "has no card or scene"),
        ("title: A\n- a point", 2, "must follow `card:` or `ask:`"),
        ("title: A\ncard: B\n> S1 L t1", 3, "must follow keys, a command or `scene:`"),
        ("title: A\ncard: B\n.", 3, "no scene is open yet"),
        ("title: A\nask: B\n- a: leader\n- b", 3, "no scene is open yet"),
        ("title: A\nscene: frist-leader", 2, "Did you mean 'first-leader'?"),
        ("title: A\nscene: mine.txt", 2, "cannot be read"),
        ("title: A\nquiz: split", 2, "`quiz: 3 split`"),
        ("title: A\nquiz: 3 splitt", 2, "Did you mean 'split'?"),
        (f"{HEADER}jump", 3, "'jump' is not a valid command"),
        (f"{HEADER}2 9", 3, "Unknown key '9'"),
        (f"{HEADER}C", 3, "needs an argument"),
        (f"{HEADER}2 U", 3, "S2 is already running"),
        (f"{HEADER}crash S9", 3, "S9"),
        (f"{HEADER}N\n> S2 L t1 v2 c0 []", 4, "found S2 C t1 v2 c0 []"),
        (f"{HEADER}N\n! violated: election safety", 4, "found safe"),
        (f"{HEADER}{QUESTION}- S1: S1 leads", 3, "at least two options"),
        (f"{HEADER}{QUESTION}- S1: S1 laeds\n- S2: S2 leads\nN\nN", 4, "is not a valid condition"),
        (f"{HEADER}{QUESTION}- S1:S1 laeds\n- S2: S2 leads\nN\nN", 4, "is not a valid condition"),
        (
            f"{HEADER}{QUESTION}- S1:S1 is candidate\n- S3: S3 is candidate\n.",
            3,
            "no option's condition",
        ),
        (
            f"{HEADER}{QUESTION}- S1: S1 leads\n- S3: S3 leads\nN\nN",
            3,
            "no option's condition holds",
        ),
        (f"{HEADER}{QUESTION}- S1: correct\n- S2: correct", 5, "only one option"),
        (f"{HEADER}{QUESTION}- S1: correct\n- S2: S2 leads\nN\nN", 3, "has both"),
        (f"{HEADER}{QUESTION}- S1: right\n- S2", 4, "the word `correct`"),
        (f"{HEADER}{QUESTION}- Raft: a log\n- S2", 4, "another colon: `- Raft: a log:`"),
        (f"{HEADER}{QUESTION}- S1: korrect\n- S2", 4, "Did you mean 'correct'?"),
        (f"{HEADER}{QUESTION}- S2: S2 leads\n- one: leader\nN\nN", 7, "are both correct"),
    ],
)
def test_an_invalid_line_is_reported_with_its_number_and_reason(
    text: str, line: int, expected: str
):
    with pytest.raises(InvalidLectureError) as error:
        rehearse(parse("mine", text), Path())
    assert any(
        message.startswith(f"Lecture mine, line {line}: ") and expected in message
        for message in str(error.value).split("\n")
    ), str(error.value)


def test_a_new_lecture_never_overwrites_an_existing_file(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
):
    create_lecture_file(None, tmp_path / "mine")
    create_lecture_file("election", tmp_path / "copy.txt")
    assert lecture_text(str(tmp_path / "mine.txt"))[1].startswith("title: My lecture")
    assert lecture_text(str(tmp_path / "copy.txt"))[1] == lecture_text("election")[1]
    assert f"`learnetcd class {tmp_path / 'mine.txt'}`" in capsys.readouterr().out
    with pytest.raises(UserError, match="already exists"):
        create_lecture_file(None, tmp_path / "copy.txt")


@pytest.mark.parametrize(("header", "api"), [("", "v2"), ("api: v3\n", "v3")])
def test_a_lecture_without_an_api_line_keeps_its_scenes_on_v2(header: str, api: str):
    text = f"title: Mine\n{header}scene: cut-leader\nput S1 y=2\nsettle\n"
    [run] = rehearse(parse("mine", f"{text}? S1 applied {api} x=1 and S1 applied {api} y=2")).runs
    assert run.history.timeline.setup.api == api


def test_a_lecture_that_expects_an_old_bug_is_told_how_to_get_it():
    """The leader now syncs the commit index of a membership change."""
    text = "title: Mine\napi: v3\n{}scene: learner-votes\n> S1 - t1 v1 c0 [+S3@1]\n"
    with pytest.raises(InvalidLectureError, match="setup: engine 1"):
        rehearse(parse("mine", text.format("")))
    assert rehearse(parse("mine", text.format("setup: engine 1\n"))).parts
    with pytest.raises(InvalidLectureError, match="can only be"):
        parse("mine", text.format("setup: members 5\n"))


@pytest.mark.parametrize("name", ["old.txt", "old"])
@pytest.mark.parametrize(
    "setup", ["", "setup: corrections off\n", "setup: knob atomic_install off\n"]
)
def test_the_lectures_engine_reaches_a_scene_of_its_own(tmp_path, name, setup):
    (tmp_path / name).write_text(f"claim: It is old.\n{setup}\nstep\n")
    rehearsed = rehearse(parse("mine", f"title: Mine\nsetup: engine 1\nscene: {name}"), tmp_path)
    assert rehearsed.runs[0].history.timeline.setup.engine == 1
