"""The real etcdctl prints the same for the tiny edition's v3 API as for etcd."""

import subprocess
from difflib import unified_diff

from tests.oracle.test_prompt import TIME_LIMIT_S, has_lines, normalize, wait_for
from tests.support.processes import REAL, Process, environment
from tests.support.waiting import TIMEOUT_S
from tests.tiny.cluster import TinyCluster


def txn(compares, success, failure=""):
    return f"printf '%s\\n\\n' '{compares}' '{success}' '{failure}' | etcdctl txn -w json"


def watch(arguments, lines, meanwhile=":"):
    return (
        f": > events; etcdctl watch {arguments} > events & "
        f"{meanwhile}; {wait_for(has_lines('events', lines))}; kill $!; cat events"
    )


COMMANDS = (
    "etcdctl get a -w json; etcdctl put a 1; etcdctl put a 2 --prev-kv; etcdctl put b ''",
    "printf '\\377\\0\\n' | etcdctl put c; etcdctl put d 4 -w json; etcdctl put '' 1",
    "etcdctl get a --rev=2; etcdctl get a --rev=99; etcdctl get a --consistency=s",
    "etcdctl get '' --from-key -w json; etcdctl get b --from-key --keys-only",
    "etcdctl get a d --limit=2 -w json; etcdctl get d a -w json; etcdctl get c --prefix --hex",
    "etcdctl del b --prev-kv; etcdctl del b -w json; etcdctl get a z --rev=5 -w json",
    txn('mod("a") = "3"', "get a\ndel x\nput a 3\nput b 3\nget a"),
    txn('mod("a") = "3"', "put a 4", "get a"),
    txn('create("e") = "0"\nversion("a") > "2"', "put e 1\ndel d"),
    txn('value("missing") != "1"', "put f 1", "del f"),
    txn('value("a") < "9"', "put f 1\nput f 2"),
    txn('value("a") < "9"', "put f 1\nput g 1 --lease=7") + "; etcdctl get f",
    watch("a --rev=2 --prev-kv", 19, "etcdctl put a 5; etcdctl del a"),
    watch("b z --rev=7 -w json", 1),
    "etcdctl watch z a; echo $?",
    "etcdctl compaction 8; etcdctl compaction 8; etcdctl compaction 99; etcdctl get a --rev=7",
    "etcdctl get a z --rev=8 -w json; etcdctl watch --rev=7 a; echo $?",
    "id=$(etcdctl lease grant 600 | cut -d' ' -f2); etcdctl put --lease=$id oak 1",
    "etcdctl put --lease=$id elm 1; etcdctl put elm 2; etcdctl put --lease=7 ash 1",
    "etcdctl lease timetolive --keys $id; etcdctl lease keep-alive --once $id",
    "etcdctl lease revoke $id; etcdctl get elm p -w json; etcdctl lease revoke $id",
    "etcdctl lease timetolive $id; etcdctl lease keep-alive --once $id",
    "etcdctl lease grant 1; etcdctl lease grant 9000000001; etcdctl endpoint health",
    "etcdctl del '' --from-key; etcdctl get '' --prefix -w json",
)


def output(url, folder):
    script = [line for number, line in enumerate(COMMANDS) for line in (f"echo @{number}", line)]
    variables = {
        "ETCDCTL_API": "3",
        "ETCDCTL_ENDPOINTS": url,
        "ETCDCTL_COMMAND_TIMEOUT": f"{TIMEOUT_S}s",
        "ETCDCTL_DIAL_TIMEOUT": f"{TIMEOUT_S}s",
    }
    with (folder / "output").open("w") as file:
        # `timeout` ends the background jobs too.
        subprocess.run(
            ["timeout", "-s", "KILL", str(TIME_LIMIT_S), "bash", "-c", "\n".join(script)],
            env=environment() | variables,
            cwd=folder,
            stdin=subprocess.DEVNULL,
            stdout=file,
            stderr=file,
            check=True,
        )
    return normalize((folder / "output").read_text())


def test_etcdctl_prints_the_same_as_for_etcd(tmp_path):
    server = Process(REAL, tmp_path / "data", name="n1")
    try:
        expected = output(server.wait_until_serving().url, tmp_path)
    finally:
        server.kill()
    assert "Error: etcdserver: mvcc: required revision has been compacted" in expected
    # One member, because a stall could make three hold an election, and lose a request.
    with TinyCluster(tmp_path, size=1, options=["--v3"]) as cluster:
        actual = output(cluster.members[0].url, tmp_path)
    assert actual == expected, "\n".join(unified_diff(expected, actual))
