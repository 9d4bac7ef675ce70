"""Are our flags those of the real etcd, with its defaults, and are the same ones refused?"""

import re
import subprocess
from pathlib import Path

import pytest
import trio

from learnetcd.errors import UserError
from learnetcd.etcd.server.bootstrap.preflight import check_own_urls
from learnetcd.etcd.server.options.configuration import read_settings
from learnetcd.etcd.server.options.flags import FLAGS, LEARNETCD_ONLY, NEWER, REMOVED_IN_2
from learnetcd.etcd.server.options.replaced_flags import NEWER_FLAGS
from learnetcd.etcd.server.options.setting_sources import FlagUsageError
from tests.etcd.server.options.test_etcd_command_lines import STARTS_ETCD
from tests.support.processes import REAL, Process, environment
from tests.support.waiting import TIMEOUT_S

DIFFERENT_DEFAULTS = {
    "data-dir": ("${name}.etcd", "default.etcd"),  # the same, in other words
    "max-concurrent-streams": ("math.MaxUint32", "4294967295"),  # the same, in other words
    "enable-v2": ("false", "true"),  # Differs: we have nothing else
}
UNDOCUMENTED_FLAGS = {
    *("config-file", "version", "log-output", "unsafe-no-fsync", "enable-grpc-gateway"),
    "experimental-enable-lease-checkpoint-persist",
}


def help_of_etcd() -> dict[str, str]:
    """From the name of a flag to its default, as the help shows it."""
    result = subprocess.run(
        ["etcd", "--help"], capture_output=True, text=True, check=True, timeout=TIMEOUT_S
    )
    lines = re.findall(r"^  --([\w-]+) (?:'(.*)'|(\S+))$", result.stdout + result.stderr, re.M)
    return {name: quoted or bare for name, quoted, bare in lines}


def test_our_table_holds_the_flags_of_etcd_and_their_defaults():
    theirs = help_of_etcd()
    assert len(theirs) >= 80  # so the help was understood
    ours = {
        flag.name: flag for flag in FLAGS if flag.group not in (LEARNETCD_ONLY, REMOVED_IN_2, NEWER)
    }
    assert ours.keys() - UNDOCUMENTED_FLAGS == theirs.keys()
    different = {
        name: (theirs[name], flag.default)
        for name, flag in ours.items()
        if name in theirs and theirs[name] != flag.default
    }
    assert different == DIFFERENT_DEFAULTS


@pytest.mark.parametrize("args", STARTS_ETCD, ids=" ".join)
def test_etcd_starts_with_the_command_lines_used_in_our_tests(args, folder: Path):
    etcd = Process(REAL, folder / "data", *args, name="n1")
    try:
        etcd.wait_for_log("elected leader")
    finally:
        etcd.kill()


def test_etcd_rejects_flags_of_later_versions(folder: Path):
    assert [
        name for name in NEWER_FLAGS if exit_code_of_etcd(folder, [f"--{name}=1", "x"], {}) != 2
    ] == []


def exit_code_of_etcd(folder: Path, args: list[str], environ: dict[str, str]) -> int:
    """What it ends with; it must end by itself, so only what it refuses may be asked."""
    result = subprocess.run(
        ["etcd", *args],
        cwd=folder,
        env={**environment(), **environ},
        capture_output=True,
        check=False,
        timeout=TIMEOUT_S,
    )
    return result.returncode


def exit_code_of_ours(folder: Path, args: list[str], environ: dict[str, str]) -> int:
    """What `learnetcd serve` would end with."""
    try:
        settings, _ = read_settings(args, environ, lambda path: (folder / path).read_text())
        trio.run(check_own_urls, settings)
    except FlagUsageError:
        return 2
    except UserError:
        return 1
    return 0


