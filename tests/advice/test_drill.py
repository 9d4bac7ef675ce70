"""Chapter 19's drill, from the TLS cluster of chapter 13 to its upgrade.

Each printed command runs once, and waits only for what the text tells the reader to wait for.
"""

import pytest

from tests.advice.printed import blocks, span
from tests.advice.tls_cluster import CHECK, HEALTH, REPLACING, RESTORING, hashes, shows_equal_hashes
from tests.support.waiting import wait_until

UPGRADE = "A rolling upgrade"
OLD_DATA = "s?.*.old/member/snap/db"


def defragment(cluster):
    (block,) = blocks(19, "Defragmenting a member")
    for number in cluster.members:
        assert "Finished defragmenting" in cluster.finish(block.replace("$S1", f"$S{number}"))


def replace_a_member(cluster):
    announce, join, promote = blocks(19, REPLACING)
    operator, lost = cluster.operator, cluster.status(3)["header"]["member_id"]
    cluster.make_leader(2)  # so that $S1, which gets most commands, is a follower
    cluster.stop(3)
    operator.run(announce)
    assert operator.run(HEALTH).count("is healthy") == 2
    cluster.members[3].start(join)
    cluster.wait_until_ready(3)
    assert not operator.succeeds(CHECK)
    refusal = span("errors", "Rejected connections and requests", "rpc not supported")
    assert refusal in operator.output()
    cluster.finish(promote)
    assert cluster.status(3)["header"]["member_id"] != lost


def lose_the_quorum_and_restore(cluster, token="second"):
    restore, check = map(cluster.for_version, blocks(19, RESTORING))
    kept = len([*cluster.folder.glob(OLD_DATA)])
    cluster.back_up()
    cluster.operator.run("etcdctl --endpoints $S1 put greeting later")
    before = cluster.status(1)["header"]
    cluster.stop(2, 3)
    assert not cluster.operator.succeeds("etcdctl --endpoints $S1 put x 1 --command-timeout 1s")
    cluster.stop(1)
    for member in cluster.members.values():
        member.run(restore.replace("second", token))
    cluster.start(1, 2, 3)
    cluster.wait_until_ready(1, 2, 3)
    output = cluster.finish(check)
    assert output.startswith("greeting\nhello\n")
    assert shows_equal_hashes(output)
    after = cluster.status(1)["header"]
    assert after["cluster_id"] != before["cluster_id"]
    assert (after["revision"] > before["revision"]) == (cluster.version != "3.4")
    assert len([*cluster.folder.glob(OLD_DATA)]) == kept + 3


def upgrade(cluster, new_programs):
    prepare, restart, show_version, finish = blocks(19, UPGRADE)
    (cluster.folder / "new").symlink_to(new_programs)
    cluster.finish(prepare)
    for number in cluster.leader_last():
        assert '"etcdcluster":"3.5.0"' not in cluster.operator.run(show_version)
        cluster.stop(number)
        cluster.members[number].start(restart)
        cluster.wait_until_ready(number)
        cluster.finish(span(19, UPGRADE, CHECK))
        assert cluster.status(number)["version"].startswith("3.5.")
    wait_until(lambda: '"etcdcluster":"3.5.0"' in cluster.operator.run(show_version))
    assert "etcd_server_has_leader 1" in cluster.operator.run(
        show_version.replace("$S1/version", span(19, UPGRADE, "$S1/metrics"))
    )
    cluster.finish(finish)
    cluster.version = "3.5"
    assert "version: 3.5." in cluster.operator.run("etcdutl version")
    cluster.stop(3)
    cluster.start_in_new_terminal(3)
    cluster.wait_until_healthy()


