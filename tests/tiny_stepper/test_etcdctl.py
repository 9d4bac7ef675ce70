"""The project's etcdctl, as a client of simulated members."""

import json
import re
import threading
from contextlib import suppress

import pytest

from learnetcd import RequestRejectedError, TinyCluster
from learnetcd.errors import OutcomeUnknownError, UserError
from learnetcd.tiny.member import Member
from learnetcd.tiny_stepper.narration.beats.moment import Command
from learnetcd.tiny_stepper.runs.prompt.commands import parse_input
from learnetcd.tiny_stepper.runs.prompt.examples import example_commands
from learnetcd.tiny_stepper.runs.run import open_run
from learnetcd.tiny_stepper.runs.saved_run import read_run, write_run
from tests.tiny_stepper.copies import copy_with


def whole(size=1, *lines):
    cluster = TinyCluster(size, layers=True)
    for line in lines:
        cluster.etcdctl(line)
    return cluster


def jobs(cluster):
    return cluster._run.moment.jobs


def interrupt(cluster, number):
    cluster._run.perform(Command("cancel", job=number))


def keys(cluster, prefix):
    return cluster.etcdctl(f"get {prefix} --prefix --keys-only").split()


@pytest.mark.parametrize(
    ("line", "output"),
    [
        ("get k --prefix --sort-by=VALUE --order=DESCEND --limit=1", "ka\n9"),
        ("get k --prefix --min-mod-rev=3 --print-value-only", "1"),
        ("del ka kb", "1"),
        ('txn\nvalue("ka") = "9"\n\nget kb\n\n', "SUCCESS\n\nkb\n1"),
        ("lease list", "found 0 leases"),
        ("member list", "1, started, S1, http://s1:2380, http://s1:2379, false"),
        ("ETCDCTL_API=2 etcdctl member list", "S1: name=S1 peerURLs=http://s1:2380 .*Leader=true"),
        ("member list -w table", r"\+-.*\| ID \| STATUS .*\|  1 \| started \|.*"),
        ("member update S1 http://new:2380", "Updated member with ID S1 in cluster"),
        ("member update 1 --peer-urls=http://new:2380", r"Member +1 updated in cluster +\w+"),
        ("member add m2 --peer-urls=http://m2:2380", r'Member +\w+ added .*ETCD_NAME="m2".*'),
        ("endpoint status", "http://s1:2379, 1, 3.4.45, .* true, false, 1, .*"),
        ("endpoint health", "http://s1:2379 is healthy: .*"),
        ("alarm list", ""),
        ("elect boss ann", r"boss/\w+\nann"),
        ("lock db -- sh -c 'echo $ETCD_LOCK_REV$NOTHING; false && echo no; true'", "4"),
        ("watch ka --rev=1 -- sh -c 'echo saw $ETCD_WATCH_VALUE'", 'PUT\nka\n9\nsaw "9"'),
        ("get /tree", "leaf"),  # only v2's store has that key
    ],
)
def test_a_command_prints_what_etcdctl_does(line, output):
    cluster = whole(1, "set /tree leaf", "put ka 9", "put kb 1")
    assert re.fullmatch(output, cluster.etcdctl(line), re.DOTALL)
    cluster._run.draw()
    assert not any("refuses it" in beat.caption for beat in cluster._run.beats())


@pytest.mark.parametrize(
    ("line", "reason", "other_reason"),
    [
        ("put a 1 --lease=1234", "rejected changes no key", "appends a version"),
        ("lock db true", "create is the revision", "mod is the revision"),
        ("lock db true", "A lease ends through the log", "checks its clocks"),
    ],
)
def test_a_reason_fits_its_request(line, reason, other_reason):
    cluster = whole()
    with suppress(RequestRejectedError):
        cluster.etcdctl(line)
    cluster._run.draw()
    reasons = " ".join(beat.why for beat in cluster._run.beats() if beat.kind == "response")
    assert reason in reasons
    assert other_reason not in reasons


def test_the_menus_examples_run_on_a_whole_member():
    cluster = whole(1, "put x 1")
    lines = {line.split()[0]: line for _, line in example_commands(None)}
    assert all(cluster.etcdctl(lines[verb]) for verb in ("set", "lock", "snapshot", "member"))


def test_a_members_name_stands_for_its_id():
    cluster = whole(3, "member add m4 --peer-urls=http://m4:2380")
    assert re.match(r"Member +\w{9,} removed", cluster.etcdctl("ETCDCTL_API=3 member remove S4"))
    assert cluster.etcdctl("member remove S3") == "Removed member S3 from cluster"


