"""The listening ports of a server."""

from learnetcd.etcd.server.ports import PEER_PORT, listen_at


def test_port_0_is_any_free_port():
    with listen_at("http://127.0.0.1:0", PEER_PORT) as listener:
        assert listener.getsockname()[1] not in {0, PEER_PORT}
