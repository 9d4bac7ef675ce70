"""Three members of the tiny edition, or of a copy, that serve the v3 API from their own processes.

They print to this terminal, except for errors, which go to a file. Like the programs of a
`ControlPlane`, they share a process group with a watchdog, so they end with this process.
"""

from __future__ import annotations

import re
import subprocess
import sys
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.etcd.server.local.control_plane import HOST, WATCHDOG
from learnetcd.etcd.server.stepped.held_folder import any_free_ports
from learnetcd.util.edits import FOLDER

NAMES = ("m1", "m2", "m3")
TRACEBACK_LINE = re.compile(r'File "(?P<file>.+)", line (?P<number>\d+).*\n(?P<code>.*)')


class TinyMembers:
    """The processes, and their data directories."""

    def __init__(self, source: Path, data: Path) -> None:
        """Prepare to run the code in `source`. Call `start`, and at the end `stop`."""
        self.source = source.resolve()
        self.data = data
        _require_v3(self.source)
        ports = iter(any_free_ports(2 * len(NAMES)))
        self.urls = {name: f"http://{HOST}:{next(ports)}" for name in NAMES}
        self._cluster = ",".join(f"{name}=http://{HOST}:{next(ports)}" for name in NAMES)
        self.running: dict[str, subprocess.Popen[bytes]] = {}
        self._watchdog = subprocess.Popen(WATCHDOG, stdin=subprocess.PIPE, process_group=0)

    def start(self) -> None:
        """Start each member that is not running, with whatever data it has."""
        is_ours = FOLDER.resolve() == self.source
        package = "learnetcd.tiny" if is_ours else self.source.name
        for name in NAMES:
            if name in self.running:
                continue
            flags = [
                "--v3",
                f"--name={name}",
                f"--data-dir={self.data / name}",
                f"--initial-cluster={self._cluster}",
                f"--listen-client-urls={self.urls[name]}",
            ]
            with self._error_log(name).open("wb") as log:
                self.running[name] = subprocess.Popen(
                    [sys.executable, "-m", package, *flags],
                    stdin=subprocess.DEVNULL,
                    stderr=log,
                    cwd=self.data if is_ours else self.source.parent,
                    process_group=self._watchdog.pid,
                )

    def stop(self) -> None:
        """Kill the members."""
        self._watchdog.communicate()
        for process in self.running.values():
            process.wait()

    def collect_exits(self) -> dict[str, str]:
        """Return the members that have newly exited, each with its error, or "" if it had none."""
        exits = {}
        for name, process in list(self.running.items()):
            if process.poll() is not None:
                del self.running[name]
                exits[name] = self._describe_error(name) if process.returncode > 0 else ""
        return exits

    def _describe_error(self, name: str) -> str:
        """Shorten a traceback to the exception, and the last line of the source that it passed."""
        log = self._error_log(name).read_text("utf-8", "replace")
        lines = log.strip().splitlines()[-1:]
        for match in reversed(list(TRACEBACK_LINE.finditer(log))):
            file = Path(match["file"])
            if self.source in file.parents:
                place = f"{file.relative_to(self.source.parent)}, line {match['number']}:"
                return "\n".join([place, match["code"], *lines])
        return "".join(lines)

    def _error_log(self, name: str) -> Path:
        return self.data / f"{name}.log"


def _require_v3(source: Path) -> None:
    main = source / "__main__.py"
    if not main.is_file():
        raise UserError(f"{source} has no __main__.py. Expected a copy of {FOLDER}.")
    if not (source / "v3").is_dir() or b"--v3" not in main.read_bytes():
        raise UserError(
            f"{source} is a copy without the v3 API. For my_etcd, run `learnetcd lesson start .` "
            f"in its lesson folder. For another copy, take v3/ and __main__.py from {FOLDER}."
        )
