"""The flags of a server, and how its command line is read."""

from contextlib import suppress
from dataclasses import fields

import pytest
from hypothesis import given
from hypothesis import strategies as st

from learnetcd.errors import UserError
from learnetcd.etcd.server.options.flag_values import InvalidValueError
from learnetcd.etcd.server.options.flags import FLAGS, Flag, FlagSupport
from learnetcd.etcd.server.options.replaced_flags import SUCCESSORS
from learnetcd.etcd.server.options.setting_sources import FlagUsageError
from learnetcd.etcd.server.options.settings import Settings
from tests.etcd.server.settings_helpers import settings_of


def test_every_honoured_flag_fills_a_field_and_every_field_has_its_flag():
    honoured = {flag.setting for flag in FLAGS if flag.support is FlagSupport.HONOURED}
    no_fields = {"config_file", "environment_file", "version", "debug"}
    derived = {"opens_v2_reads"}
    assert honoured - no_fields == {field.name for field in fields(Settings)} - derived


@pytest.mark.parametrize("flag", FLAGS, ids=lambda flag: flag.name)
def test_every_default_parses(flag: Flag):
    """So the help shows what could stand there."""
    if flag.name != "initial-cluster" and flag.default:
        flag.kind.read(flag.default)


@given(st.sampled_from(FLAGS), st.text(max_size=30))
def test_every_flag_kind_parses_text_or_raises_bad_value(flag: Flag, text: str):
    with suppress(InvalidValueError):
        flag.kind.read(text)


@pytest.mark.parametrize(
    "args",
    [
        ["--name", "a", "--enable-v2=false"],
        ["-name", "a", "-enable-v2=false"],
        ["-name=a", "--enable-v2=F"],
        ["--enable-v2", "--name=b", "--enable-v2=0", "--name=a"],
        ["--enable-v2=False", "--name=a", "--"],
    ],
)
def test_flags_are_read_as_go_reads_them(args: list[str]):
    settings, warnings = settings_of(*args)
    assert (settings.name, settings.enable_v2, warnings) == ("a", False, [])


@pytest.mark.parametrize(
    ("args", "message"),
    [
        (["--nonsense"], "There is no flag --nonsense."),
        (["--max-wal=3"], "There is no flag --max-wal. Did you mean '--max-wals'?"),
        (["--name"], "--name needs a value: --name=..."),
        (["---name=a"], "'---name=a' is not a flag. Expected --name=VALUE."),
        (["--max-wals=-1"], "--max-wals=-1: expected a non-negative integer."),
        (["--max-wals="], "--max-wals=: expected a non-negative integer."),
        (["--enable-v2=maybe"], "--enable-v2=maybe: expected 'true' or 'false'."),
        (["--initial-cluster-state=old"], "expected one of 'new', 'existing'."),
        (["--grpc-keepalive-timeout=2x"], "expected a duration such as '5s' or '2h30m'."),
        (["--listen-client-urls=10.0.0.7:2379"], "must begin with 'http://' or 'https://'."),
        (["--listen-client-urls=http://10.0.0.7"], "must have a host and a port"),
        (["--listen-client-urls=http://10.0.0.7:99999"], "is not a URL such as"),
        (["--listen-client-urls=http://10.0.0.7:1/x"], "must end with the port"),
        (["--cors=example.com"], "must begin with 'http://' or 'https://'."),
    ],
)
def test_invalid_command_line_is_a_usage_error(args: list[str], message: str):
    with pytest.raises(FlagUsageError) as raised:
        settings_of(*args)
    assert message in str(raised.value)


@pytest.mark.parametrize("args", [["infra0"], ["--pre-vote", "true"], ["--", "x"], ["-"]])
def test_positional_argument_is_rejected(args: list[str]):
    with pytest.raises(UserError, match="is not a valid flag") as raised:
        settings_of(*args)
    assert not isinstance(raised.value, FlagUsageError)  # etcd exits with 1 here, not with 2


@given(st.lists(st.text(max_size=20), max_size=4))
def test_arbitrary_arguments_raise_only_user_errors(args: list[str]):
    with suppress(UserError):
        assert isinstance(settings_of(*args)[0], Settings)


@pytest.mark.parametrize(
    ("former", "successors"),
    [
        ("ca-file", "--trusted-ca-file with --client-cert-auth"),
        ("peer-ca-file", "--peer-trusted-ca-file with --peer-client-cert-auth"),
        ("ca-fil", "--trusted-ca-file with --client-cert-auth"),
        ("addr", "--advertise-client-urls"),
        ("bind-addr", "--listen-client-urls"),
        ("peer-addr", "--initial-advertise-peer-urls"),
        ("peer-bind-addr", "--listen-peer-urls"),
        ("peers", "--initial-cluster"),
    ],
)
def test_renamed_flag_error_names_its_replacement(former: str, successors: str):
    """By its spelling, `--ca-file` would be `--cert-file`: the authority shown as the server."""
    with pytest.raises(FlagUsageError) as raised:
        settings_of(f"--{former}=x")
    assert str(raised.value) == f"There is no flag --{former}. Use {successors} instead."
    variable = "ETCD_" + former.upper().replace("-", "_")
    _, [warning] = settings_of(environ={variable: "x"})
    variables = successors.replace("--", "ETCD_").upper().replace("-", "_").replace("WITH", "with")
    assert warning == f"{variable} is not a setting, and is ignored. Use {variables} instead."


def test_every_replacement_for_a_renamed_flag_exists():
    named = {successor for successors in SUCCESSORS.values() for successor in successors}
    assert named <= {flag.name for flag in FLAGS}
    assert SUCCESSORS.keys().isdisjoint(flag.name for flag in FLAGS)
