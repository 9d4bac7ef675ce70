"""The configuration file of etcd, in YAML; and what holds for each file of settings."""

from contextlib import suppress
from pathlib import Path

import pytest
from hypothesis import given
from hypothesis import strategies as st

from learnetcd.cli import serve
from learnetcd.errors import UserError
from learnetcd.etcd.server.options.configuration import read_settings
from learnetcd.etcd.server.options.setting_sources import FlagUsageError
from learnetcd.etcd.server.options.settings import InitialMember, Settings
from tests.etcd.server.settings_helpers import CONF, settings_of

YAML = """\
# as etcd's own etcd.conf.yml.sample
name: infra0
data-dir: /var/lib/etcd
wal-dir: /fast/wal
max-wals: 7
listen-client-urls: http://127.0.0.1:2379
enable-v2: false
cors:
client-transport-security:
  cert-file:
  client-cert-auth: false
log-outputs: [stderr, out.log]
proxy: 'off'
"""


def test_a_configuration_file_fills_the_settings():
    settings, warnings = settings_of("--config-file=etcd.yml", etcd_yml=YAML)
    assert warnings == []
    assert settings == Settings(
        name="infra0",
        data_dir="/var/lib/etcd",
        wal_dir="/fast/wal",
        max_wals=7,
        listen_client_urls=("http://127.0.0.1:2379",),
        initial_cluster=(InitialMember("infra0", ("http://localhost:2380",)),),
        enable_v2=False,
        log_outputs=("stderr", "out.log"),
    )


@pytest.mark.parametrize("name", ["12:30", "2026-13-29", "2026-12-29", "y", "1e3"])
@pytest.mark.parametrize("layout", ["name:\t{}\t# mine", "name: {}\n---\n", "name: {}\n---\n["])
def test_a_name_is_read_as_it_is_written(layout: str, name: str):
    settings, _ = settings_of("--config-file=f", f=layout.format(name))
    assert settings.name == name


def test_settings_are_spelled_as_freely_as_in_etcd():
    settings, _ = settings_of("--config-file=f", f="Max-WALs: 0o10\nenable-v2: n")
    assert (settings.max_wals, settings.enable_v2) == (8, False)


def test_config_file_overrides_flags_and_variables_with_a_warning():
    settings, warnings = settings_of(
        "--name=a", environ={"ETCD_CONFIG_FILE": "f", "ETCD_MAX_WALS": "1"}, f="name: b"
    )
    assert (settings.name, settings.max_wals) == ("b", 5)
    assert warnings == ["Because f is used, these are ignored: --name, ETCD_MAX_WALS."]


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("max-wals: five", "max-wals in f: expected a number, not 'five'."),
        ("max-wals: '5'", "max-wals in f: expected a number, not '5'. Remove the quotes."),
        ("max-wals: 5\xa0", "It has a no-break space"),
        ("name:\xa0a", "It has a no-break space"),
        ("max-wals: 5\nname:\xa0a", "It has a no-break space"),
        ("max-wals: true", "max-wals in f: expected a number, not True."),
        ("enable-v2: 'false'", "enable-v2 in f: expected true or false, not 'false'. Remove the"),
        ("name: 5", "name in f: expected a string, not 5. Put it in quotes."),
        ("log-outputs: stderr", "log-outputs in f: expected a list, not 'stderr'."),
        ("max-wals: -1", "max-wals in f=-1: expected a non-negative integer."),
        ("a: [", "f, line 1: invalid YAML"),
        ("- a", "f: expected 'NAME: VALUE' lines."),
        ("ETCD_NAME=a", "Use --environment-file for it."),
        ('[Member]\nETCD_NAME="a"', "Use --environment-file for it."),
        ('ETCD_NAME="a" # remark: b', "Use --environment-file for it."),
        (CONF, "Use --environment-file for it."),
        ("cipher-suites: TLS_A", "cipher-suites in f: expected a list"),
        ("cipher-suites: [TLS_A, TLS_B]", "unknown cipher suite 'TLS_A'"),
        (
            "peer-transport-security: {client-cert-auth: true}",
            "--peer-client-cert-auth requires --peer-trusted-ca-file, the CA that "
            "signed the certificates.",
        ),
    ],
)
def test_invalid_config_file_gives_a_clear_error(text: str, message: str):
    with pytest.raises(UserError) as raised:
        settings_of("--config-file=f", f=text)
    assert message in str(raised.value)
    assert not isinstance(raised.value, FlagUsageError)


