"""`learnetcd ctl` where no server is needed: help, wrong usage, addresses, costs."""

import socket
import ssl
import struct
import subprocess
import sys
import threading
from contextlib import suppress
from importlib import import_module

import pytest

from learnetcd.cli.commands import COMMANDS
from learnetcd.etcd.etcdctl import exchange
from learnetcd.etcd.etcdctl.credentials import Certificates, tls_error_text
from learnetcd.etcd.etcdctl.endpoints import parse
from learnetcd.etcd.etcdctl.exchange import Request
from learnetcd.etcd.etcdctl.failures import RequestError
from learnetcd.etcd.etcdctl.help import program_help, verb_help
from learnetcd.etcd.etcdctl.line import parse_flags
from learnetcd.etcd.etcdctl.settings import GLOBAL_FLAGS
from learnetcd.etcd.etcdctl.verbs import VERBS, find
from tests.etcd.etcdctl import v2_tutorial
from tests.etcd.etcdctl.running import environment, run
from tests.support.certificates import pki
from tests.support.waiting import TIMEOUT_S

UNREACHABLE_URL = "http://127.0.0.1:1"


def test_the_function_of_every_verb_exists():
    for verb in VERBS:
        module, function = verb.handler.split(":")
        assert callable(getattr(import_module(f"learnetcd.etcd.etcdctl.{module}"), function))


def test_every_verb_is_in_the_help_and_has_help_of_its_own():
    for verb in VERBS:
        assert f"   {verb.name.split()[0]} " in program_help()
        result = run(*verb.name.split(), "--help")
        assert (result.code, result.out, result.err) == (0, verb_help(verb) + "\n", "")


def test_every_help_example_parses():
    (ctl,) = [command for command in COMMANDS if command.name == "ctl"]
    for line in ctl.examples.splitlines():
        args = line.strip().split("  ")[0].split()
        assert args[:2] == ["learnetcd", "ctl"]
        _, rest = parse_flags(GLOBAL_FLAGS, [arg for arg in args[2:] if arg != "--help"], str, ".")
        assert not rest or find(rest[0])


@pytest.mark.parametrize("name", v2_tutorial.OPTIONS)
def test_a_verb_has_the_flags_that_tutorials_name(name):
    flag_names = {
        f"--{name}" if len(name) > 1 else f"-{name}"
        for flag in find(name).flags
        for name in flag.names
    }
    assert flag_names >= set(v2_tutorial.OPTIONS[name])


def test_consistent_flag_is_rejected_with_a_quorum_hint():
    result = run("get", "--consistent", "/k")
    assert result.code == 1
    assert result.out.startswith("Incorrect Usage: flag provided but not defined: -consistent\n")
    first, second = result.err.splitlines()
    assert first == "flag provided but not defined: -consistent"
    assert "--quorum" in second


@pytest.mark.parametrize("verb", ["import"])
def test_unsupported_verb_prints_an_explanation(verb):
    result = run(verb)
    assert (result.code, result.out) == (3, "")
    first, second = result.err.splitlines()
    assert first == f"No help topic for '{verb}'"
    assert second.endswith(".")


def test_unsupported_environment_variable_is_an_error():
    result = run("get", "/k", ETCDCTL_DISCOVERY_SRV="example.com")
    assert result.code == 1
    assert result.err.startswith("ETCDCTL_DISCOVERY_SRV is set, but")


@pytest.mark.parametrize(
    ("files", "message"),
    [
        ({"--ca-file": "/no/ca"}, "open /no/ca: no such file or directory\n"),
        ({"--ca-file": __file__}, f"tls: cannot use {__file__}: "),
        ({"--cert-file": __file__}, "KeyFile and CertFile must both be present"),
        (
            {"--cert-file": f"{pki()}/client.pem", "--key-file": f"{pki()}/alice-key.pem"},
            "tls: private key does not match public key\n",
        ),
    ],
)
def test_unusable_tls_files_are_reported(files, message):
    args = [arg for pair in files.items() for arg in pair]
    with socket.create_server(("127.0.0.1", 0)) as listener:
        url = f"https://127.0.0.1:{listener.getsockname()[1]}"
        result = run("--endpoints", url, "--no-sync", *args, "get", "/k")
    assert (result.code, result.out) == (1, "")
    assert result.err.startswith(message)


@pytest.mark.parametrize(
    ("constant", "text"),
    [
        ("SSLV3_ALERT_BAD_CERTIFICATE", "bad certificate"),
        ("TLSV13_ALERT_CERTIFICATE_REQUIRED", "certificate required"),
        ("TLSV1_ALERT_UNKNOWN_CA", "unknown certificate authority"),
        ("SSLV3_ALERT_UNSUPPORTED_CERTIFICATE", "unsupported certificate"),
    ],
)
def test_tls_alert_text_matches_etcdctl(constant, text):
    """As etcdctl 3.4.23 says it when it asks an etcd, or ours."""
    ssl_error = ssl.SSLError(1, "[SSL] by OpenSSL")
    ssl_error.reason = constant
    error = tls_error_text(ssl_error)
    assert error is not None
    assert str(error) == f"remote error: tls: {text}"