def test_the_commands_of_both_apis_mix_in_one_input():
    typed = parse_input("get a; set /a 1; get /a; put a 1; get a; member list")
    assert [line.api for line in typed.lines] == [2, 2, 2, 3, 3, 3]


def test_a_lock_outlives_its_member_and_passes_on_after_ctrl_c():
    cluster = whole(3)
    held = cluster.etcdctl("lock db --ttl=4")
    assert cluster.etcdctl("lock db") == ""
    cluster.leader.crash()
    cluster.run(seconds=7)
    first, second = jobs(cluster)
    assert (first.is_running, second.is_running, second.output) == (True, True, "")
    assert held in keys(cluster, "db/")
    interrupt(cluster, first.number)
    cluster.run_until(lambda: jobs(cluster)[1].output)
    assert jobs(cluster)[0].exit_code == 0
    assert keys(cluster, "db/") == jobs(cluster)[1].output.split() != [held]


def test_a_lock_without_a_majority_says_that_it_has_expired():
    cluster = whole(1, "lock db --ttl=2")
    cluster["S1"].crash()
    cluster.run(seconds=4)
    assert jobs(cluster)[0].output.endswith("Error: session expired\n")
    assert jobs(cluster)[0].exit_code == 1


def test_a_lock_is_held_while_its_program_sleeps():
    cluster = whole()
    first = cluster.etcdctl("lock db sleep 2", wait=False)
    cluster.run(ms=100)
    second = cluster.etcdctl("lock db echo mine", wait=False)
    cluster.run(ms=1500)
    assert (first.done, second.output) == (False, "")
    assert (second.result(), first.done) == ("mine", True)


def test_a_lock_with_a_program_returns_when_that_has_ended():
    cluster = whole()
    assert cluster.etcdctl("lock db -- sh -c 'sleep 1; echo hi'") == "hi"
    with pytest.raises(RequestRejectedError, match="exit status 1"):
        cluster.etcdctl("lock db -- sh -c 'sleep 1; false'")


def test_a_program_can_release_a_lock_and_go_back():
    cluster = whole()
    holder = cluster.etcdctl("lock db", wait=False)
    cluster.run_until(lambda: holder.output)
    held = cluster.trace()[-1]
    waiter = cluster.etcdctl("lock db echo mine", wait=False)
    holder.cancel()
    assert waiter.result() == "mine"
    cluster.back(to=held)
    assert not holder.done
    with pytest.raises(UserError, match="has undone the command"):
        waiter.result()


def test_a_programs_member_is_constructed_once_for_each_start_and_can_be_loaded(tmp_path):
    started = []

    class Counted(Member):
        def __init__(self, *arguments):
            started.append(self)
            super().__init__(*arguments)

    cluster = TinyCluster(layers=True, member=Counted)
    cluster.put("a", "1", ttl=5)
    assert len(started) == 3
    cluster.save(tmp_path / "a.run")
    assert TinyCluster.load(tmp_path / "a.run", member=Counted).get("a") == "1"


@pytest.mark.parametrize(("old", "new"), [(".queue", ".calls"), ("next_round", "coming_round")])
def test_a_copy_may_rename_the_parts_of_its_rounds(old, new, tmp_path):
    folder = copy_with(tmp_path, "__init__.py", "")
    files = [file for file in folder.rglob("*.py") if old in file.read_text("utf-8")]
    assert files
    for file in files:
        file.write_text(file.read_text("utf-8").replace(old, new), "utf-8")
    cluster = TinyCluster(folder, v3=True)
    lease = cluster.grant_lease(ttl_s=5)
    cluster.put("a", "1", lease=lease)
    cluster.keep_alive(lease)
    assert cluster.get("a") == "1"
    cluster._run.draw()


def test_renewals_keep_a_lease_and_do_not_change_the_api_of_the_next_command():
    cluster = whole()
    lease = cluster.etcdctl("lease grant 2").split()[1]
    cluster.etcdctl(f"lease keep-alive {lease}")
    cluster.etcdctl("set /a 1")
    cluster.run(seconds=3)
    assert not cluster._run.moment.uses_v3
    assert lease in cluster.etcdctl("lease list")


