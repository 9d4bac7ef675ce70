"""A learner's own member leads two real etcds, is killed, and comes back; a mistake is told."""

import subprocess
from pathlib import Path

from learnetcd.etcd.server.local.local_member import environment, free_addresses, local_members
from learnetcd_lessons.checks.own_server import check_with_real_cluster
from learnetcd_lessons.content.chapter import MEMBER_FILE, assemble_member, chapter_by_number


def test_learner_written_member_serves_with_two_real_etcds(tmp_path: Path):
    path = tmp_path / MEMBER_FILE
    path.write_text(assemble_member("second.py"))
    result = check_with_real_cluster(path)
    assert result.passed, result.sentence
    assert "two real etcd members, became their leader, was killed with SIGKILL" in result.sentence


def test_bug_exposed_by_real_ids_stops_the_server_without_a_traceback(tmp_path: Path):
    """The only member of a cluster leads at once, so its count is asked for."""
    chapter = chapter_by_number(17)
    (wrong_attempt,) = (
        attempt
        for attempt in chapter.attempts(chapter.exercise("beside_etcd"))
        if attempt.expected_feedback
    )
    path = tmp_path / MEMBER_FILE
    path.write_text(wrong_attempt.text)
    (member,) = local_members(tmp_path, free_addresses(1), options=[f"--impl={path}"])
    result = subprocess.run(
        member.command, env=environment(), capture_output=True, text=True, timeout=300, check=False
    )
    assert result.returncode == 1
    assert f"stopped by an error in {path}: advance_commit, line " in result.stderr
    assert wrong_attempt.expected_feedback in result.stderr.rstrip().split("\n")[-1]
    assert "Traceback" not in result.stderr
