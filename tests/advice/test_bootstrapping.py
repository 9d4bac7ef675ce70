"""The mistakes that chapter 13 describes have the effects that it names."""

import re

from tests.advice.printed import section, span
from tests.advice.tls_cluster import CHECK, shows_one_cluster
from tests.support.waiting import wait_until

MISTAKES = "Common mistakes"


def start_empty(cluster, number, command):
    """Start a member again, without its data. Return its terminal."""
    cluster.members[number].start(f"rm -r $NAME.etcd; {command}")
    return cluster.members[number]


def test_a_member_that_bootstraps_wrongly_says_so_unless_it_has_no_list(cluster):
    cluster.stop(3)
    member = start_empty(cluster, 3, "bash member.sh")
    wait_until(lambda: not member.is_busy(), member.output)
    assert span(13, MISTAKES, "member …").partition("… ")[2] in member.output()

    start_empty(cluster, 3, "bash member.sh --initial-cluster-token other")
    wait_until(lambda: span(13, MISTAKES, "cluster ID") in member.output(), member.output)

    cluster.stop(3)
    start_empty(cluster, 3, "bash <(sed 's/--initial-cluster $PEERS//' member.sh)")
    cluster.operator.repeat("etcdctl --endpoints $S3 put x 1")
    assert cluster.value("greeting", 3) == ""
    assert not shows_one_cluster(cluster.operator.repeat(CHECK))


def test_no_member_starts_if_all_join_an_existing_cluster(cluster):
    flag = span(13, MISTAKES, "--initial-cluster-state")
    cluster.stop(1, 2, 3)
    for member in cluster.members.values():
        assert not member.succeeds(f"rm -r $NAME.etcd; bash member.sh {flag}")
        assert "cannot fetch cluster info" in member.output()


def test_the_check_prints_the_lines_that_the_chapter_quotes(cluster):
    quoted = re.search("```text\n(.*?)```", section(13, "The check"), re.S)[1]
    assert re.match(".*".join(map(re.escape, quoted.split("…"))), cluster.finish())
