"""Installation advice works without a package index that has learnetcd."""

import re
import shlex
import subprocess
import sys
import tomllib
from pathlib import Path

import pytest

from learnetcd.util import extras, platforms
from learnetcd.util.extras import install_command
from tests.support.paths import ROOT

EXTRAS = tomllib.loads((ROOT / "pyproject.toml").read_text("utf-8"))["project"][
    "optional-dependencies"
]
INSTALL_BY_NAME = re.compile(
    r"""(?:pip|pipx|tool)\s+install\s+(?:-\S+\s+)*['"]?learnetcd(?![\w/.-])(?!\S*\s*@)"""
    r"""|(?<![\w/.])learnetcd\[[\w,{}]+\](?!\s*@)"""
)


@pytest.fixture
def from_a_wheel(tmp_path: Path, monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setattr(extras, "REPOSITORY_ROOT", tmp_path)


@pytest.mark.usefixtures("from_a_wheel")
@pytest.mark.parametrize(
    ("marker_file", "has_pip", "installer"),
    [
        ("pipx_metadata.json", True, "pipx runpip learnetcd install"),
        ("uv-receipt.toml", False, "uv pip install --python '/my venv/bin/python'"),
        ("pyvenv.cfg", True, "'/my venv/bin/python' -m pip install"),
    ],
)
def test_the_command_uses_the_installer_of_the_environment(
    marker_file: str, has_pip: bool, installer: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
):
    environment = tmp_path / "learnetcd"
    environment.mkdir()
    (environment / marker_file).touch()
    monkeypatch.setattr(sys, "prefix", str(environment))
    monkeypatch.setattr(sys, "executable", "/my venv/bin/python")
    monkeypatch.setattr(extras, "find_spec", lambda name: has_pip)
    assert install_command("dask") == f"{installer} {shlex.join(EXTRAS['dask'])}"


@pytest.mark.parametrize(
    ("marker_file", "runner"),
    [("pyvenv.cfg", "uvx --from"), ("pipx_metadata.json", "pipx run --spec")],
)
def test_a_temporary_environment_is_replaced_by_one_with_the_extra(
    marker_file: str, runner: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
):
    (tmp_path / "CACHEDIR.TAG").touch()
    (environment := tmp_path / "1f3a").mkdir()
    (environment / marker_file).touch()
    monkeypatch.setattr(sys, "prefix", str(environment))
    monkeypatch.setattr(sys, "argv", ["learnetcd", "lab", "My Course"])
    source = f"'learnetcd[lab] @ {ROOT.as_uri()}'"
    assert install_command("lab") == f"{runner} {source} learnetcd lab 'My Course'"


@pytest.mark.parametrize(("machine", "is_capped"), [("x86_64", True), ("arm64", False)])
def test_a_cap_for_one_platform_is_advised_only_there(machine: str, is_capped: bool, monkeypatch):
    monkeypatch.setattr(sys, "platform", "darwin")
    monkeypatch.setattr(extras.platform, "machine", lambda: machine)
    assert any("nbconvert<" in each for each in extras.requirements("lab")) == is_capped


def test_cmd_does_not_take_a_version_bound_for_a_redirection(monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setattr(platforms, "IS_WINDOWS", True)
    assert platforms.shell_command("pip", "a>=1", "my folder") == 'pip "a>=1" "my folder"'


def test_a_clone_installs_the_extra_from_its_own_folder():
    assert shlex.split(install_command("lab"))[-2:] == ["-e", f"{ROOT}[lab]"]


@pytest.mark.usefixtures("from_a_wheel")
@pytest.mark.parametrize("extra", EXTRAS)
def test_a_wheel_installs_the_dependencies_of_the_extra_and_never_itself(extra: str):
    arguments = extras.install_arguments(extra)
    assert arguments == extras.requirements(extra)
    assert not any(argument.startswith("learnetcd") for argument in arguments)


@pytest.mark.parametrize(
    ("advice", "is_by_name"),
    [
        ("pip install learnetcd", True),
        ("uv tool install -U 'learnetcd'", True),
        ("Install `learnetcd[lab]` on the hub", True),
        ("pip install 'learnetcd[lab] @ git+URL'", False),
        ("pip install 'learnetcd-0.2.0-py3-none-any.whl[lab]'", False),
        ("pip install -e '/src/learnetcd[lab]'", False),
    ],
)
def test_the_install_pattern_recognizes_an_installation_by_name(advice: str, is_by_name: bool):
    assert bool(INSTALL_BY_NAME.search(advice)) == is_by_name


def test_no_doc_or_message_installs_learnetcd_by_name():
    listing = ["git", "ls-files", "*.py", "*.md", "*.txt", "*.ipynb", "*.js", "*.html", ":!tests"]
    names = subprocess.run(listing, cwd=ROOT, capture_output=True, text=True, check=True).stdout
    found = [
        f"{name}: {match[0]}"
        for name in names.splitlines()
        for match in INSTALL_BY_NAME.finditer((ROOT / name).read_text("utf-8"))
    ]
    assert found == []


@pytest.mark.usefixtures("from_a_wheel")
def test_a_wheel_repairs_the_base_install_with_its_own_requirements():
    arguments = extras.install_arguments(extras.extra_of("segno"))
    assert "segno>=1.6" in arguments
    assert not any("anywidget" in argument for argument in arguments)
