"""The unit file and its settings: what they say is what the server can do."""

import re
import socket
from configparser import ConfigParser
from pathlib import Path

import pytest

from learnetcd.etcd.server.notify import notify_systemd_ready
from learnetcd.etcd.server.options.configuration import read_settings
from learnetcd.etcd.server.options.environment_file import from_environment_file
from learnetcd.etcd.server.options.settings import Settings
from tests.support.paths import ROOT
from tests.support.waiting import TIMEOUT_S

PACKAGING = ROOT / "packaging"


def unit() -> ConfigParser:
    parser = ConfigParser(interpolation=None)
    parser.optionxform = str  # type: ignore[assignment,method-assign]  # the documented way
    parser.read(PACKAGING / "learnetcd.service", encoding="utf-8")
    return parser


def no_file(path: str) -> str:
    raise AssertionError(f"{path} is asked for")


def test_the_unit_starts_a_server_with_flags_that_exist():
    args = unit()["Service"]["ExecStart"].split()
    assert args[:2] == ["/usr/local/bin/learnetcd", "serve"]
    assert read_settings(args[2:], {}, no_file) == (Settings(), [])


@pytest.mark.parametrize("is_all_on", [False, True])
def test_packaged_settings_are_all_honoured(is_all_on: bool):
    text = (PACKAGING / "learnetcd.conf").read_text(encoding="utf-8")
    if is_all_on:
        text = re.sub("(?m)^#(?=ETCD_)", "", text)
    settings, warnings = read_settings([], from_environment_file("learnetcd.conf", text), no_file)
    assert warnings == []
    folder = unit()["Service"]["StateDirectory"]
    assert settings.data_dir.startswith(f"/var/lib/{folder}/")  # the only place it may write to


def test_systemd_is_notified_when_the_server_is_ready(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
):
    assert unit()["Service"]["Type"] == "notify"
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as systemd:
        systemd.bind(str(tmp_path / "notify"))
        systemd.settimeout(TIMEOUT_S)
        monkeypatch.setenv("NOTIFY_SOCKET", str(tmp_path / "notify"))
        notify_systemd_ready()
        assert systemd.recv(100) == b"READY=1"


@pytest.mark.parametrize(
    ("address", "tried"),
    [("", []), ("/nobody/listens", ["/nobody/listens"]), ("@nobody", ["\0nobody"])],
)
def test_only_the_named_socket_is_notified_and_its_absence_is_harmless(
    address: str, tried: list[str], monkeypatch: pytest.MonkeyPatch
):
    addresses = []

    def failing_sendto(self, data, address):
        addresses.append(address)
        raise ConnectionRefusedError

    monkeypatch.setattr(socket.socket, "sendto", failing_sendto)
    monkeypatch.setenv("NOTIFY_SOCKET", address)
    notify_systemd_ready()
    assert addresses == tried