def test_a_no_break_space_in_a_name_is_reported():
    _, (warning,) = settings_of("--config-file=f", f="name\xa0: a")
    assert "is ignored. It has a no-break space" in warning


def test_unknown_setting_gives_a_warning():
    """Differs: etcd says nothing."""
    _, warnings = settings_of(
        "--config-file=f", f="max-walls: 5\nclient-transport-security: {a: 1}"
    )
    assert warnings == [
        "f: 'max-walls' is not a setting, and is ignored. Did you mean 'max-wals'?",
        "f: 'client-transport-security: a' is not a setting, and is ignored.",
    ]


def test_renamed_or_newer_setting_in_a_file_gets_a_hint():
    """`ca-file` stood in the sample of etcd 3.2, and `tls-min-version` stands in that of 3.5."""
    _, warnings = settings_of(
        "--config-file=f",
        f="peer-transport-security: {ca-file: a}\ntls-min-version: TLS1.2\nforce-it:\n",
    )
    assert warnings == [
        "f: 'peer-transport-security: ca-file' is not a setting, and is ignored. "
        "Use trusted-ca-file with client-cert-auth instead.",
        "f: 'tls-min-version' is not a setting, and is ignored. "
        "It was added after etcd 3.4.23; remove it.",
    ]


# --- each file of settings ----------------------------------------------------------------------


def test_yaml_is_rejected_as_an_environment_file():
    with pytest.raises(UserError, match=r"Is it etcd's YAML file\? Use --config-file for it\."):
        settings_of("--environment-file=f", f=YAML)


def test_missing_file_gives_a_clear_error():
    with pytest.raises(UserError, match=r"^Cannot read etcd\.yml: No such file or directory\.$"):
        settings_of("--config-file=etcd.yml")


@given(st.text(max_size=60))
def test_arbitrary_file_content_raises_only_user_errors(text: str):
    for args in (["--config-file=f"], ["--environment-file=f"]):
        with suppress(UserError):
            settings_of(*args, f=text)


@pytest.mark.parametrize(
    ("flag", "text"),
    [("--environment-file", 'ETCD_NAME="n1"\n'), ("--config-file", "name: n1\n")],
)
def test_settings_file_with_bom_and_crlf_is_read(tmp_path: Path, flag: str, text: str):
    file = tmp_path / "settings"
    file.write_bytes(("\ufeff" + text.replace("\n", "\r\n")).encode())
    settings, _ = read_settings([f"{flag}={file}"], {}, serve.read_file)
    assert settings.name == "n1"
    for encoding in ("utf-16-le", "utf-16-be"):
        file.write_bytes(f"\ufeff{text}".encode(encoding))
        assert read_settings([f"{flag}={file}"], {}, serve.read_file)[0] == settings
    file.write_bytes(text.encode("utf-16-le"))  # etcd needs the byte-order mark too
    with pytest.raises(UserError, match="saved as UTF-8"):
        read_settings([f"{flag}={file}"], {}, serve.read_file)


@pytest.mark.parametrize("section", ["client-transport-security", "peer-transport-security"])
@pytest.mark.parametrize(
    "lines", ["client-cert-auth:true", "- client-cert-auth: true", "{client-cert-auth:true}", "''"]
)
def test_a_malformed_tls_section_is_rejected(section: str, lines: str):
    with pytest.raises(UserError, match=f"{section} in f: expected indented"):
        settings_of("--config-file=f", f=f"{section}:\n  {lines}\n")


@pytest.mark.parametrize("name", ["cert-file", "client-cert-auth", "trusted-ca-file"])
def test_a_flags_name_in_a_tls_section_gets_the_sections_name_as_a_hint(name: str):
    _, (warning,) = settings_of("--config-file=f", f=f"peer-transport-security:\n  peer-{name}: a")
    assert warning.endswith(f"Did you mean {name!r}?")
