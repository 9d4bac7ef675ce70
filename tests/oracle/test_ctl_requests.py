"""The requests and retries of etcdctl are the same as those of our `ctl`."""

import pytest

from tests.etcd.etcdctl.player import run_in_subprocess
from tests.etcd.etcdctl.running import environment
from tests.etcd.etcdctl.test_bad_servers import NON_RETRIED_COMMANDS, http_response, stub_server
from tests.etcd.etcdctl.test_watching import WATCHES, first_watch_query
from tests.support.processes import PATIENT_V2
from tests.support.waiting import TIMEOUT_S

THEIRS = ["etcdctl"]


@pytest.mark.parametrize(("args", "query"), WATCHES)
def test_watch_query_matches_its_flags(args, query):
    assert first_watch_query(THEIRS, run_in_subprocess, args) == query


@pytest.mark.parametrize("args", NON_RETRIED_COMMANDS)
@pytest.mark.parametrize(
    ("response", "error"),
    [
        (b"", "EOF"),
        (http_response("503 Service Unavailable", b""), "client: etcd member {url} has no leader"),
    ],
)
def test_create_or_delete_fails_with_the_first_member_error(args, response, error):
    with stub_server(response) as url:
        command = [*THEIRS, *PATIENT_V2, "--no-sync", "--endpoints", f"{url},{url}", *args.split()]
        code, _, stderr = run_in_subprocess(command, b"", environment(ETCDCTL_API="2"), TIMEOUT_S)
    assert (code, stderr.decode()) == (4, f"Error:  {error.format(url=url)}\n")