@pytest.mark.parametrize(
    "name", sorted({flag.name for flag in FLAGS if flag.group not in (LEARNETCD_ONLY, NEWER)})
)
def test_etcd_knows_each_flag_of_ours(name: str, folder: Path):
    """Also those that its help does not show. The second flag ends it before it serves."""
    result = subprocess.run(
        ["etcd", f"--{name}=1", "--nonsense"],
        cwd=folder,
        env=environment(),
        capture_output=True,
        text=True,
        check=False,
        timeout=TIMEOUT_S,
    )
    error = (result.stdout + result.stderr).splitlines()[0]
    assert f"not defined: -{name}" not in error


@pytest.mark.parametrize(
    ("args", "environ"),
    [
        (["--nonsense"], {}),
        (["--nonsense=3"], {}),
        (["---name", "a"], {}),
        (["--name"], {}),
        (["a"], {}),
        (["-"], {}),
        (["--", "a"], {}),
        (["--enable-v2", "false"], {}),
        (["--enable-v2=maybe"], {}),
        (["--debug=x"], {}),
        (["--max-wals=x"], {}),
        (["--max-wals=-1"], {}),
        (["--max-wals="], {}),
        (["--max-wals=08"], {}),
        (["--cipher-suites=x"], {}),
        (["--max-wals=99999999999999999999"], {}),
        (["--initial-cluster-state=maybe"], {}),
        (["--proxy=foo"], {}),
        (["--discovery-fallback=foo"], {}),
        (["--grpc-keepalive-timeout=2x"], {}),
        (["--cors=foo"], {}),
        (["--listen-client-urls=foo"], {}),
        (["--listen-client-urls=127.0.0.1:1"], {}),
        (["--listen-client-urls=http://127.0.0.1"], {}),
        (["--listen-client-urls=http://127.0.0.1:1/foo"], {}),
        (["--listen-client-urls=http://127.0.0.1:1"], {}),
        (["--listen-client-urls=http://example.com:1", "--advertise-client-urls=http://a:1"], {}),
        (["--advertise-client-urls=http://:1"], {}),
        (["--heartbeat-interval=0"], {}),
        (["--election-timeout=0"], {}),
        (["--heartbeat-interval=201"], {}),
        (["--election-timeout=50001"], {}),
        (["--initial-cluster=foo"], {}),
        (["--initial-cluster=a=http://1.1.1.1:1"], {}),
        (["--initial-cluster=default=http://1.1.1.1:1"], {}),
        (["--discovery=http://x/y", "--initial-cluster=default=http://localhost:2380"], {}),
        (["--config-file=missing.yml"], {}),
        (["--config-file=bad.yml"], {}),
        ([], {"ETCD_CONFIG_FILE": "bad.yml"}),
        ([], {"ETCD_MAX_WALS": "x"}),
        ([], {"ETCD_INITIAL_CLUSTER_STATE": "maybe"}),
        ([], {"ETCD_LISTEN_CLIENT_URLS": "bad"}),
        ([], {"ETCD_LISTEN_CLIENT_URLS": "http://127.0.0.1:1"}),
        (["--name=a"], {"ETCD_NAME": "a"}),
        (["--name=a"], {"ETCD_NAME": ""}),
        ([], {"ETCD_DISCOVERY": "http://x/y", "ETCD_INITIAL_CLUSTER": "a=http://a:1"}),
    ],
)
def test_flags_rejected_by_etcd_are_rejected_with_the_same_exit_code(
    args: list[str], environ: dict[str, str], folder: Path
):
    (folder / "bad.yml").write_text("max-wals: five\n")
    theirs = exit_code_of_etcd(folder, args, environ)
    assert theirs in (1, 2)
    assert exit_code_of_ours(folder, args, environ) == theirs


@pytest.mark.parametrize(
    "args", [["--log-level=loud"], ["--logger=pen"], ["--auto-compaction-mode=x"]]
)
def test_differs_invalid_choice_is_always_a_usage_error(args: list[str], folder: Path):
    """Differs: etcd finds out about these three later: it panics (2), or exits with 1."""
    assert exit_code_of_etcd(folder, args, {}) in (1, 2)
    assert exit_code_of_ours(folder, args, {}) == 2
