"""The links between clients and members, for `isolate`, `cut` and `heal`."""

from collections.abc import Sequence
from typing import TYPE_CHECKING

from learnetcd.stepping.simulator.decisions import HealClient

if TYPE_CHECKING:
    from learnetcd.stepping.cluster.runner import Runner


class NamedClient:
    """The part of a simulated client that a cluster can recognize without importing trio."""

    name: str


def client_name(runner: Runner, end: object) -> str:
    """Return the name of a link's end if that is a client, or a client's name; otherwise ""."""
    if isinstance(end, NamedClient):
        return end.name
    if isinstance(end, str) and end in runner.world.clients.states:
        return end
    return ""


def heal(runner: Runner, clients: Sequence[str], members: Sequence[int]) -> None:
    """Restore the links between these clients and these members. An empty list means all."""
    for client in clients or list(runner.world.clients.states):
        cuts = runner.world.clients.state_of(client).cuts
        if members:
            runner.execute(*(HealClient(client, member) for member in members if member in cuts))
        elif cuts:
            runner.execute(HealClient(client))
