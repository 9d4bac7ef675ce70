"""Backups and data directories among the shell's files. tests/oracle compares them with bash's."""

from hashlib import sha256

import pytest

from learnetcd.stepping.prompt import Prompt
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.disks import files
from tests.stepping.prompt.cluster.test_repairs import Operator


@pytest.fixture
def operator():
    return Operator()


def test_backups_move_into_a_folder_and_are_listed_by_age(operator):
    operator.succeeds("snapshot save two.db; put a 2; snapshot save one.db; snapshot save z.db")
    operator.succeeds("mkdir backups; mv one.db backups; mv two.db z.db backups; cd backups")
    assert operator.types("ls -t").split() == ["z.db", "one.db", "two.db"]
    assert operator.types("etcdutl snapshot status ~/backups/two.db | cut -d, -f2") == " 2"
    operator.succeeds("snapshot restore one.db --data-dir new")
    assert operator.types("ls -t | head -1") == "new"
    assert "backups/new" in files.paths(operator.world)
    assert "no such file" in operator.types("snapshot save backups/x.db")


@pytest.mark.parametrize(
    ("away", "back"),
    [
        ("mv S3.etcd/member /tmp/old", "mv /tmp/old S3.etcd/member"),
        ("mkdir old; mv S3.etcd/member/* old", "cp -a old/. S3.etcd/member"),
        ("mkdir -p a/b; mv S3.etcd a/b; mv a c", "cd c/b; mv S3.etcd /root"),
    ],
)
def test_a_member_has_its_data_only_while_it_is_in_place(operator, away, back):
    operator.succeeds("stop S3", away)
    assert not operator.world.machine(3).has_data
    operator.succeeds(back, "start S3")
    assert operator.value_on(3) == "1"
    assert Prompt(Session.load(operator.session.share_code())).lines()[-1].text == "1"


def test_without_its_wal_a_member_has_only_a_database(operator):
    operator.succeeds("stop S3", "rm -rf S3.etcd/member/wal")
    assert operator.types("echo S3.etcd/*/*/*") == "S3.etcd/member/snap/db"
    assert ", 2, " in operator.types("etcdutl snapshot status S3.etcd/member/snap/db")
    assert "already been bootstrapped" in operator.types("start S3")


@pytest.mark.parametrize(
    "line",
    [
        "rm f S3.etcd/member/snap/db",
        "cp b.db S3.etcd/member/snap/db",
        "mv f S3.etcd/member/wal /tmp",
        "cp -r S2.etcd/member/wal S3.etcd/member",
        "echo x > S3.etcd/member/wal/*",
        "snapshot save S3.etcd/member/snap/db",
    ],
)
def test_splitting_a_data_directory_is_refused_and_changes_nothing(operator, line):
    before = operator.types("touch f; snapshot save b.db > /dev/null; ls -R /")
    assert "not simulated" in operator.types(line)
    assert operator.types("ls -R /") == before
    assert operator.world.alive_ids == (1, 2, 3)


def test_a_backup_and_a_text_file_replace_each_other(operator):
    operator.succeeds("echo x > f; snapshot save f; etcdutl snapshot status f", "echo y > f")
    assert (operator.types("cat f"), operator.world.files) == ("y", {})


def test_checksums_tell_a_copy_from_a_later_backup(operator):
    operator.succeeds("snapshot save a; cp a b; etcdctl put later 1; snapshot save c")
    first, copy, later = operator.types("sha256sum a b c").split()[::2]
    assert first == copy != later
    assert operator.types("echo x | sha256sum") == sha256(b"x\n").hexdigest() + "  -"
    assert operator.types("sha256sum missing /tmp 2>/dev/null; echo $?") == "1"


def test_sizes_agree_with_what_the_member_reports(operator):
    status = operator.types("endpoint status --endpoints=S1 -w json | jq '.[0].Status.dbSize'")
    assert operator.types("ls -l S1.etcd/member/snap/db | awk '{print $5}'") == status
    assert operator.types("du -s / | cut -f1") == operator.types("df | tail -1 | awk '{print $3}'")


def test_a_lost_disk_takes_its_files_with_it(operator):
    assert operator.types("ls S2.etcd/member", "lose disk S2", "ls -d S2.etcd/*").split()[:3] == [
        *("snap", "wal", "ls:")
    ]


@pytest.mark.parametrize(
    "line", ["yq . g > f", "seq 3 | grep -P 1 > f", "{ sleep 1; yq; } | cat > f"]
)
def test_a_refused_command_does_not_empty_its_output_file(operator, line):
    assert "not support" in operator.types(f"echo kept > f; {line}")
    assert operator.types("cat f") == "kept"


def test_a_wildcard_cannot_multiply_without_limit(operator):
    assert "not support" in operator.types("echo " + "/*/.." * 30)


def test_a_backup_command_may_be_pasted_with_its_prompt(operator):
    assert operator.types("$ snapshot save b.db") == "Snapshot saved at b.db"
