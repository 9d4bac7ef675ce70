"""The launcher, which runs `learnetcd serve` on a file system with injectable faults.

    python -m learnetcd.checks.fault_injection.launcher FAULTS --name=m1 --data-dir=...

This runs the unmodified server, and replaces only its file system.
"""

import os
import sys
from collections.abc import Sequence
from pathlib import Path

from learnetcd.checks.fault_injection.faulty_files import FaultyFiles
from learnetcd.errors import UserError
from learnetcd.etcd.server import server_log
from learnetcd.etcd.server.member_driver import ignore
from learnetcd.etcd.server.options.configuration import read_settings
from learnetcd.etcd.server.server import serve_blocking
from learnetcd.etcd.server.shutdown import exit_with_signal


def launch(faults: Path, args: Sequence[str]) -> int:
    """Serve until a signal, or until the disk fails."""
    settings, _ = read_settings(args, os.environ, lambda path: Path(path).read_text("utf-8"))
    server_log.open_log(settings)
    try:
        ended_by = serve_blocking(settings, ignore, files=FaultyFiles(faults))
    except UserError as error:
        server_log.error(str(error))
        return 1
    exit_with_signal(ended_by)
    return 0


if __name__ == "__main__":
    sys.exit(launch(Path(sys.argv[1]), sys.argv[2:]))
