"""The file of variables, as the etcd package has it and systemd reads it."""

import re

import pytest

from learnetcd.errors import UserError
from learnetcd.etcd.server.options.environment_file import from_environment_file
from learnetcd.etcd.server.options.flags import FLAGS, FlagSupport
from learnetcd.etcd.server.options.settings import InitialMember, Settings
from tests.etcd.server.settings_helpers import CONF, settings_of


def test_packaged_file_is_parsed_with_its_sections_and_comments():
    variables = from_environment_file("etcd.conf", CONF)
    assert variables["ETCD_DATA_DIR"] == "/data/app/etcd/"
    assert variables["ETCD_NAME"] == "etcd-0-8"
    assert variables["ETCD_CORS"] == ""
    assert "ETCD_MAX_WALS" not in variables


def test_packaged_file_with_one_member_gives_valid_settings():
    only_member = "etcd-0-8=http://172.16.0.8:2380"
    conf = re.sub('ETCD_INITIAL_CLUSTER=".*"', f'ETCD_INITIAL_CLUSTER="{only_member}"', CONF)
    settings, warnings = settings_of("--environment-file=etcd.conf", etcd_conf=conf)
    assert settings == Settings(
        name="etcd-0-8",
        data_dir="/data/app/etcd/",
        listen_peer_urls=("http://172.16.0.8:2380",),
        listen_client_urls=("http://127.0.0.1:2379", "http://172.16.0.8:2379"),
        initial_advertise_peer_urls=("http://172.16.0.8:2380",),
        advertise_client_urls=("http://127.0.0.1:2379", "http://172.16.0.8:2379"),
        initial_cluster=(InitialMember("etcd-0-8", ("http://172.16.0.8:2380",)),),
        initial_cluster_token="etcd-token",
        grpc_keepalive_interval="2h0m0s",
    )
    assert len(warnings) == 1


def test_packaged_file_names_a_cluster_of_three():
    settings, _ = settings_of("--environment-file=etcd.conf", etcd_conf=CONF)
    assert {member.name for member in settings.initial_cluster} == {
        "etcd-0-8",
        "etcd-0-14",
        "etcd-0-17",
    }


EVERY_LINE = re.sub("(?m)^#(?=ETCD_)", "", CONF)
"""With the lines that are switched off in the package, too."""


@pytest.mark.parametrize("variable", sorted(from_environment_file("", EVERY_LINE)))
def test_every_packaged_variable_is_honoured_or_warned_about(variable: str):
    """Of each that is set: it fills a field, or it is off as it is here, or the warning says so."""
    text = from_environment_file("", EVERY_LINE)[variable]
    flag = next(flag for flag in FLAGS if flag.env_variable == variable)  # so none is unknown to us
    if flag.name in {"initial-cluster", "listen-client-urls", "initial-advertise-peer-urls"}:
        return  # they need each other: see the tests above
    settings, warnings = settings_of(environ={variable: text})
    match flag.support:
        case _ if text == "":
            assert (settings, warnings) == (Settings(), [])
        case FlagSupport.HONOURED:
            assert warnings == []
            if flag.name not in {"version", "debug"}:
                assert getattr(settings, flag.setting) == flag.kind.read(text)
        case FlagSupport.UNUSED:
            assert warnings == [f"These settings have no effect: {variable} ({flag.help})."]


def test_real_environment_overrides_the_environment_file():
    settings, _ = settings_of(
        "--environment-file=etcd.conf", environ={"ETCD_NAME": "b"}, etcd_conf="ETCD_NAME=a\n"
    )
    assert settings.name == "b"


def test_a_flag_overrides_the_environment_file_but_an_empty_variable_does_not():
    settings, _ = settings_of(
        "--environment-file=f",
        "--name=b",
        environ={"ETCD_MAX_WALS": ""},
        f="ETCD_NAME=a\nETCD_MAX_WALS=7",
    )
    assert (settings.name, settings.max_wals) == ("b", 7)


def test_a_file_of_variables_may_name_the_configuration_file():
    settings, warnings = settings_of(
        environ={"ETCD_ENVIRONMENT_FILE": "f"}, f="ETCD_CONFIG_FILE=g\nETCD_NAME=b", g="name: a"
    )
    assert settings.name == "a"
    assert warnings == ["Because g is used, these are ignored: ETCD_NAME."]


@pytest.mark.parametrize(
    ("line", "text"),
    [
        ("ETCD_NAME=a", "a"),
        ("  ETCD_NAME = a b  # remark", "a b"),
        ("ETCD_NAME='a \" b'", 'a " b'),
        ('ETCD_NAME="a # b"  # c', "a # b"),
        ("ETCD_NAME=a#b", "a#b"),
        ("ETCD_NAME=", ""),
        ("ETCD_NAME=  # remark", ""),
        ("; ETCD_NAME=a\n[Member]\n\n#x\nETCD_NAME=z", "z"),
        ("[Member]  # remark\nETCD_NAME=a", "a"),
        ('export ETCD_NAME="a"', "a"),
        ('ETCD_NAME="a,\\\n  b,\\\nc"  # remark', "a,  b,c"),
        ("ETCD_NAME=a\\\nb", "ab"),
        ("# a remark ends with its line \\\nETCD_NAME=a", "a"),
        ("ETCD_NAME=a\\", "a"),
        ('ETCD_NAME="a,\n  b"  # remark\n', "a,\n  b"),
        ("ETCD_NAME='a\\\n# b'", "a\\\n# b"),
        (r'ETCD_NAME="a\"b\$\x"', r'a"b$\x'),
        (r"ETCD_NAME=a\ b\\c", r"a b\c"),
        ('ETCD_NAME="a\r\nb"\r\n', "a\nb"),
    ],
)
def test_lines_of_an_environment_file(line: str, text: str):
    assert from_environment_file("f", line) == {"ETCD_NAME": text}


def test_invalid_line_is_rejected_with_its_line_number():
    with pytest.raises(UserError, match=r"^etcd\.conf, line 2: expected NAME=VALUE, not 'name'"):
        settings_of("--environment-file=etcd.conf", etcd_conf="ETCD_NAME=a\nname\n")
    with pytest.raises(UserError, match="line 3: expected NAME=VALUE, not 'name'"):
        from_environment_file("f", "ETCD_NAME=a\\\nb\nname\n")
    with pytest.raises(UserError, match=r"line 2: .* not 'B=\"x'\. Check for an unclosed quote"):
        from_environment_file("f", 'A=1\nB="x\nC="y"\n')