def test_tls_alert_before_the_request_is_sent_is_reported(monkeypatch):
    """As by a real etcd, which ends the connection while we send the request."""
    server_context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    server_context.load_cert_chain(f"{pki()}/server.pem", f"{pki()}/server-key.pem")
    server_context.load_verify_locations(f"{pki()}/ca.pem")
    server_context.verify_mode = ssl.CERT_REQUIRED
    has_hung_up = threading.Event()

    def hang_up() -> None:
        connection, _ = listener.accept()
        connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        with suppress(OSError):
            server_context.wrap_socket(connection, server_side=True)
        connection.close()
        has_hung_up.set()

    def send_late(*request) -> None:
        assert has_hung_up.wait(TIMEOUT_S)
        send(*request)

    send = exchange.send
    monkeypatch.setattr(exchange, "send", send_late)
    with socket.create_server(("127.0.0.1", 0)) as listener:
        threading.Thread(target=hang_up, daemon=True).start()
        endpoint = parse(f"https://127.0.0.1:{listener.getsockname()[1]}")
        certificates = Certificates(
            f"{pki()}/ca.pem", f"{pki()}/other.pem", f"{pki()}/other-key.pem"
        )
        with pytest.raises(RequestError, match="remote error: tls: unknown certificate authority"):
            exchange.exchange(
                endpoint, Request("GET", "/v2/keys/k"), 20, None, certificates=certificates
            )


def test_unknown_api_version_prints_a_one_line_error():
    result = run("get", "x", ETCDCTL_API="4")
    assert result.code != 0
    assert len(result.err.splitlines()) == 1


@pytest.mark.parametrize(
    "verb", ["put", "del", "txn", "lease", "endpoint", "compaction", "snapshot", "defrag"]
)
def test_v3_verb_in_v2_mode_suggests_etcdctl_api_3(verb):
    result = run(verb, "/k", ETCDCTL_API="2")
    assert (result.code, result.out) == (3, "")
    assert "set ETCDCTL_API=3" in result.err.splitlines()[1]


@pytest.mark.parametrize(
    ("endpoints", "code", "err"),
    [
        ("127.0.0.1:2379", 1, "first path segment in URL cannot contain colon"),
        ("http://a b:1", 1, 'invalid character " " in host name'),
        ("http://[::1", 1, "missing ']' in host"),
        ("%zz", 1, 'invalid URL escape "%zz"'),
        ("localhost:2379", 4, 'unsupported protocol scheme "localhost"'),
        ("ftp://127.0.0.1:1", 4, 'unsupported protocol scheme "ftp"'),
        ("http://", 4, "http: no Host in request URL"),
        ("http://127.0.0.1:99999", 2, "address 99999: invalid port"),
        (UNREACHABLE_URL, 2, "dial tcp 127.0.0.1:1: connect: connection refused"),
    ],
)
def test_invalid_endpoint_is_rejected_like_etcdctl(endpoints, code, err):
    result = run("--endpoints", endpoints, "get", "/k")
    assert (result.code, result.out) == (code, "")
    assert err in result.err


def test_all_endpoints_are_tried_in_the_order_in_which_they_were_given():
    result = run("--debug", "--endpoints", f"{UNREACHABLE_URL},http://127.0.0.1:2", "ls")
    assert result.code == 2
    curl_lines = [line for line in result.err.splitlines() if line.startswith("cURL")]
    assert curl_lines == [
        "cURL Command: curl -X GET http://127.0.0.1:1/v2/members",
        "cURL Command: curl -X GET http://127.0.0.1:2/v2/members",
    ]
    assert "error #1: dial tcp 127.0.0.1:2" in result.err


def test_connection_error_is_reported_before_a_missing_argument():
    assert run("--endpoints", UNREACHABLE_URL, "get").code == 2
    assert run("--endpoints", UNREACHABLE_URL, "member", "add").code == 1


def test_get_imports_few_modules_and_no_tui_core_or_trio():
    """Imports are most of the time that a command takes."""
    program = (
        "import sys; from learnetcd.cli import main; "
        f"main(['ctl', '--endpoints', '{UNREACHABLE_URL}', 'get', '/k']); print(*sys.modules)"
    )
    result = subprocess.run(
        [sys.executable, "-c", program],
        capture_output=True,
        text=True,
        check=True,
        env=environment(),
    )
    imported = set(result.stdout.split()) - {"_virtualenv"}  # only uv's environments load that one
    assert not imported & {
        "trio",
        "textual",
        "rich",
        "learnetcd.etcd.raft",
        "learnetcd.etcd.store_v2",
    }
    assert len(imported) <= 212
