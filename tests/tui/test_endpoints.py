"""The addresses and the credentials that `--attach` takes from etcdctl's flags and variables."""

import io
import os
import ssl
import sys
import threading
from http.server import HTTPServer

import pytest

from learnetcd.cli import main
from learnetcd.errors import UserError
from learnetcd.etcd.net.credentials import Credentials
from learnetcd_tui import attach_options, options
from tests.stepping.session.real.test_attached import NonEtcdHandler, mock_server
from tests.support.certificates import pki

pytestmark = pytest.mark.outside


@pytest.fixture
def settings(monkeypatch):
    """The URLs and the credentials for a command line and some ETCDCTL_ variables."""
    found = []

    def record(args):
        found.append(attach_options.connection_settings(args))
        raise UserError("stop here")

    def parse(line, **variables):
        for name, value in variables.items():
            monkeypatch.setenv(f"ETCDCTL_{name}", value)
        main(["tui", "--narrate", "--attach", *line.split()])
        return found.pop()

    for name in [name for name in os.environ if name.startswith("ETCDCTL_")]:
        monkeypatch.delenv(name)
    monkeypatch.setattr(options, "attach_to_servers", record)
    monkeypatch.setattr(sys, "stdin", io.StringIO("q\n"))
    monkeypatch.chdir(pki())
    return parse


@pytest.mark.parametrize(("ca_file", "scheme"), [("", "http"), ("ca.pem", "https")])
def test_an_endpoint_without_a_scheme_uses_tls_if_there_is_a_certificate(ca_file, scheme, settings):
    urls, _ = settings("127.0.0.1:1,http://127.0.0.1:2", CA_FILE=ca_file)
    assert urls == [f"{scheme}://127.0.0.1:1", "http://127.0.0.1:2"]


def test_the_flags_and_the_variables_of_v3_are_equivalent(settings):
    flags = "--cacert ca.pem --cert client.pem --key client-key.pem --user ann --password a:b"
    urls, credentials = settings(f"--endpoints 127.0.0.1:1 {flags}")
    assert urls == ["https://127.0.0.1:1"]
    assert (credentials.cert_file, credentials.password) == ("client.pem", "a:b")
    files = {"CACERT": "ca.pem", "CERT": "client.pem", "KEY": "client-key.pem"}
    assert settings("", ENDPOINTS="127.0.0.1:1", USER="ann:a:b", **files) == (urls, credentials)


def test_the_names_of_v2_win(settings):
    _, credentials = settings(
        "127.0.0.1:1 --cacert no --user b:2", CA_FILE="ca.pem", USERNAME="a:1"
    )
    assert (credentials.ca_file, credentials.username) == ("ca.pem", "a")


def test_exported_tls_settings_neither_break_a_plain_server_nor_send_it_the_password(settings):
    with mock_server(NonEtcdHandler) as url:
        urls, credentials = settings(url.removeprefix("http://"), CACERT="no.pem", USER="a:1")
    assert (urls, credentials.ca_file, credentials.username) == ([url], "", "")


def test_an_exported_user_takes_no_line_of_a_script_as_its_password(settings):
    _, credentials = settings("127.0.0.1:1", USER="ann")
    assert (credentials.username, sys.stdin.read()) == ("", "q\n")


def test_a_v2_user_flag_asks_for_the_password_although_one_is_exported(settings, monkeypatch):
    monkeypatch.setattr(sys, "stdin", io.StringIO("typed\nq\n"))
    assert settings("127.0.0.1:1 -u root", PASSWORD="exported")[1].password == "typed"
    assert settings("127.0.0.1:1 -u root --password given")[1].password == "given"
    assert settings("127.0.0.1:1 --user root")[1].password == "exported"


@pytest.mark.parametrize(
    "flags", ["--ca-file ca.pem", "--cert-file client.pem --key-file client-key.pem"]
)
def test_a_v2_tls_flag_ignores_v3_variables_that_do_not_help(flags, settings):
    line = f"127.0.0.1:1 {flags}"
    expected = settings(line)
    exported = {"CACERT": "no", "CERT": "no", "KEY": "no", "INSECURE_SKIP_TLS_VERIFY": "true"}
    assert settings(line, **exported) == expected
    assert not settings(f"{line} --insecure-skip-tls-verify")[1].verifies_server


@pytest.fixture(scope="module")
def secure_url():
    """A server that requires a client certificate."""
    context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=pki() / "ca.pem")
    context.load_cert_chain(pki() / "server.pem", pki() / "server-key.pem")
    context.verify_mode = ssl.CERT_REQUIRED
    with HTTPServer(("127.0.0.1", 0), NonEtcdHandler) as server:
        server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"https://127.0.0.1:{server.server_port}"
        server.shutdown()


@pytest.mark.parametrize(
    "flags",
    [
        "--ca-file ca.pem",
        "--cert-file client.pem",
        "--cert-file client.pem --key-file client-key.pem",
    ],
)
def test_the_variables_of_v3_supply_what_a_v2_tls_flag_lacks(flags, secure_url, settings):
    exported = {"CACERT": "ca.pem", "CERT": "client.pem", "KEY": "client-key.pem"}
    assert settings(f"{secure_url} {flags}", **exported)[1] == Credentials(*exported.values())


def test_no_variable_overrides_a_ca_file_that_rejects_the_server(secure_url, settings):
    exported = {"CACERT": "ca.pem", "CERT": "client.pem", "KEY": "client-key.pem"}
    line = f"{secure_url} --ca-file client.pem"
    _, credentials = settings(line, **exported, INSECURE_SKIP_TLS_VERIFY="true")
    assert (credentials.ca_file, credentials.verifies_server) == ("client.pem", True)


@pytest.mark.usefixtures("settings")
def test_an_error_names_the_variable_that_a_missing_file_comes_from(monkeypatch, capsys):
    monkeypatch.setenv("ETCDCTL_CERT", "gone.pem")
    monkeypatch.setenv("ETCDCTL_KEY", "client-key.pem")
    assert main(["tui", "--narrate", "--attach", "https://127.0.0.1:1"]) == 2
    assert "gone.pem comes from ETCDCTL_CERT." in capsys.readouterr().err
