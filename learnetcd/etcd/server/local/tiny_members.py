"""Three members of the tiny edition, or of a copy, each in its own process."""

import re
import sys
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.etcd.server.local import tiny_launcher, tiny_tap
from learnetcd.etcd.server.local.local_member import environment, free_urls
from learnetcd.etcd.server.local.processes import Output, Processes
from learnetcd.etcd.server.local.tiny_tap import NAMES
from learnetcd.util.edits import FOLDER

TRACEBACK_LINE = re.compile(r'File "(?P<file>.+)", line (?P<number>\d+).*\n(?P<code>.*)')


class TinyMembers:
    """The processes, and their data directories."""

    def __init__(
        self,
        source: Path,
        data: Path,
        *,
        v3: bool = False,
        relayed: bool = False,
        output: Output = "log",
        tap: Path | None = None,
        snapshot_count: int = 0,
    ) -> None:
        """Prepare to run the code in `source`. Call `start`, and at the end `close`.

        With `tap`, the members report their requests to that socket: see `tiny_tap`. With
        `snapshot_count`, they take a snapshot after that many entries, and keep half as many.
        """
        self.source = source.resolve()
        self.data = data
        if v3:
            _require_v3(self.source)
        self._options = ["--v3"] if v3 else []
        self._output = output
        self._env = environment() | ({tiny_tap.VARIABLE: str(tap)} if tap else {})
        self._env["LEARNETCD_SNAPSHOT_COUNT"] = str(snapshot_count)
        urls = iter(free_urls(3 * len(NAMES)))
        self.urls = {name: next(urls) for name in NAMES}
        self.peer_urls = {name: next(urls) for name in NAMES}
        self.advertised = {name: next(urls) for name in NAMES} if relayed else self.peer_urls
        """Where the others look for each member: at its peer URL, or at a relay in front of it."""
        self.processes = Processes(data)

    def start(self, *names: str) -> None:
        """Start these members, or all, with whatever data they have. Skip those that run."""
        for name in names or NAMES:
            if name not in self.processes.running:
                self.processes.log_path(name).unlink(missing_ok=True)  # forget an earlier error
                command = self._command(name)
                self.processes.start(
                    name, command, cwd=self.source.parent, env=self._env, output=self._output
                )

    def _command(self, name: str) -> list[str]:
        peers = [f"{peer}={url}" for peer, url in self.advertised.items()]
        return [
            sys.executable,
            "-P",
            tiny_launcher.__file__,
            str(self.source),
            f"--name={name}",
            f"--data-dir={self.data.absolute() / name}",
            f"--initial-cluster={','.join(peers)}",
            f"--listen-client-urls={self.urls[name]}",
            f"--listen-peer-urls={self.peer_urls[name]}",
            *self._options,
        ]

    def close(self) -> None:
        """Kill the members."""
        self.processes.close()

    def collect_exits(self) -> dict[str, str]:
        """Return the members that have newly exited, each with its error, or "" if it had none."""
        exits = self.processes.collect_exits()
        return {name: self._describe_error(name) if status > 0 else "" for name, status in exits}

    def _describe_error(self, name: str) -> str:
        """Shorten a traceback to the exception, and the last line of the source that it passed."""
        log = self.processes.log(name)
        lines = log.strip().splitlines()[-1:]
        for match in reversed(list(TRACEBACK_LINE.finditer(log))):
            file = Path(match["file"])
            if self.source in file.parents:
                place = f"{file.relative_to(self.source.parent)}, line {match['number']}:"
                return "\n".join([place, match["code"], *lines])
        return "".join(lines)


def _require_v3(source: Path) -> None:
    if not (source / "__main__.py").is_file():
        raise UserError(f"{source} has no __main__.py. Expected a copy of {FOLDER}.")
    if not (source / "etcd.py").is_file():
        raise UserError(
            f"{source} is a copy of an earlier release, and needs upgrading to serve v3. Run "
            f"`learnetcd lesson start .` in its lesson folder, or copy {FOLDER} again."
        )
