"""Clients of the v3 API that others wrote do at our server what they do at a real etcd."""

import os
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import etcd3gw
import pytest

from tests.support.paths import ROOT
from tests.support.processes import OURS, REAL, Process
from tests.support.waiting import TIMEOUT_S

HERE = Path(__file__).parent

NODE_CLIENT = "etcd3@1.1.2"


@pytest.fixture(params=[OURS, REAL], ids=["ours", "etcd"])
def port(request: pytest.FixtureRequest, folder: Path) -> Iterator[int]:
    server = Process(request.param, folder / "data", name="n1")
    try:
        server.wait_until_serving()
        yield server.port
    finally:
        server.kill()


@pytest.fixture(scope="module")
def node_modules(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A folder with node's client, which npm fetches."""
    prefix = tmp_path_factory.mktemp("node")
    options = ["--prefer-offline", "--ignore-scripts", "--no-audit", "--no-fund"]
    output_of("npm", "install", "--prefix", prefix, *options, NODE_CLIENT)
    return prefix / "node_modules"


def output_of(*command: object, **variables: str) -> str:
    """Run a program, which must end well."""
    result = subprocess.run(
        [str(arg) for arg in command],
        env={**os.environ, **variables},
        capture_output=True,
        text=True,
        check=False,
        timeout=TIMEOUT_S,
    )
    assert result.returncode == 0, result.stderr
    return result.stdout


def test_python_etcd3_client_works_over_grpc(port):
    program = HERE / "by_etcd3.py"
    output_of(sys.executable, program, port, PROTOCOL_BUFFERS_PYTHON_IMPLEMENTATION="python")


def test_node_etcd3_client_works_over_grpc(node_modules, port):
    assert output_of("node", HERE / "by_node.cjs", port, NODE_PATH=str(node_modules)) == "done\n"


def test_patroni_hands_over_its_leader_key_through_the_json_gateway(port):
    assert output_of(sys.executable, HERE / "by_patroni.py", port, PYTHONPATH=str(ROOT)) == "done\n"


def test_etcd3gw_client_works_over_json(port):
    client = etcd3gw.client(host="127.0.0.1", port=port)
    client.put("a", "1")
    assert client.get("a") == [b"1"]
    assert [value for value, _ in client.get_prefix("a")] == [b"1"]
    assert client.delete("a")
    assert client.get("a") == []

    lease = client.lease(ttl=600)
    client.put("mortal", "1", lease)
    assert (lease.keys(), 420 < lease.ttl() <= 600, lease.refresh()) == ([b"mortal"], True, 600)
    lease.revoke()
    assert client.get("mortal") == []

    assert client.create("n", "1")
    assert not client.create("n", "2")
    assert client.replace("n", "1", "3")

    events, cancel = client.watch("w")
    client.put("w", "news")
    assert next(events)["kv"]["value"] == b"news"
    cancel()

    with client.lock("door", ttl=600) as lock:
        assert lock.is_acquired()
        assert not client.lock("door", ttl=600).acquire()
    assert not lock.is_acquired()
