"""What a watch asks for, with each of its flags; `tests/oracle` asks etcdctl for the same."""

import re

import pytest

from tests.etcd.etcdctl.running import CTL, environment, run, run_in_process
from tests.etcd.etcdctl.test_bad_servers import http_response, stub_server

EVENT = http_response(
    "200 OK", b'{"action":"set","node":{"key":"/k","value":"v","modifiedIndex":7}}'
)
HISTORY_CLEARED = http_response(
    "400 Bad Request", b'{"errorCode":401,"message":"","cause":"","index":9}'
)

WATCHES = [
    ("watch /k", "recursive=false&wait=true&waitIndex=0"),
    ("watch --after-index 5 /k", "recursive=false&wait=true&waitIndex=6"),
    ("watch /k -r --after-index=5 -f", "recursive=true&wait=true&waitIndex=6"),
    ("watch --after-index -1 /k", "recursive=false&wait=true&waitIndex=0"),
    ("watch --after-index -2 /k", f"recursive=false&wait=true&waitIndex={2**64 - 1}"),
    ("exec-watch -r /k -- true", "recursive=true&wait=true&waitIndex=0"),
    ("exec-watch --after-index 5 -r /k -- true", "recursive=true&wait=true&waitIndex=6"),
    ("exec-watch --after-index 5 -- true /k", "recursive=false&wait=true&waitIndex=6"),
    ("exec-watch --after-index -1 -r /k -- true", "recursive=true&wait=true&waitIndex=0"),
    (
        "exec-watch --after-index -2 -r /k -- true",
        f"recursive=true&wait=true&waitIndex={2**64 - 1}",
    ),
]


def first_watch_query(program, runner, args: str) -> str:
    """The query of the first question that a command line leads to."""
    with stub_server(EVENT, HISTORY_CLEARED) as url:
        command = [*program, "--debug", "--no-sync", "--endpoints", url, *args.split()]
        _, _, stderr = runner(command, b"", environment(ETCDCTL_API="2"), 20)
    return re.search(r"/v2/keys/k\?(\S+)", stderr.decode())[1]


@pytest.mark.parametrize(("args", "query"), WATCHES)
def test_watch_query_matches_its_flags(args, query):
    assert first_watch_query(CTL, run_in_process, args) == query


@pytest.mark.parametrize("args", ["", "/k", "-r /k", "-r /k --"])
def test_exec_watch_requires_a_key_and_a_command(args):
    result = run("--no-sync", "exec-watch", *args.split())
    assert result == (1, "", "Error:  key and command to exec required\n")
