"""The sandbox in which other people's work is graded: bubblewrap, on Linux.

    sandbox = find_sandbox()
    sandbox.problem             "" if bubblewrap works, or else why it does not

A sandboxed process can read the system's programs, Python, learnetcd and one submission. It cannot
see the teacher's files, environment or processes, and its network is a loopback of its own. It can
write only to `/tmp`, which is in memory and disappears with it. `submission_process` adds the
limits on time and memory.

Left out: a filter for system calls. A bug in the kernel can defeat any sandbox of this kind.
"""

import os
import pwd
import shutil
import site
import subprocess
import sys
import threading
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from tempfile import TemporaryDirectory

from learnetcd.errors import UserError
from learnetcd.student_code.subprocess_run import ProcessResult, run_isolated
from learnetcd_lessons.assignments.packages import package_folders
from learnetcd_lessons.grading.grader_process import MEMORY_LIMIT_BYTES

SYSTEM_PATHS = (
    "/usr",
    "/bin",
    "/sbin",
    "/lib",
    "/lib32",
    "/lib64",
    "/nix/store",
    "/etc/alternatives",
    "/etc/hosts",
    "/etc/ld.so.cache",
    "/etc/nsswitch.conf",
)
SCRATCH_BYTES = 1 << 30
"""Room for a few real members, each of which preallocates 128 MB for its WAL."""
PROBE_TIMEOUT_S = 60


@dataclass(frozen=True, slots=True)
class Sandbox:
    """A way to start Python: inside bubblewrap, or else unprotected."""

    command: tuple[str, ...] = ()
    """The command line of bubblewrap, if it works."""
    problem: str = ""
    """Why there is no sandbox."""
    fallback_user: str = ""
    """The user who runs submissions if there is no sandbox. Only root can name one."""
    deadline: float | None = None
    """The time by which all checks must end, if a grading service sets one."""
    memory_bytes: int = MEMORY_LIMIT_BYTES
    caller_lock: threading.Lock | None = None
    """The lock with which grading threads take turns. `run_python` releases it while it waits."""

    def run_python(
        self, args: Sequence[str], readable: Path, timeout_s: float, stdin: bytes = b""
    ) -> ProcessResult:
        """Run Python with a scratch folder, and with read access to the folder `readable`."""
        python = [sys.executable, "-P", *args]  # -P: import nothing from the working directory
        if self.command:
            mounts = ["--ro-bind", str(readable), str(readable), "--remount-ro", "/"]
            command = [*self.command, *mounts, *python]
            with released(self.caller_lock):
                return run_isolated(
                    command, timeout_s, environment=environment("/tmp"), stdin=stdin
                )
        with TemporaryDirectory(prefix="learnetcd-scratch-", ignore_cleanup_errors=True) as scratch:
            if self.fallback_user:
                shutil.chown(scratch, self.fallback_user)
            with released(self.caller_lock):
                return run_isolated(python, timeout_s, Path(scratch), environment(scratch), stdin)

    def warning(self) -> str:
        """Say what it means that there is no sandbox."""
        privileges = f"as the user {self.fallback_user}" if self.fallback_user else "as you"
        limits = "limits on time and memory" if sys.platform == "linux" else "a limit on time"
        return (
            f"There is no sandbox: {self.problem}. Submitted programs run {privileges}, with "
            f"{limits}, but with access to that user's files and to the network."
        )


@contextmanager
def released(lock: threading.Lock | None) -> Iterator[None]:
    """Release a lock, if there is one, for the duration of the block."""
    if lock:
        lock.release()
    try:
        yield
    finally:
        if lock:
            lock.acquire()


def require_sandbox(*, allow_none: bool = False, fallback_user: str = "") -> Sandbox:
    """Return a working sandbox. Without one, raise `UserError`, unless the user has allowed it."""
    sandbox = find_sandbox(fallback_user)
    if not sandbox.problem:
        return sandbox
    if not (allow_none or fallback_user):
        raise UserError(
            f"Nothing was graded, because there is no sandbox: {sandbox.problem}. To run the "
            "submissions with your own privileges, as in a disposable virtual machine, add "
            "--allow-no-sandbox."
        )
    if fallback_user and not can_run_checks(fallback_user):
        raise UserError(
            f"Nothing was graded, because {fallback_user} cannot read Python or learnetcd in "
            f"{sys.prefix}. Install them in a folder that everyone can read, such as /opt."
        )
    print(f"Warning: {sandbox.warning()}", file=sys.stderr, flush=True)
    return sandbox


def find_sandbox(fallback_user: str = "") -> Sandbox:
    """Return a working sandbox, or else one whose `problem` says what is wrong.

    This starts Python in bubblewrap, because a container or a security policy may forbid that.
    """
    program = shutil.which("bwrap") if sys.platform == "linux" else None
    if program is None:
        problem = "bubblewrap is not installed (on Linux: apt install bubblewrap)"
        return Sandbox(problem=problem, fallback_user=fallback_user)
    for size in (["--size", str(SCRATCH_BYTES)], []):  # bubblewrap 0.6 has no --size
        sandbox = Sandbox((program, *bubblewrap_options(size)))
        probe = sandbox.run_python(
            ["-c", "import learnetcd_lessons"], package_folders()[0], PROBE_TIMEOUT_S
        )
        if probe.code == 0:
            return sandbox
    _, _, last_line = probe.printed.strip().rpartition("\n")
    reason = last_line or "it did not start"
    return Sandbox(problem=f"bubblewrap does not work here ({reason})", fallback_user=fallback_user)


def can_run_checks(user: str) -> bool:
    """Whether a user can read Python and learnetcd. If not, every check would fail."""
    account = pwd.getpwnam(user)
    try:
        probe = subprocess.run(
            [sys.executable, "-P", "-c", "import trio, learnetcd_lessons.checks.lab"],
            user=account.pw_uid,
            group=account.pw_gid,
            extra_groups=[],
            env=environment("/tmp"),
            cwd="/",
            capture_output=True,
            check=False,
        )
    except PermissionError:
        return False
    return probe.returncode == 0


def bubblewrap_options(scratch_size: Sequence[str]) -> list[str]:
    """Return the options that separate a process from the rest of the machine."""
    options = ["--unshare-all", "--cap-drop", "ALL", "--die-with-parent", "--new-session"]
    options += ["--proc", "/proc", "--dev", "/dev", "--remount-ro", "/dev"]
    options += [*scratch_size, "--tmpfs", "/tmp", "--chdir", "/tmp"]
    python_dirs = [sys.base_prefix, sys.prefix, site.getusersitepackages(), *package_folders()]
    for path in dict.fromkeys([*SYSTEM_PATHS, *map(str, python_dirs)]):
        options += ["--ro-bind-try", path, path]
    return options


def environment(scratch: str) -> dict[str, str]:
    """Return an environment without the teacher's variables, which may hold credentials."""
    parents = dict.fromkeys(str(folder.parent) for folder in package_folders())
    kept = {name: os.environ[name] for name in ("PATH", "LD_LIBRARY_PATH") if name in os.environ}
    return kept | {
        "HOME": scratch,
        "TMPDIR": scratch,
        "PYTHONPATH": os.pathsep.join(parents),
        "PYTHONUSERBASE": site.getuserbase(),
        "PYTHONHASHSEED": "0",  # the same submission gets the same points every time
        "PYTHONUTF8": "1",
        "MALLOC_ARENA_MAX": "1",  # or each thread's reserve counts toward the memory limit
    }
