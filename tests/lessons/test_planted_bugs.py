"""What chapter 17 says about each planted bug: which test finds it, and which tests miss it."""

import ast
import os
import re
import shlex
import signal
from contextlib import closing
from pathlib import Path
from urllib.request import Request, urlopen

import pytest

from learnetcd.cli import check_tiny_random, main
from learnetcd.etcd.server.local.tiny_members import TinyMembers
from learnetcd.etcd.server.local.tiny_tap import NAMES
from learnetcd.tiny_judge.wording import describe_run
from learnetcd.tiny_stepper.frontends.scenarios.catalog import RANDOM, V3_RANDOM
from learnetcd.tiny_stepper.frontends.scenarios.trial import try_scenario
from learnetcd.util.edits import released_texts
from learnetcd_lessons.content.chapter import chapter_by_number, exercise_by_id
from learnetcd_lessons.content.planted_bugs import PLANTED_BUGS
from learnetcd_lessons.content.unnumbered import FINALE
from learnetcd_lessons.grading import folder, my_etcd
from tests.support.waiting import TIMEOUT_S, wait_until
from tests.tiny.test_v3_store import find_difference

TEXT = " ".join(chapter_by_number(17).text("lesson.md").split())
SMOKE_TEST = "learnetcd check tiny buggy --scenario first-write"
BUGGY = Path("buggy")


@pytest.fixture(autouse=True)
def _in_a_lessons_folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch):
    folder.write(tmp_path / folder.PROGRESS_FILE, folder.NO_PROGRESS)
    monkeypatch.chdir(tmp_path)


def run(command: str) -> int:
    """Run a command that the chapter shows."""
    assert command in TEXT
    return main(shlex.split(command)[1:])


def plant(name: str, capsys) -> str:
    """Plant a bug, and return the command that is said to find it."""
    assert run(f"learnetcd lesson plant {name}") == 0
    return capsys.readouterr().out.splitlines()[-1].strip()


def failing_seeds(count: int, scenario=RANDOM) -> list[int]:
    seeds = range(1, count + 1)
    return [seed for seed in seeds if try_scenario(scenario, BUGGY, seed).outcome != "passed"]


@pytest.mark.parametrize("name", sorted(PLANTED_BUGS.keys() - {"no_fsync", "blind_txn"}))
def test_the_smoke_test_misses_all_later_bugs(name, capsys):
    assert plant(name, capsys) in TEXT
    assert run(SMOKE_TEST) == 0


@pytest.mark.parametrize(
    ("name", "verdict"),
    [
        ("no_fsync", "The committed write x=1 is lost: no member has it any more."),
        (
            "old_term",
            "Leader completeness: S2 applied entry 1 of term 1, which is on the disk of S2 and "
            "S3. After a power failure, S1, whose log ends in term 2, could win an election "
            "without it.",
        ),
        ("local_read", "A quorum read missed the acknowledged write x=2."),
    ],
    ids=["smoke", "random", "regression"],
)
def test_a_bugs_command_prints_what_the_chapter_quotes(name, verdict, capsys):
    assert run(plant(name, capsys)) == 1
    assert verdict in " ".join(capsys.readouterr().out.split())
    assert verdict in TEXT


def test_the_check_finds_a_member_that_expects_no_refused_connection(capsys):
    assert run(plant("refused_connection", capsys)) == 1
    assert "OSError: all attempts to connect" in " ".join(capsys.readouterr().out.split())


def test_chapter_20_plants_a_transaction_that_ignores_its_condition(capsys):
    assert main(["lesson", "plant", "blind_txn"]) == 0
    command = capsys.readouterr().out.splitlines()[-1].strip()
    assert command in FINALE.subfolder().text("lesson.md")
    *_, expected, actual = describe_run(find_difference(BUGGY)).splitlines()
    assert "FAILURE" in expected
    assert "SUCCESS" in actual


@pytest.mark.parametrize("margin", ["\t", "  ", "    "])
def test_a_bug_is_planted_whatever_the_indentation(margin):
    text = released_texts()["member.py"].replace("    ", margin)
    tree = ast.parse(PLANTED_BUGS["local_read"].planted_in(text))
    (submit,) = (each for each in ast.walk(tree) if getattr(each, "name", "") == "submit")
    assert ast.unparse(submit.body[3].body) == "return self.store.apply(request)"


