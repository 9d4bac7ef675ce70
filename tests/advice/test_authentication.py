"""What chapter 19 and the page of error messages say goes wrong with authentication on."""

import pytest

from tests.advice.printed import blocks, span
from tests.advice.tls_cluster import AUTHENTICATING, BACKING_UP, REPLACING

ETCDCTL = "etcdctl --endpoints $S1"


def test_a_backup_by_an_unknown_user_fails_and_does_not_describe_the_old_file(cluster):
    cluster.back_up()
    assert "TOTAL KEYS" in cluster.operator.output()
    cluster.operator.run(f"{ETCDCTL} user add root:secret; {ETCDCTL} auth enable")
    (backup,) = blocks(19, BACKING_UP)
    cluster.operator.succeeds(cluster.for_version(backup))
    output = cluster.operator.output()
    assert span(19, AUTHENTICATING, "user not") in output
    assert "TOTAL KEYS" not in output
    assert output.count("is healthy") == 3


def test_a_follower_cannot_forward_a_promotion(cluster):
    announce, join, promote = blocks(19, REPLACING)
    cluster.turn_on_authentication()
    cluster.make_leader(2)
    cluster.stop(3)
    cluster.operator.run(announce)
    cluster.members[3].start(join)
    cluster.wait_until_ready(3)
    assert not cluster.operator.succeeds(f"{ETCDCTL} member promote $(s3_id)")
    cluster.finish(promote)


def test_without_a_quorum_a_certificate_works_but_a_password_does_not(cluster):
    cluster.turn_on_authentication()
    cluster.operator.run(f"{ETCDCTL} user add ann:sesame; {ETCDCTL} user grant-role ann root")
    status = f"{ETCDCTL} endpoint status"
    cluster.operator.run(f"{status} --user ann:sesame")
    cluster.stop(2, 3)
    assert not cluster.operator.succeeds(f"{status} --user ann:sesame")
    cluster.operator.run(status)


@pytest.mark.parametrize("version", ["3.4"])
def test_etcd_34_misreads_a_password_that_35_has_logged(cluster, programs):
    cluster.turn_on_authentication()
    cluster.stop(1)
    cluster.members[1].start(f"PATH={programs['3.5']}:$PATH bash member.sh")
    cluster.wait_until_ready(1)
    cluster.operator.run(f"{ETCDCTL} user add ann:sesame; {ETCDCTL} user grant-role ann root")
    cluster.operator.run(f"{ETCDCTL} get greeting --user ann:sesame")
    assert not cluster.operator.succeeds("etcdctl --endpoints $S2 get greeting --user ann:sesame")
    assert "invalid user ID or password" in cluster.operator.output()
