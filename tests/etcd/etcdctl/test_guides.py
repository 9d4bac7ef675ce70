"""The commands of etcd's maintenance and recovery guides, and of Kubernetes' backup guide.

They are typed into bash, with only the two aliases as setup. Hosts and ports are the test's own.
"""

import json
import re
import shlex
import shutil
import subprocess
import sys
from contextlib import ExitStack

import pytest

from tests.etcd.etcdctl.running import UNREACHABLE_URL, environment, run_program
from tests.support.certificates import pki
from tests.support.processes import OURS, Process, free_ports, url_of
from tests.support.waiting import TIMEOUT_S

SETUP = f"""\
shopt -s expand_aliases; set -e
learnetcd() {{ {shlex.quote(sys.executable)} -m learnetcd "$@"; }}
alias etcdctl='learnetcd etcdctl' etcdutl='learnetcd etcdutl'
"""


@pytest.fixture
def start(tmp_path):
    """Start servers, which are killed after the test."""
    with ExitStack() as stack:
        stack.callback(shutil.rmtree, tmp_path)

        def start_server(directory, *flags, **options):
            server = Process(OURS, tmp_path / directory, *flags, **options)
            stack.callback(server.kill)
            return server

        yield start_server


@pytest.fixture
def bash(tmp_path):
    def run_script(script, endpoint=UNREACHABLE_URL, **variables):
        result = subprocess.run(
            ["bash", "-c", SETUP + script],
            cwd=tmp_path,
            env=environment(
                ETCDCTL_ENDPOINTS=endpoint, ETCDCTL_COMMAND_TIMEOUT=f"{TIMEOUT_S}s", **variables
            ),
            capture_output=True,
            text=True,
            timeout=5 * TIMEOUT_S,
            check=False,
        )
        assert result.returncode == 0, result.stderr
        return result.stdout + result.stderr

    return run_script


def etcdctl(server, *args):
    return run_program("etcdctl", "--endpoints", server.url, *args)


def test_maintenance_guide_commands_work(start, bash):
    server = start("data", f"--quota-backend-bytes={2 * 1024 * 1024}").wait_until_ready()
    for value in "123":
        etcdctl(server, "put", "somekey", value)
    output = bash("etcdctl compact 3\n! etcdctl get --rev=2 somekey", server.url)
    assert output.startswith("compacted revision 3\n")
    assert "required revision has been compacted" in output

    output = bash(
        """
        while [ 1 ]; do
            dd if=/dev/urandom bs=1024 count=1024 | ETCDCTL_API=3 etcdctl put key || break
        done
        ETCDCTL_API=3 etcdctl --write-out=table endpoint status
        ETCDCTL_API=3 etcdctl alarm list
        """,
        server.url,
    )
    assert "database space exceeded" in output
    assert "| PERCENTAGE NOT IN USE |" in output
    assert re.search(r"^memberID:\d+ alarm:NOSPACE", output, re.MULTILINE)
    assert "Active Alarm(s): NOSPACE" in etcdctl(server, "endpoint", "health").err

    output = bash(
        f"""
        rev=$(ETCDCTL_API=3 etcdctl --endpoints=:{server.port} endpoint status --write-out="json" \\
            | egrep -o '"revision":[0-9]*' | egrep -o '[0-9].*')
        ETCDCTL_API=3 etcdctl compact $rev
        etcdctl del key  # this quota is too small even for the one value that remains
        etcdctl compact $((rev + 1)) --physical
        etcdctl defrag --cluster
        ETCDCTL_API=3 etcdctl alarm disarm
        ETCDCTL_API=3 etcdctl put newkey 123
        etcdctl snapshot save backup.db
        etcdutl --write-out=table snapshot status backup.db
        """,
        server.url,
    )
    assert f"Finished defragmenting etcd member[{server.url}]. took " in output
    assert "alarm:NOSPACE \nOK\n" in output
    assert re.search(r"\| +[0-9a-f]+ \| +\d+ \| +2 \| +\d+ kB \|", output), "two keys exist"

    etcdctl(server, "put", "large", "x" * 500_000)
    etcdctl(server, "defrag")  # so that the value is in the file before it is deleted
    revision = json.loads(etcdctl(server, "del", "large", "-wjson").out)["header"]["revision"]
    etcdctl(server, "compact", "--physical", str(revision))
    database = server.data / "member/snap/db"
    assert run_program("etcdutl", "defrag", "--data-dir", str(server.data)).code == 1, "in use"
    server.stop()
    before = database.stat().st_size
    bash("etcdutl defrag --data-dir data")
    assert database.stat().st_size < before
    assert etcdctl(start("data").wait_until_ready(), "get", "newkey").out == "newkey\n123\n"