def test_the_attack_first_finds_a_watcher_that_drops_deletes(capsys):
    my_etcd.update(Path())
    file = Path("my_etcd/v3/watch.py")
    file.write_text(file.read_text("utf-8").replace("in keys]", "in keys and event.kv.version]"))
    assert main(["lesson", "attack"]) == 1
    assert "DELETE" in capsys.readouterr().out


def test_about_one_seed_in_two_finds_the_commit_of_an_earlier_term():
    run("learnetcd lesson plant old_term")
    assert 7 <= len(failing_seeds(20)) <= 13


def test_the_first_ten_seeds_miss_the_unconfirmed_read():
    run("learnetcd lesson plant local_read")
    assert failing_seeds(10) == []


def test_only_the_comparison_of_stores_objects_to_the_create_revision():
    run("learnetcd lesson plant create_revision")
    *_, command, expected, found = describe_run(find_difference(BUGGY)).split("\n")
    assert " ".join(f"{command} {expected} {found}".split()) in TEXT
    assert failing_seeds(check_tiny_random.SEEDS[V3_RANDOM], V3_RANDOM) == []


def test_the_whole_check_prints_the_difference_that_the_chapter_quotes(capsys):
    run("learnetcd lesson plant create_revision")
    assert run("learnetcd check tiny buggy") == 1
    line = "yours: revision 3 [a=2@3 (created 3, version 2)] (count 1)"
    assert line in " ".join(capsys.readouterr().out.split())
    assert line in TEXT


def test_the_whole_check_finds_no_violation_in_the_last_bug(capsys):
    run("learnetcd lesson plant broken_connection")
    assert run("learnetcd check tiny buggy") == 0
    assert "50 runs with lost messages, partitions and crashes: no" in capsys.readouterr().out


@pytest.mark.outside
def test_killing_a_real_follower_brings_down_the_leader(tmp_path):
    run("learnetcd lesson plant broken_connection")
    broken = re.compile("RemoteProtocolError|BrokenResourceError")
    with closing(TinyMembers(BUGGY, tmp_path, v3=True)) as members:
        log = members.processes.log
        members.start()
        wait_until(lambda: any("becomes leader" in log(name) for name in NAMES))
        leader, _, follower = sorted(NAMES, key=lambda name: "becomes leader" not in log(name))
        # An idle connection is closed. One to a stopped process stays open, as in a busy cluster.
        wait_until(lambda: "serves clients" in log(follower))
        os.kill(int(re.search(r"process (\d+)", log(follower))[1]), signal.SIGSTOP)
        url = re.search(r"http://\S+", log(leader))[0]
        urlopen(Request(f"{url}/v2/keys/x", b"value=1", method="PUT"), timeout=TIMEOUT_S).close()
        members.processes.kill(follower)
        wait_until(lambda: any(map(broken.search, members.collect_exits().values())))
    assert all(name in TEXT for name in broken.pattern.split("|"))


def test_a_bug_is_planted_beside_the_learners_methods_and_changes_none_of_their_files(tmp_path):
    chapter = chapter_by_number(8)
    answer = chapter.attempt(chapter.exercise("safe_commit"), "solution.py")
    answer = answer.replace(
        "self.log.term_at(index) == self.term", "self.term == self.log.term_at(index)"
    )
    my_etcd.add(tmp_path, "8.6", answer)
    raft = tmp_path / "my_etcd/raft.py"
    folder.write(raft, raft.read_text() + "# my note\n")
    before = raft.read_text()
    run("learnetcd lesson plant no_fsync")
    assert (BUGGY / "raft.py").read_text() == before
    run("learnetcd lesson plant old_term")
    assert "# my note" in (BUGGY / "raft.py").read_text()
    assert "os.fsync(file.fileno())" in (BUGGY / "wal.py").read_text()
    assert raft.read_text() == before


def test_the_printed_seed_finds_the_bug_among_other_correct_methods(tmp_path, capsys):
    for id_ in ("3.6", "7.5", "8.7", "12.6"):
        chapter, exercise = exercise_by_id(id_)
        my_etcd.add(tmp_path, id_, chapter.attempt(exercise, "second.py"))
    assert main(shlex.split(plant("old_term", capsys))[1:]) == 1
    assert "Leader completeness" in capsys.readouterr().out


def test_a_folder_of_the_learners_own_is_never_replaced(capsys):
    folder.write(BUGGY / "notes.txt", "mine")
    assert run("learnetcd lesson plant no_fsync") == 2
    assert "Rename it" in capsys.readouterr().err
    assert (BUGGY / "notes.txt").read_text() == "mine"
