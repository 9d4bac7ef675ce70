"""The help of `learnetcd serve`: its purpose, examples, and every flag in its group.

It is generated from the flag table, so it always lists every flag with its actual default.
"""

import textwrap
from collections import defaultdict

from learnetcd.etcd.server.options.flags import FLAGS, Flag, FlagSupport

WIDTH = 90
INDENT = " " * 6

INTRODUCTION = """\
usage: learnetcd serve [--FLAG=VALUE ...]

Runs one etcd member. It serves the v2 and v3 APIs of etcd 3.4 to curl, etcdctl and other
clients, and stores its data in etcd's own file formats. `learnetcd tui --full` runs the same code.

examples:
  learnetcd serve                                  at http://localhost:2379, data in default.etcd
  learnetcd serve --name infra0 --data-dir /var/lib/infra0
  learnetcd serve --config-file etcd.yml           etcd's own configuration file
  learnetcd serve --proxy on --initial-cluster infra0=http://10.0.0.1:2380     a proxy
  learnetcd serve --environment-file etcd.conf     variables, as in etcd's packages

Then, in another terminal:
  learnetcd etcdctl put greeting hello             or etcd's own etcdctl
  learnetcd etcdctl get greeting
  curl http://localhost:2379/v2/keys/greeting -XPUT -d value=hello     the v2 API

The flags are etcd's, with one dash or two. Each has a variable: --max-wals is ETCD_MAX_WALS.
"""

EXIT_CODES = """\
Exit status: 0 if the member was removed from its cluster, 1 if a setting, the data directory or a
port cannot be used, 2 for an unknown flag or an invalid value. SIGTERM and SIGINT shut the server
down gracefully; as with etcd, its parent process sees the signal.
"""


def help_text() -> str:
    """Return the output of `learnetcd serve --help`."""
    groups: defaultdict[str, str] = defaultdict(str)
    for flag in FLAGS:
        if flag.support is FlagSupport.HONOURED:
            groups[flag.group] += format_flag(flag)
    parts = [INTRODUCTION, *(f"{group}:\n{lines}" for group, lines in groups.items())]
    parts.append("Accepted with a warning, but without effect:\n" + format_unused_flags())
    return "\n".join([*parts, EXIT_CODES])


def format_flag(flag: Flag) -> str:
    """An honoured flag, in the form of etcd's own help."""
    return f"  --{flag.name} '{flag.default}'\n{INDENT}{flag.help}\n"


def format_unused_flags() -> str:
    """Flags grouped by their reason, with the reason as a heading."""
    names: dict[str, list[str]] = {}
    for flag in FLAGS:
        if flag.support is FlagSupport.UNUSED:
            names.setdefault(flag.help, []).append(f"--{flag.name}")
    return "".join(f"  {reason}:\n{wrap_flags(flags)}\n" for reason, flags in names.items())


def wrap_flags(flags: list[str]) -> str:
    """Names of flags, wrapped to the width of the help."""
    return textwrap.fill(
        ", ".join(flags),
        WIDTH,
        initial_indent=INDENT,
        subsequent_indent=INDENT,
        break_on_hyphens=False,
    )
