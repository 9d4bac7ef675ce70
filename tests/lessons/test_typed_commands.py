"""The file of a stage exercise takes the lines that a reader would type at the prompt."""

import re

import pytest

from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.grading import folder
from learnetcd_lessons.grading.grader import grade_exercise

CHAPTER = chapter_by_number(1)
FAILOVER = CHAPTER.exercise("first_failover")


@pytest.fixture
def grade(tmp_path):
    def grade_commands(commands):
        path = tmp_path / "first_failover.txt"
        path.write_text(folder.stub(CHAPTER, FAILOVER) + commands)
        return grade_exercise(CHAPTER, FAILOVER, path)

    return grade_commands


@pytest.mark.parametrize(
    "write", ["etcdctl put color red", "$ etcdctl put color red", "put color red"]
)
def test_a_key_that_survives_the_failover_can_be_read(grade, write):
    result = grade(f"{write}\ncrash S1\n# The read waits for the election.\netcdctl get color\n")
    assert result.passed, result.sentence
    assert "$ etcdctl get color\ncolor\nred" in result.printed


def test_scene_commands_before_the_first_shell_line_run_once(grade):
    result = grade("crash S3\nrestart S3\netcdctl put a 1\ncrash S1\nsleep 4\n")
    assert (result.passed, result.acts) == (True, 4)


def test_an_interactive_transaction_takes_its_input_from_the_next_lines(grade):
    result = grade("etcdctl txn -i\n>\n> put a 1\n>\n>\ncrash S1\netcdctl get a\n")
    assert result.passed, result.printed


def test_a_mistake_names_its_line(grade):
    result = grade("etcdctl put a 1\ncrsh S1\n")
    line = len(folder.stub(CHAPTER, FAILOVER).splitlines()) + 2
    assert not result.passed
    assert f"Line {line}, 'crsh S1'" in result.sentence


def test_a_failed_attempt_is_saved_as_a_recording_to_watch(grade, tmp_path):
    result = grade("etcdctl put a 1\n")
    assert not result.passed
    assert (tmp_path / result.sentence.rpartition("/")[2]).is_file()


def test_a_file_whose_start_names_the_v3_api_keeps_its_meaning(tmp_path):
    chapter = chapter_by_number(15)
    exercise, path = chapter.exercise("delayed_write"), tmp_path / "delayed_write.txt"
    header = chapter.stub_header(exercise).replace("api v3", "api v2")
    path.write_text(re.sub(r"(?<!v3 )\bput S", "v3 put S", header))
    assert grade_exercise(chapter, exercise, path).acts == 0


def test_a_file_whose_start_wrote_to_the_v2_store_keeps_its_meaning(tmp_path):
    chapter = chapter_by_number(6)
    exercise, path = chapter.exercise("worst_disk"), tmp_path / "worst_disk.txt"
    header = chapter.stub_header(exercise).replace("api v3", "api v2")
    path.write_text(f"{header}restart S2\nrestart S3\nrun until S3 applied x=1\n")
    assert grade_exercise(chapter, exercise, path).passed


@pytest.mark.parametrize(
    "commands",
    [
        "restart S2\nAnn$ start S1\nsleep 5\n",
        "Ann$ restart S2; systemctl start etcd@S1; sleep 5\n",
        "restart S2\nAnn$ stop S2\nAnn$ start S2\nAnn$ start S1  # empty\nsleep 5\n",
    ],
)
def test_start_at_the_prompt_erases_a_disk_only_in_a_file_from_0_4_0(tmp_path, commands):
    chapter = chapter_by_number(6)
    exercise, path = chapter.exercise("worst_disk"), tmp_path / "worst_disk.txt"
    header = chapter.stub_header(exercise)
    path.write_text(header.replace("; engine 2", "") + commands)
    assert grade_exercise(chapter, exercise, path).passed
    path.write_text(header + commands)
    assert not grade_exercise(chapter, exercise, path).passed


@pytest.mark.parametrize(("setup", "passes"), [("; corrections on", True), ("; engine 2", False)])
def test_an_answer_that_needs_engine_1_keeps_its_credit_only_if_it_is_old(tmp_path, setup, passes):
    """With an etcd profile, a member now rejects a change that endangers the quorum."""
    path = tmp_path / "first_failover.txt"
    header = CHAPTER.stub_header(FAILOVER).replace("; engine 2", setup)
    unsafe = "crash S3\nchange S1 +S4 learner\nrun 100 ms\nrestart S3\nrun 1 s\n"
    path.write_text(header + unsafe + CHAPTER.text("first_failover/right/crashes_two_leaders.txt"))
    assert grade_exercise(CHAPTER, FAILOVER, path).passed == passes
