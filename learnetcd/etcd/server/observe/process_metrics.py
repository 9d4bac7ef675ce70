"""Usage: the memory, CPU time and open files of this process, for `/metrics` and `/debug/vars`.

    /proc/self/statm     25847 11520 ...      pages: of address space, and of real memory
    /proc/self/fd        0 1 2 3 7            open files

Source: proc(5), getrusage(2), getrlimit(2).

Left out: memory and open files where there is no `/proc`, as on macOS; they are reported as 0.
"""

import os
from mmap import PAGESIZE
from pathlib import Path

from learnetcd.etcd.api_v2.server_info import Usage
from learnetcd.util.platforms import open_file_limit

PROC = Path("/proc/self")


def usage() -> Usage:
    """Read the figures from the operating system."""
    times = os.times()
    virtual_pages, resident_pages = pages()
    return Usage(
        cpu_seconds=times.user + times.system,
        resident_bytes=resident_pages * PAGESIZE,
        virtual_bytes=virtual_pages * PAGESIZE,
        open_files=count_open_files(),
        max_open_files=open_file_limit(),
    )


def pages() -> tuple[int, int]:
    """Return the virtual and the resident size of this process, in pages."""
    try:
        virtual, resident, *_ = (PROC / "statm").read_text(encoding="ascii").split()
    except OSError:
        return 0, 0
    return int(virtual), int(resident)


def count_open_files() -> int:
    """The number of open files and connections."""
    try:
        return len(os.listdir(PROC / "fd"))
    except OSError:  # no /proc, or too many open files
        return 0
