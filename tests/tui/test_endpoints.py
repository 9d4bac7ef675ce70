"""The addresses that `--attach` accepts."""

import pytest

from learnetcd.cli import main
from learnetcd.stepping.session.real import attached
from learnetcd_tui.options import attach_to_servers


@pytest.mark.parametrize(("ca_file", "scheme"), [("", "http"), ("ca.pem", "https")])
def test_an_endpoint_without_a_scheme_uses_tls_if_there_is_a_certificate(
    ca_file, scheme, monkeypatch, tmp_path
):
    assert main(["certs", str(tmp_path)]) == 0
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("ETCDCTL_CA_FILE", ca_file)
    monkeypatch.setattr(attached, "AttachedSession", lambda urls, credentials: urls)
    urls = attach_to_servers(["127.0.0.1:1,http://127.0.0.1:2"], {})
    assert urls == [f"{scheme}://127.0.0.1:1", "http://127.0.0.1:2"]