@pytest.mark.parametrize("has_users", [False, True], ids=["open", "authenticated"])
def test_the_whole_drill_succeeds_and_can_be_repeated(cluster, programs, has_users):
    if has_users:
        cluster.turn_on_authentication()
    defragment(cluster)
    replace_a_member(cluster)
    lose_the_quorum_and_restore(cluster)
    replace_a_member(cluster)
    if cluster.version == "3.4":
        upgrade(cluster, programs["3.5"])
        replace_a_member(cluster)
    lose_the_quorum_and_restore(cluster, token="third")
    for number in cluster.members:
        assert cluster.value("greeting", number) == "hello"
        stranger = f"ETCDCTL_CERT=s1.crt ETCDCTL_KEY=s1.key etcdctl --endpoints $S{number} get x"
        assert cluster.operator.succeeds(stranger) != has_users


def test_the_hashes_reveal_an_older_backup_and_a_second_restore_repairs_it(cluster):
    restore, check = map(cluster.for_version, blocks(19, RESTORING))
    compare = span(19, "Revisions after a restore", "etcdctl endpoint hashkv")

    def restore_all(commands):
        cluster.stop(1, 2, 3)
        for member in cluster.members.values():
            member.run(commands)
        cluster.start(1, 2, 3)
        cluster.wait_until_ready(1, 2, 3)
        found = hashes(cluster.finish(check))
        assert hashes(cluster.operator.run(f"{compare} --endpoints $S1,$S2,$S3")) == found
        return found, [cluster.value("greeting", number) for number in cluster.members]

    cluster.back_up_unequally()
    (first, second, third), values = restore_all(restore.replace("backup.db", "$NAME.db"))
    assert values == ["newer", "newer", "hello"]
    assert first == second != third
    assert restore_all(restore.replace("second", "third")) == ([first] * 3, ["newer"] * 3)


def test_the_checksums_reveal_a_backup_that_lacks_only_a_user(cluster):
    restore, check = map(cluster.for_version, blocks(19, RESTORING))
    restore = restore.replace("backup.db", "$NAME.db")
    cluster.back_up_unequally("user add ann --no-password")
    cluster.stop(1, 2, 3)
    first, second, third = (member.run(restore).split()[0] for member in cluster.members.values())
    assert first == second != third
    cluster.start(1, 2, 3)
    cluster.wait_until_ready(1, 2, 3)
    assert shows_equal_hashes(cluster.finish(check))


def test_a_compaction_outlasts_the_default_timeout(cluster):
    """etcd pauses for 10 ms after each batch, so 800 batches of one stand for 800,000 versions."""
    cluster.turn_on_authentication()
    cluster.stop(1)
    cluster.members[1].start("bash member.sh --experimental-compaction-batch-limit 1")
    cluster.wait_until_ready(1)
    puts = "".join(f"put {number} x\n" for number in range(100))
    (cluster.folder / "puts").write_text(f"\n{puts}\n\n")

    def write_and_compact(command):
        cluster.operator.run("etcdctl --endpoints $S1 txn <puts\n" * 8)
        revision = str(cluster.status(1)["header"]["revision"])
        return cluster.operator.succeeds(f"{command.replace('REVISION', revision)} --endpoints $S1")

    compact = span(19, "Free pages", "etcdctl compaction")
    assert write_and_compact(compact)
    defragment(cluster)
    assert not write_and_compact(compact.partition("--command-timeout")[0])
    assert "context deadline exceeded" in cluster.operator.output()


@pytest.mark.parametrize("version", ["3.4"])
def test_an_upgrade_can_be_undone_until_the_last_member_has_it(cluster, programs):
    _, restart, _, _ = blocks(19, UPGRADE)
    (cluster.folder / "new").symlink_to(programs["3.5"])
    followers = cluster.leader_last()[:2]
    for expected in ("3.5.", "3.4."):
        for number in followers:
            cluster.stop(number)
            if expected == "3.5.":
                cluster.members[number].start(restart)
            else:
                cluster.start_in_new_terminal(number)
            cluster.wait_until_healthy()
            assert cluster.status(number)["version"].startswith(expected)
        cluster.operator.repeat(f"etcdctl --endpoints $S1 put greeting {expected}")
    assert [cluster.value("greeting", number) for number in cluster.members] == ["3.4."] * 3
