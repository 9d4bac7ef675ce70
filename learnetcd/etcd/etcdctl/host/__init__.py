"""The host of a command: its clock, standard streams, connections and child processes.

The commands reach the outside only through `host()`. By default that is this machine. The prompt of
a simulated cluster substitutes its own (`learnetcd.stepping.prompt.cluster.simulated_host`), to run
the same commands in simulated time.

Modules, in reading order: `interface` `real`.
"""

from contextvars import ContextVar
from typing import TYPE_CHECKING

from learnetcd.etcd.etcdctl.host.real import RealHost

if TYPE_CHECKING:
    from learnetcd.etcd.etcdctl.host.interface import Host

THIS_MACHINE = RealHost()

CURRENT_HOST: ContextVar[Host] = ContextVar("host", default=THIS_MACHINE)


def host() -> Host:
    """Return the host of the running command."""
    return CURRENT_HOST.get()


def print_line(text: str = "") -> None:
    """Print a line on the host's stdout."""
    host().write_line(text)
