"""A file that a newer version wrote, and that this one cannot read, says to upgrade."""

from dataclasses import replace
from types import SimpleNamespace

import pytest

from learnetcd import __version__
from learnetcd.cli import main
from learnetcd.stepping.simulator import share
from learnetcd.stepping.simulator.recording import make_recording
from learnetcd.stepping.simulator.setup import Setup
from learnetcd.util.versions import upgrade_advice
from tests.support.paths import ROOT

SETUP = Setup.parse(["members 3"])
NEW_SETUP = SimpleNamespace(engine=SETUP.engine, lines=lambda: [*SETUP.lines(), "knob teleport on"])
NEW_DECISION = SimpleNamespace(text=lambda: "teleport S1")


def newer_recording(**changes):
    return replace(make_recording(SETUP, [], ""), written_by="99.0.0", **changes).text()


@pytest.mark.parametrize("version", ["", "0.4.0", __version__, "unknown"])
def test_other_versions_get_no_advice(version):
    assert upgrade_advice(version) == ""


@pytest.mark.parametrize("version", ["0.100.0", "99.0", "99.0.0rc1"])
def test_versions_are_compared_as_numbers(version):
    assert f"learnetcd {version}, and this is {__version__}" in upgrade_advice(version)


NEWER_RUNS = {
    "format": newer_recording().replace("recording 3", "recording 9"),
    "setting": newer_recording(setup=NEW_SETUP),
    "decision": newer_recording(decisions=[NEW_DECISION], marks=()),
    "behavior": newer_recording(setup=Setup.parse(["members 5"])),
    "format of a code": share.PREFIX.replace("1", "2") + "a" * 50,
    "setting in a code": share.make_share_code(NEW_SETUP, []),
    "decision in a code": share.make_share_code(SETUP, [NEW_DECISION]),
}


@pytest.mark.parametrize("novelty", NEWER_RUNS)
def test_a_run_from_a_newer_version_says_to_upgrade(novelty, tmp_path, capsys):
    (tmp_path / "run").write_text(NEWER_RUNS[novelty], "utf-8")
    assert main(["replay", str(tmp_path / "run")]) != 0
    assert "Upgrade learnetcd to open it." in " ".join("".join(capsys.readouterr()).split())


def test_a_newer_recording_with_nothing_new_opens(tmp_path):
    (tmp_path / "run").write_text(newer_recording(), "utf-8")
    assert main(["replay", str(tmp_path / "run")]) == 0


def test_the_changelog_has_this_version():
    assert f"\n## {__version__}\n" in (ROOT / "CHANGELOG.md").read_text("utf-8")
