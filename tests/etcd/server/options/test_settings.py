"""The settings of a server: their defaults, and what fits together."""

import re
from dataclasses import FrozenInstanceError

import pytest

from learnetcd.errors import UserError
from learnetcd.etcd.raft.config import PROFILES
from learnetcd.etcd.raft.rules import DEFAULT_RULES
from learnetcd.etcd.server.options.flags import FLAGS
from learnetcd.etcd.server.options.setting_sources import FlagUsageError
from learnetcd.etcd.server.options.settings import InitialMember, Settings
from tests.etcd.server.settings_helpers import settings_of


def test_settings_are_immutable():
    with pytest.raises(FrozenInstanceError):
        Settings().name = "another"  # type: ignore[misc]


def test_no_arguments_give_the_default_settings():
    assert settings_of() == (Settings(), [])


def test_no_profile_of_a_server_has_a_broken_rule():
    """A broken rule is for lessons: it must not guard anybody's data."""
    assert {config.rules for config in PROFILES.values()} == {DEFAULT_RULES}
    for profile in PROFILES:
        assert settings_of("--profile", profile)[0].profile == profile
    with pytest.raises(FlagUsageError, match=r"one of 'etcd-3\.3', 'etcd-3\.5', 'paper'"):
        settings_of("--profile=vote-memory")
    rule_flags = [flag.name for flag in FLAGS if re.search("rule|twin|mutant|broken", flag.name)]
    assert rule_flags == []


def test_data_dir_and_initial_cluster_default_from_the_name():
    settings, _ = settings_of("--name=infra0", "--initial-advertise-peer-urls=http://10.0.0.1:2380")
    assert settings.data_dir == "infra0.etcd"
    assert settings.initial_cluster == (InitialMember("infra0", ("http://10.0.0.1:2380",)),)


def test_urls_are_sorted_and_deduplicated():
    settings, _ = settings_of("--advertise-client-urls", "http://b:2, http://a:1,http://b:2")
    assert settings.advertise_client_urls == ("http://a:1", "http://b:2")


def test_empty_list_items_are_ignored():
    """As a template leaves it. Differs: etcd refuses it in a list of URLs."""
    url = "http://127.0.0.1:1"
    settings, _ = settings_of(
        f"--listen-client-urls={url},",
        f"--advertise-client-urls=,{url}, ,",
        "--initial-cluster=default=http://localhost:2380,,",
        "--host-whitelist=a,",
        "--log-outputs=stderr,",
        "--cors=,",
    )
    assert settings == Settings(
        listen_client_urls=(url,),
        advertise_client_urls=(url,),
        host_whitelist=("a",),
        log_outputs=("stderr",),
    )


def test_debug_is_the_old_name_of_a_log_level():
    assert settings_of("--debug")[0].log_level == "debug"
    assert settings_of("--log-output=stdout")[0].log_outputs == ("stdout",)


def test_proxy_needs_no_cluster_entry_or_advertised_url():
    args = (
        "--proxy=on",
        "--initial-cluster=a=http://a:1",
        "--listen-client-urls=http://1.1.1.1:1",
    )
    settings, warnings = settings_of(*args)
    assert (settings.proxy, settings.initial_cluster[0].name, warnings) == ("on", "a", [])


@pytest.mark.parametrize(
    ("args", "message"),
    [
        (["--listen-client-urls=http://10.0.0.1:1"], "--advertise-client-urls is required when"),
        (["--listen-peer-urls=http://example.com:1"], "must be an IP address"),
        (
            ["--listen-peer-urls=unix://a:1"],
            "is not supported: use http://HOST:PORT or https://HOST:PORT",
        ),
        (["--advertise-client-urls=http://:1"], "--advertise-client-urls needs at least one URL"),
        (["--heartbeat-interval=0"], "--heartbeat-interval must be more than 0 ms."),
        (["--election-timeout=0"], "--election-timeout must be more than 0 ms."),
        (["--heartbeat-interval=201"], "(1000 ms) must be at least five times"),
        (["--election-timeout=50001"], "(50001 ms) must be at most 50000 ms."),
        (["--initial-cluster=a=http://a:1"], "lists a, but not this member's --name"),
        (
            ["--initial-cluster=default=http://localhost:2380,b=http://localhost:2380"],
            "'b' and 'default' have the same peer URL, http://localhost:2380",
        ),
        (["--name=a,b"], "--name: 'a,b' contains a comma or an equals sign"),
        (["--name=a=b"], "--name: 'a=b' contains a comma or an equals sign"),
        (["--initial-cluster=foo"], "--initial-cluster: expected NAME=URL, not 'foo'."),
        (["--initial-cluster=a=b"], "--initial-cluster: 'b' must begin with 'http://'"),
        (
            ["--discovery=http://x/y", "--initial-cluster=a=b"],
            "Use only one",
        ),
        (["--discovery=x"], "--discovery: expected a URL such as"),
        (["--discovery=http://x:port/y"], "--discovery: expected a URL such as"),
        (
            ["--discovery-proxy=https://x"],
            "--discovery-proxy: expected a proxy URL",
        ),
        (["--discovery-proxy=x:y"], "--discovery-proxy: expected a proxy URL"),
        (["--client-cert-auth"], "--client-cert-auth requires --trusted-ca-file"),
        (["--cipher-suites=x"], "--cipher-suites: unknown cipher suite 'x'"),
        (
            ["--proxy=on", "--proxy-refresh-interval=0"],
            "--proxy-refresh-interval must be more than 0 ms.",
        ),
        (["--proxy=readonly", "--trace-stream"], "cannot be used with --proxy"),
        (["--impl=raft.py", "--record=a.recording"], "--impl cannot be used with --record"),
        (["--cipher-suites=TLS_RSA_WITH_RC4_128_SHA"], "RC4 and 3DES are not available"),
        (["--listen-metrics-urls=http://a:1"], "must be an IP address"),
        (
            [
                "--trace-stream",
                "--listen-client-urls=https://0.0.0.0:1",
                "--advertise-client-urls=https://a:1",
            ],
            "Listen on 127.0.0.1, or use https with --client-cert-auth.",
        ),
        (["--allow-hold"], "--allow-hold requires --trace-stream."),
        (
            [
                "--trace-stream",
                "--listen-client-urls=http://0.0.0.0:1",
                "--advertise-client-urls=http://a:1",
            ],
            "--trace-stream shows every key and value to every client, and other machines can",
        ),
    ],
)
def test_inconsistent_settings_give_a_clear_error(args: list[str], message: str):
    with pytest.raises(UserError) as raised:
        settings_of(*args)
    assert message in str(raised.value)
    assert not isinstance(raised.value, FlagUsageError)
