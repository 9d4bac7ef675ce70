"""Our client at a real etcd that wants a certificate and a password."""

from tests.client.secured import (
    check_client_without_certificate_is_rejected,
    check_demo_runs_with_credentials,
    check_password_gives_access,
    secured_member,
)
from tests.support.processes import REAL


def test_client_authenticates_to_etcd_with_certificate_and_password(folder, monkeypatch, capsys):
    with secured_member(REAL, folder) as url:
        check_password_gives_access(url)
        check_client_without_certificate_is_rejected(url)
        check_demo_runs_with_credentials(url, monkeypatch, capsys)
