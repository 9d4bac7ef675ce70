"""A client at a member that wants a certificate and a password."""

import pytest

from learnetcd import cli
from learnetcd.recipes.demo.external_cluster import Monitor
from tests.client.secured import (
    check_certificate_gives_access_to_v3_keys,
    check_client_without_certificate_is_rejected,
    check_demo_runs_with_credentials,
    check_password_gives_access,
    secured_member,
)
from tests.support.processes import OURS, Process


def test_client_authenticates_with_certificate_and_password(tmp_path, monkeypatch, capsys):
    with secured_member(OURS, tmp_path) as url:
        check_password_gives_access(url)
        check_certificate_gives_access_to_v3_keys(url)
        check_client_without_certificate_is_rejected(url)
        check_demo_runs_with_credentials(url, monkeypatch, capsys)


def test_demo_reports_no_verdict_if_the_cluster_becomes_unreachable(tmp_path, monkeypatch, capsys):
    monkeypatch.setattr("learnetcd.recipes.demo.external_cluster.OUTAGE_LIMIT_S", 1)
    server = Process(OURS, tmp_path / "data").wait_until_ready()
    run_monitor = Monitor.run

    async def kill_and_monitor(*args):
        server.kill()  # only now, or the demo might never have reached the server
        await run_monitor(*args)

    monkeypatch.setattr(Monitor, "run", kill_and_monitor)
    try:
        assert cli.main(["demo", "discovery", "--endpoint", server.url]) == 2
    finally:
        server.kill()
    output = capsys.readouterr()
    assert output.err.startswith("learnetcd: The cluster became unreachable: ")
    assert "There is no verdict" in output.err
    assert "BROKEN" not in output.out


def test_demo_credentials_require_the_against_flag(capsys):
    assert cli.main(["demo", "lock", "--ca-file", "ca.pem"]) == 2
    assert "--ca-file requires --endpoint URL." in capsys.readouterr().err


@pytest.mark.parametrize("args", [["--ca-file", "gone.pem"], ["--cert-file", "gone.pem"]])
def test_error_names_the_unusable_certificate_file(args, capsys):
    assert cli.main(["demo", "lock", "--endpoint", "https://127.0.0.1:1", *args]) == 2
    assert "gone.pem" in capsys.readouterr().err