def test_exec_watch_runs_its_program_for_each_event():
    watch = "exec-watch /a -- sh -c 'echo $ETCD_WATCH_ACTION $ETCD_WATCH_VALUE'"
    cluster = whole(1, watch, "mk /a 1", "set /a 2")
    assert jobs(cluster)[0].output == "create 1\nset 2\n"


def test_a_watch_ends_when_its_member_has_long_had_no_leader():
    cluster = whole(3, "put a 1", "watch a")
    cluster.isolate(cluster.leader)
    cluster.run_until(lambda: not jobs(cluster)[1].is_running)
    assert "no leader" in jobs(cluster)[1].output
    cluster._run.draw()
    assert cluster._run.moment.beat.caption.endswith("fails: no leader.")


def test_a_command_gives_up_on_a_paused_member_and_fails_at_one_that_is_down():
    cluster = whole(3)
    follower = next(member for member in cluster if member != cluster.wait_for_leader())
    at_follower = f"--endpoints={follower.name.lower()}:2379"
    follower.pause()
    with pytest.raises(OutcomeUnknownError, match="deadline exceeded"):
        cluster.etcdctl(f"put a 1 {at_follower}")
    assert cluster.etcdctl("get a --prefix") == ""
    follower.crash()
    for line in "member list", "watch a --prefix":
        with pytest.raises(RequestRejectedError):
            cluster.etcdctl(f"{line} {at_follower}")


@pytest.mark.parametrize("save", ["snapshot save b", "backup --backup-dir b"])
def test_a_backup_stays_in_the_run_and_is_restored_there(save, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    cluster = whole(1, "set /a 1", "put b 1", save, "rm /a", "put b 2")
    assert cluster.etcdctl("snapshot status b").split(", ")[1:3] == ["2", "1"]
    with pytest.raises(UserError, match="It has: b"):
        cluster.etcdctl("snapshot restore c")
    cluster.etcdctl("snapshot restore b")
    assert (cluster.etcdctl("get /a --quorum"), cluster.etcdctl("get b")) == ("1", "b\n1")
    assert not list(tmp_path.iterdir())


def test_going_back_brings_back_a_command_that_has_ended():
    cluster = whole(1, "lock db")
    held = cluster.trace()[-1]
    interrupt(cluster, 1)
    cluster.run(ms=100)
    assert keys(cluster, "db/") == []
    cluster.back(to=held)
    cluster.run(seconds=12)
    assert keys(cluster, "db/") == jobs(cluster)[0].output.split() != []


def test_a_commands_threads_end_with_its_world():
    before = set(threading.enumerate())
    cluster = whole(1, "lock db", "lock db")
    threads = [thread for thread in set(threading.enumerate()) - before if thread.name == "etcdctl"]
    assert len(threads) == 4
    host, _ = cluster._run._engine
    host.close()
    assert not any(thread.is_alive() for thread in threads)


def saved_with(path, line):
    command = json.dumps({"verb": "etcdctl", "name": "S1", "line": {"api": 3, **line}})
    head = '{"seed": 1, "size": 1, "layers": true, "end": ""}'
    path.write_text(f"learnetcd tiny run 5\n{head}\n{command}\n")
    return read_run(path)


@pytest.mark.parametrize(
    "words",
    [
        ["lock", "db", "touch", "file"],
        ["defrag", "--data-dir=file"],
        ["snapshot", "restore", "file"],
        ["get", "a", "--snapshot=file"],
        [],
    ],
)
def test_a_saved_run_can_name_no_real_program_or_file(words, tmp_path):
    with pytest.raises(UserError, match=r"Line 3 .* is damaged"):
        saved_with(tmp_path / "a.run", {"words": words})


def test_a_saved_runs_flags_for_the_connection_have_no_effect(tmp_path):
    saved = saved_with(tmp_path / "a.run", {"words": ["lease", "list", "--cacert=missing.pem"]})
    run = open_run(**saved.settings)
    saved.play(run)
    run.next()
    assert run.moment.jobs[0].output == "found 0 leases\n"


def test_a_saved_lock_keeps_its_key_although_the_member_would_draw_another(tmp_path):
    cluster = whole(1, "lock db")
    write_run(cluster._run, tmp_path / "a.run")
    saved = read_run(tmp_path / "a.run")
    run = open_run(**saved.settings | {"seed": 5})
    saved.play(run)
    while run.moment.jobs[0].is_busy:
        run.next()
    assert run.moment.jobs[0].output == jobs(cluster)[0].output
