"""A learner's own member leads two real etcds, is killed, and comes back; a mistake is told."""

import subprocess
from pathlib import Path

from learnetcd.server.local.local_member import environment, free_addresses, local_members
from learnetcd_lessons.checks.own_server import serves_beside_etcd
from learnetcd_lessons.content.chapter import MEMBER, chapter_by_number, whole_member


def test_a_member_of_a_learners_own_serves_beside_two_real_etcds(tmp_path: Path):
    path = tmp_path / MEMBER
    path.write_text(whole_member("second.py"))
    result = serves_beside_etcd(path)
    assert result.passed, result.sentence
    assert "two real etcd members, became their leader, was killed with SIGKILL" in result.sentence


def test_a_mistake_that_only_real_ids_show_ends_a_server_with_one_sentence(tmp_path: Path):
    """The only member of a cluster leads at once, so its count is asked for."""
    chapter = chapter_by_number(17)
    (wrong,) = (one for one in chapter.attempts(chapter.exercise("beside_etcd")) if one.gets)
    path = tmp_path / MEMBER
    path.write_text(wrong.text)
    (member,) = local_members(tmp_path, free_addresses(1), options=[f"--own={path}"])
    ended = subprocess.run(
        member.command, env=environment(), capture_output=True, text=True, timeout=300, check=False
    )
    assert ended.returncode == 1
    assert f"stopped by an error in {path}: advance_commit, line " in ended.stderr
    assert wrong.gets in ended.stderr.rstrip().split("\n")[-1]
    assert "Traceback" not in ended.stderr