def test_recovery_guide_commands_work(start, bash):
    old = start("old").wait_until_ready()
    etcdctl(old, "put", "k", "v")
    online_hash = etcdctl(old, "endpoint", "hashkv").out.split(", ")[1]
    output = bash(
        """
        ETCDCTL_API=3 etcdctl --endpoints $ENDPOINT snapshot save snapshot.db
        etcdutl snapshot status snapshot.db -w table
        etcdutl hashkv snapshot.db
        etcdutl snapshot restore snapshot.db --bump-revision 1000000000 --mark-compacted \\
            --data-dir output-dir
        """,
        ENDPOINT=old.url,
    )
    assert f"\n{online_hash}, 2, -1\n" in output
    old.stop()
    bumped = start("output-dir").wait_until_ready()
    assert '"Revision" : 1000000002\n' in etcdctl(bumped, "get", "k", "-wfields").out
    assert "compacted" in etcdctl(bumped, "get", "k", "--rev=2").err
    bumped.stop()

    ports = {name: tuple(free_ports(2)) for name in ("m1", "m2", "m3")}
    cluster = ",".join(f"{name}={url_of(peer)}" for name, (_, peer) in ports.items())
    for name, (_, peer) in ports.items():
        bash(f"""
            etcdutl snapshot restore snapshot.db \\
              --name {name} \\
              --data-dir {name}_data_dir.etcd \\
              --initial-cluster {cluster} \\
              --initial-cluster-token etcd-cluster-1 \\
              --initial-advertise-peer-urls {url_of(peer)}
        """)
    members = [
        start(f"{name}_data_dir.etcd", f"--name={name}", ports=ports[name]) for name in ports
    ]
    for member in members:
        member.wait_until_ready()
    assert [etcdctl(member, "get", "k").out for member in members] == ["k\nv\n"] * 3


def test_kubernetes_backup_guide_commands_work(start, bash, tmp_path):
    files = pki()
    port, peer_port = free_ports(2)
    url = f"https://127.0.0.1:{port}"
    start(
        "old",
        *(f"--listen-client-urls={url}", f"--advertise-client-urls={url}", "--client-cert-auth"),
        *(f"--cert-file={files}/server.pem", f"--key-file={files}/server-key.pem"),
        f"--trusted-ca-file={files}/ca.pem",
        ports=(port, peer_port),
    ).wait_until_ready()
    tls = f"--cacert={files}/ca.pem --cert={files}/client.pem --key={files}/client-key.pem"
    assert run_program("etcdctl", "--endpoints", url, *tls.split(), "put", "k", "v").code == 0
    (tmp_path / "volume").mkdir()
    output = bash(f"""
        ETCDCTL_API=3 etcdctl --endpoints={url} {tls} snapshot save snapshot.db
        etcdutl --write-out=table snapshot status snapshot.db
        etcdutl --data-dir volume snapshot restore snapshot.db
        export ETCDCTL_API=3
        etcdctl --write-out=table snapshot status snapshot.db
        etcdctl --data-dir other snapshot restore snapshot.db
    """)
    assert output.count("| TOTAL KEYS |") == 2
    for directory in ("volume", "other"):
        assert etcdctl(start(directory).wait_until_ready(), "get", "k").out == "k\nv\n"
