"""Load balancing: distribute requests across a service's running instances in turn.

    /services/web/a   10.0.0.1:80 weight=2        a b a   a b a   a b a ...
    /services/web/b   10.0.0.2:80                 c joins: a b a c   ...  b dies: a c a   ...

**Naive**: the program reads the list once at startup, and keeps sending requests to instances that
have since died.

**The recipe**: the balancer mirrors the list (`discovery`), so a dead instance disappears once its
TTL expires. To cover the interval until then, it also excludes an instance as soon as a request to
it fails.

etcd does not run health checks, and an instance can keep refreshing its key while failing to serve
requests. An unhealthy instance must therefore remove its own key, and callers must report failures.

Weighted instances are interleaved: `a b a` rather than `a a b`, which would send consecutive
requests to the same instance. nginx calls this smooth weighted round robin.

`examples/round_robin.py` demonstrates the recipe with real sockets and processes.
"""

from dataclasses import dataclass
from math import inf

import trio

from learnetcd.client import Mirror, Node

EXCLUSION_S = 10.0
"""How long a failed instance is excluded. This is longer than its key's TTL."""


@dataclass(frozen=True, slots=True)
class Backend:
    """An instance that serves requests."""

    address: str
    weight: int = 1
    """An instance of weight 2 gets twice as many requests as one of weight 1."""


def parse_backend(node: Node) -> Backend:
    """Parse the value of an instance's key: `10.0.0.1:80`, or `10.0.0.1:80 weight=2`."""
    address, _, weight = (node.value or "").partition(" weight=")
    if weight.isdecimal():
        return Backend(address, int(weight))
    return Backend(address)


class Balancer:
    """Selects an instance for each request."""

    def __init__(self, instances: Mirror) -> None:
        """Balance across a mirror's instances. The caller must run its `follow` method."""
        self._instances = instances
        self._credit: dict[str, int] = {}
        self._failed_at: dict[str, float] = {}

    def backends(self) -> list[Backend]:
        """List the instances that are registered and have not failed recently."""
        now = trio.current_time()
        registered = [parse_backend(node) for _, node in sorted(self._instances.files.items())]
        return [
            backend
            for backend in registered
            if now >= self._failed_at.get(backend.address, -inf) + EXCLUSION_S
        ]

    def choose(self) -> Backend | None:
        """Return the next instance, or None if none is available."""
        backends = self.backends()
        if not backends:
            return None
        # Each instance earns its weight. The one with the most credit is chosen, and pays for all.
        credit = {
            backend.address: self._credit.get(backend.address, 0) + backend.weight
            for backend in backends
        }
        selected = max(backends, key=lambda backend: credit[backend.address])
        credit[selected.address] -= sum(backend.weight for backend in backends)
        self._credit = credit
        return selected

    def mark_failed(self, backend: Backend) -> None:
        """Report a failed request, which excludes the instance for `EXCLUSION_S`."""
        self._failed_at[backend.address] = trio.current_time()
