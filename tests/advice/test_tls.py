"""What chapters 13 and 19 say about certificates."""

from tests.advice.printed import blocks
from tests.support.waiting import wait_until

PEER_PORT = (
    "curl -sS --http1.1 --cacert ca.crt --cert {0}.crt --key {0}.key https://$IP1:2380/version"
)


def test_both_ports_require_a_suitable_certificate(cluster):
    operator = cluster.operator
    operator.run("issue app app clientAuth IP:127.0.0.1")
    assert not operator.succeeds("curl -sS --cacert ca.crt $S1/version")
    assert "etcdserver" in operator.run(PEER_PORT.format("s2"))
    assert not operator.succeeds(PEER_PORT.format("app"))

    cluster.stop(1)
    operator.run("sed -i 's/--peer-cert-allowed-cn member//' member.sh")
    cluster.start(1)
    assert "etcdserver" in operator.repeat(PEER_PORT.format("app"))


def test_a_member_needs_both_uses_and_the_address_that_it_connects_from(cluster):
    mistakes = {
        "serverAuth IP:$IP2,IP:127.0.0.1": "incompatible key usage",
        "serverAuth,clientAuth IP:$IP2": "127.0.0.1",
    }
    for contents, cause in mistakes.items():
        cluster.operator.run(f"issue wrong member {contents}")
        assert not cluster.operator.succeeds(PEER_PORT.format("wrong"))
        wait_until(lambda cause=cause: cause in rejections(cluster.members[1].output()))


def rejections(server_log):
    """The errors of the rejected connections."""
    lines = [line for line in server_log.splitlines() if "rejected connection" in line]
    return "\n".join(line.partition("error")[2] for line in lines)


def test_a_renewed_certificate_needs_no_restart(cluster):
    def served():
        connect = "openssl s_client -connect $IP1:2379 -cert admin.crt -key admin.key"
        return cluster.operator.run(f"{connect} 2>/dev/null | openssl x509 -noout -serial")

    before = served()
    (certificates,) = blocks(13, "The certificates")
    cluster.operator.run(certificates[certificates.index("issue s1") :])
    assert before != served() == cluster.operator.run("openssl x509 -in s1.crt -noout -serial")
    cluster.wait_until_healthy()
