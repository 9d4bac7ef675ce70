"""Hides Unix from learnetcd in each process that has this folder on its PYTHONPATH.

Libraries still see Unix, because they choose their implementation by `sys.platform`.
"""

import builtins
import re
import selectors
from functools import cache
from types import ModuleType

UNIX_MODULES = re.compile("fcntl|grp|pty|pwd|resource|termios|tty")
UNIX_NAMES = {
    "os": r"fork|killpg|nice|gete?[ug]id|getpg\w+|setsid|pread|pwrite|fdatasync|sysconf|uname"
    r"|sched_\w+|WNOHANG|EX_\w+|O_(CLOEXEC|DIRECTORY|NONBLOCK)",
    "select": r"select|e?poll|kqueue|POLL\w+",  # Windows' `select` takes only sockets
    "signal": r"SIG(?!ABRT|FPE|ILL|INT|SEGV|TERM|_)\w+|alarm|setitimer|pthread_\w+",
    "socket": r"AF_UNIX|SO_REUSEPORT|MSG_DONTWAIT",
    "time": r"clock_\w+|CLOCK_\w+",
}

real_import = builtins.__import__


def import_without_unix(name, globals=None, locals=None, fromlist=(), level=0):
    package = (globals or {}).get("__package__") or ""
    if package.startswith("learnetcd") and level == 0:
        if UNIX_MODULES.fullmatch(name):
            raise ModuleNotFoundError(f"No module named {name!r}", name=name)
        if name in UNIX_NAMES:
            return without_unix_names(name)
    return real_import(name, globals, locals, fromlist, level)


@cache
def without_unix_names(module_name):
    copy = ModuleType(module_name)
    for name, value in vars(real_import(module_name)).items():
        if not re.fullmatch(UNIX_NAMES[module_name], name):
            setattr(copy, name, value)
    return copy


builtins.__import__ = import_without_unix
selectors.DefaultSelector = selectors.SelectSelector
