"""The layers of a kubeadm node, from etcd's manifest to what the apiserver serves.

manifest    [ etcd.yaml        ]
volume      [ /var/lib/etcd    ]
directory   [ in the container ]
member      [ 0 Deployments    ]
apiserver   [ serving          ]
"""

from dataclasses import replace

from learnetcd.etcd.store_v3.key_range import end_of_prefix, key_range
from learnetcd.stepping.simulator.incidents.node import MEMBER, Layer
from learnetcd.stepping.simulator.kubernetes.objects import key_of
from learnetcd.stepping.simulator.world import World
from learnetcd.util.text import count
from learnetcd.view_model.facts.boards import build_board
from learnetcd.view_model.model.board import Board, BoardRow, Part, Tile

STORAGE = ("manifest", "volume", "directory", "member", "apiserver", "cache")
TLS = ("manifest", "certificates", "member", "apiserver", "controllers", "kubectl")
"""The layers that are shown for an incident with the data, and for one with certificates."""


def draw(world: World, alert: World) -> Board:
    """Draw the layers that matter in an incident, given the world at its alert."""
    layers = world.node | {"member": _member(world)}
    names = TLS if alert.node["certificates"].problem else STORAGE
    parts: list[Part] = [BoardRow(name, name) for name in names]
    for name in names:
        tile = Tile(f"state of {name}", name, 0, 0, layers[name].state, "plain")
        if layers[name].problem:
            tile = replace(tile, tone="bad", style="filled")
        parts.append(tile)
    return build_board("node", ["cp1"], parts)


def _member(world: World) -> Layer:
    if not world.alive(MEMBER):
        return Layer("stopped", "etcd is not running.")
    prefix = key_of("Deployment")
    keys = world.member(MEMBER).v3.store.keys
    deployments = len([*keys.in_range(key_range(prefix, end_of_prefix(prefix)))])
    problem = "" if deployments else "etcd has no Deployments."
    return Layer(count(deployments, "Deployment"), problem)
