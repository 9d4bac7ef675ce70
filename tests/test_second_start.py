"""The README's `make` commands work after a failure, an interruption, a move and an update.

The Makefile and the virtual environments are real. A stand-in for uv saves the downloads.
"""

import shlex
import shutil
import signal
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

import pytest

from tests.support.paths import ROOT

PYTHON = shlex.quote(sys._base_executable)
TOOLS = ("make", "sh", "cat", "chmod", "cksum", "rm", "tee")

UV = f"""
if [ "$1" = venv ]; then exec {PYTHON} -m venv --without-pip "$6"; fi
case $FAULT in
    offline) exit 2 ;;
    interrupt) kill -KILL $PPID; exit ;;
    ctrl-c) kill -INT $PPID; exit 1 ;;
esac
program=${{4%python}}learnetcd
echo "#!/bin/sh
echo 'started from $PWD:' \\"\\$@\\"" >$program
chmod +x $program
"""
TOO_OLD = "exit 1"
WITHOUT_VENV = f'case "$*" in *ensurepip*) exit 1 ;; esac; exec {PYTHON} "$@"'


@dataclass
class Clone:
    path: Path
    programs: Path
    """The only folder on the PATH."""

    def add_program(self, name: str, script: str) -> Path:
        program = self.programs / name
        program.write_text(f"#!/bin/sh\n{script}\n")
        program.chmod(0o755)
        return program

    def make(self, *arguments: str, fault: str = "") -> str:
        variables = {"PATH": str(self.programs), "HOME": str(self.programs), "FAULT": fault}
        result = subprocess.run(
            ["make", *arguments],
            cwd=self.path,
            env=variables,
            capture_output=True,
            text=True,
            # If the tests run in the background, they inherit a shell's choice to ignore Ctrl+C.
            preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL),
        )
        assert (result.returncode == 0) == ("started" in result.stdout), result
        return result.stdout + result.stderr

    def started(self, command: str) -> str:
        return f"started from {self.path}: {command}\n"


@pytest.fixture
def clone(tmp_path: Path) -> Clone:
    clone = Clone(tmp_path / "my clone", tmp_path / "bin")
    (clone.path / "packaging").mkdir(parents=True)
    for name in ("Makefile", "pyproject.toml", "packaging/install.sh"):
        shutil.copy(ROOT / name, clone.path / name)
    clone.programs.mkdir()
    for name in TOOLS:
        (clone.programs / name).symlink_to(shutil.which(name))
    clone.add_program("python3", f'exec {PYTHON} "$@"')
    clone.add_program("uv", UV)
    return clone


@pytest.mark.parametrize(
    ("arguments", "command"),
    [
        (["tui"], "tui"),
        (["lab"], "lab"),
        (["class"], "class election"),
        (["class", "ARGS=--host 127.0.0.1"], "class election --host 127.0.0.1"),
        (["class", "ARGS=reads --terminal"], "class reads --terminal"),
    ],
)
def test_only_the_first_start_installs(clone: Clone, arguments: list[str], command: str):
    assert "Installing" in clone.make(*arguments)
    assert clone.make(*arguments) == clone.started(command)


def test_the_first_start_says_how_to_put_learnetcd_on_the_path(clone: Clone):
    assert "source .venv/bin/activate" in clone.make("tui")
    clone.add_program("learnetcd", "")
    assert "activate" not in clone.make("lab")


def test_a_failed_installation_is_repeated_and_harms_nothing(clone: Clone):
    clone.make("tui")
    assert "The installation failed" in clone.make("lab", fault="offline")
    assert clone.make("tui", fault="offline") == clone.started("tui")
    output = clone.make("lab")
    assert output.startswith("Installing")
    assert output.endswith(clone.started("lab"))


@pytest.mark.parametrize(("shell", "fault"), [("sh", "interrupt"), ("bash", "ctrl-c")])
def test_an_interrupted_installation_is_not_reused(clone: Clone, shell: str, fault: str):
    (clone.programs / "sh").unlink()
    (clone.programs / "sh").symlink_to(shutil.which(shell))
    assert "started" not in clone.make("tui", fault=fault)
    (leftover := clone.path / ".venv/half a package").touch()
    assert clone.make("tui").endswith(clone.started("tui"))
    assert not leftover.exists()


@pytest.mark.parametrize("move", [shutil.move, lambda *paths: shutil.copytree(*paths, True)])
def test_a_moved_or_copied_clone_runs_its_own_source(clone: Clone, move):
    clone.make("lab")
    clone.path = move(clone.path, clone.path.with_name("elsewhere"))
    assert clone.make("tui").endswith(clone.started("tui"))
    assert "Installing" in clone.make("lab")


@pytest.mark.parametrize("lost", ["bin/python", "bin/activate", "bin/learnetcd", "lib"])
def test_a_damaged_environment_is_repaired(clone: Clone, lost: str):
    clone.make("tui")
    (clone.path / ".venv" / lost).rename(clone.path / "lost")
    output = clone.make("tui")
    assert "Installing" in output
    assert output.endswith(clone.started("tui"))


def test_an_update_of_the_dependencies_installs_them(clone: Clone):
    clone.make("lab")
    (clone.path / "pyproject.toml").write_text("changed")
    assert clone.make("tui").startswith("Installing")
    assert clone.make("lab").startswith("Installing")


def test_a_missing_venv_module_is_named_before_anything_is_created(clone: Clone):
    (clone.programs / "uv").unlink()
    clone.add_program("python3", WITHOUT_VENV)
    assert f"apt-get install python3.{sys.version_info.minor}-venv" in clone.make("tui")
    assert not (clone.path / ".venv").exists()


def test_a_newer_python_is_found(clone: Clone):
    (clone.programs / "python3").rename(clone.programs / "python3.15")
    clone.add_program("python3", TOO_OLD)
    assert clone.make("tui").endswith(clone.started("tui"))


def test_a_python_that_was_named_once_stays_in_use(clone: Clone):
    clone.add_program("python3", TOO_OLD)
    assert "needs Python 3.14" in clone.make("tui")
    clone.make("tui", f"PYTHON={sys._base_executable}")
    assert clone.make("lab").endswith(clone.started("lab"))
    clone.path = clone.path.rename(clone.path.with_name("elsewhere"))
    assert clone.make("tui").endswith(clone.started("tui"))


def test_a_python_in_the_home_folder_is_found(clone: Clone):
    assert clone.make("tui", "PYTHON=~/python3").endswith(clone.started("tui"))


def test_a_wrong_setting_deletes_nothing(clone: Clone):
    clone.make("tui")
    assert "PYTHON is nowhere" in clone.make("tui", "PYTHON=nowhere")
    assert "Cannot use packaging" in clone.make("tui", "VENV=packaging")
    assert clone.make("tui") == clone.started("tui")
