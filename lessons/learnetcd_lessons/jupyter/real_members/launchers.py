"""The programs that a terminal cell runs in place of `etcdctl`, `etcd`, `curl` and others.

Each is a small script that starts the real program on spare ports. Ours get them from
`spare_ports`, as does any other Python program, and curl gets them from its option `--connect-to`.

In a member's terminal, `etcd` only records how it was called. The member must not block the
shell, so `members` starts it afterwards, with the same flags and variables.

For programs such as `wget`, see `other_programs`.
"""

import inspect
import os
import shlex
import shutil
import sys
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from learnetcd_lessons.jupyter.real_members import spare_ports

START_FILE_VARIABLE = "LEARNETCD_START_FILE"
"""Is set in a member's terminal, and names the file in which `etcd` records its call."""
ALIASES = {"etcd": "serve", "etcdctl": "etcdctl", "etcdutl": "etcdutl"}
"""The subcommand of `learnetcd` that replaces each of etcd's programs."""
LEARNETCD = r"""
export PYTHONPATH={directory}${{PYTHONPATH:+:$PYTHONPATH}}
# The preset is for other programs. Ours reach m1 by default, and would warn with --endpoints.
[[ $ETCDCTL_ENDPOINTS == {preset} ]] && unset ETCDCTL_ENDPOINTS
starts_member=${variable}
[[ $1 == serve || $1 == cluster ]] || starts_member=
for argument; do
    case $argument in -h | -help | --help | -version | --version) starts_member= ;; esac
done
[[ $starts_member ]] || exec {python} -m learnetcd "$@"

# The terminal's name already says which member this is.
[[ $1 == cluster && $2 == --member ]] && shift 2
shift
{{
    for name in $(compgen -e); do printf '%s=%s\0' "$name" "${{!name}}"; done
    printf '%s\0' "" "$@"
}} > "${variable}"
"""
CURL = r"""
redirects=({redirects})
arguments=()
case $1 in -q | --disable) arguments=("$1"); shift ;; esac  # it works only in the first place
arguments+=("${{redirects[@]}}")
for argument; do
    arguments+=("$argument")
    case $argument in -: | --next) arguments+=("${{redirects[@]}}") ;; esac  # it resets the options
done
exec {curl} "${{arguments[@]}}"
"""


@dataclass(frozen=True, slots=True)
class Start:
    """How a member is to be started."""

    flags: Sequence[str]
    environment: Mapping[str, str]


def write_launchers(directory: Path, ports: Mapping[int, int], preset: str) -> list[Path]:
    """Write the scripts, and return their paths. `preset` is the shell's `ETCDCTL_ENDPOINTS`."""
    directory.mkdir()
    startup = f"{inspect.getsource(spare_ports)}\n\nredirect({dict(ports)})\n"
    (directory / "sitecustomize.py").write_text(startup, encoding="utf-8")
    scripts = {
        "learnetcd": LEARNETCD.format(
            directory=shlex.quote(str(directory)),
            python=shlex.quote(sys.executable),
            variable=START_FILE_VARIABLE,
            preset=shlex.quote(preset),
        )
    }
    for name, subcommand in ALIASES.items():
        scripts[name] = f'exec {shlex.quote(str(directory / "learnetcd"))} {subcommand} "$@"\n'
    if curl := shutil.which("curl"):
        redirects = " ".join(f"--connect-to :{port}::{spare}" for port, spare in ports.items())
        scripts["curl"] = CURL.format(redirects=redirects, curl=shlex.quote(curl))
    for name, script in scripts.items():
        write_script(directory / name, script)
    return [directory / name for name in scripts]


def write_script(path: Path, script: str) -> None:
    """Write an executable bash script."""
    path.write_bytes(os.fsencode(f"#!{shutil.which('bash')}\n{script}"))
    path.chmod(0o755)


def take_start(start_file: Path) -> Start | None:
    """Read and remove the record that `etcd` has left, if it was called."""
    if not start_file.exists():
        return None
    *fields, _ = os.fsdecode(start_file.read_bytes()).split("\0")
    start_file.unlink()
    end = fields.index("")
    environment = dict(variable.split("=", 1) for variable in fields[:end])
    del environment[START_FILE_VARIABLE]
    return Start(fields[end + 1 :], environment)
