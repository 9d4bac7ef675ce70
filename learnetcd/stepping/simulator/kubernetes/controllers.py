"""Controllers: each compares the desired state with the actual state, and closes the gap.

    sync_deployment     a Deployment has a ReplicaSet of the same size
    sync_replica_set    a ReplicaSet has as many Pods as it asks for
    renew_lease         the controller manager keeps the Lease that entitles it to act

Source: kubernetes pkg/controller/deployment and replicaset; k8s.io/client-go tools/leaderelection.

Left out: informers and work queues. Real controllers read from a cache and are woken by its events,
whereas these read from the apiserver and run when they are called. Also rolling updates.
"""

from learnetcd.stepping.simulator.kubernetes.apiserver import ApiServer
from learnetcd.stepping.simulator.kubernetes.errors import ApiError, Conflict, NotFound, Timeout
from learnetcd.stepping.simulator.kubernetes.objects import ApiObject

LEASE = "kube-controller-manager"
RENEW_DEADLINE_MS = 10_000
RETRY_PERIOD_MS = 2_000
MAX_ATTEMPTS = 5


class LeaseLost(Exception):
    """The Lease could not be renewed in time. A real controller manager exits."""


def sync_deployment(api: ApiServer, name: str) -> None:
    """Give a Deployment a ReplicaSet with the same number of replicas."""
    deployment = api.get("Deployment", name)
    try:
        api.patch("ReplicaSet", name, replicas=deployment.replicas)
    except NotFound:
        api.create(ApiObject("ReplicaSet", name, deployment.replicas, deployment.image, owner=name))


def sync_replica_set(api: ApiServer, name: str) -> None:
    """Create or delete Pods until a ReplicaSet has the right number, and report that number."""
    for attempts_left in reversed(range(MAX_ATTEMPTS)):
        try:
            replica_set = api.get("ReplicaSet", name)
            pods = [pod for pod in api.list("Pod").items if pod.owner == name]
            for _ in range(replica_set.replicas - len(pods)):
                api.create(ApiObject("Pod", f"{name}-", image=replica_set.image, owner=name))
            for pod in pods[replica_set.replicas :]:
                api.delete("Pod", pod.name)
            replica_set.status_replicas = replica_set.replicas
            api.update(replica_set)
            return
        except Conflict, NotFound, Timeout:
            # What was read is out of date, so the whole decision is made again.
            if not attempts_left:
                raise


def renew_lease(api: ApiServer, holder: str) -> None:
    """Write the current time to the Lease, and raise `LeaseLost` if that takes too long."""
    world = api.etcd.world
    deadline = world.now + RENEW_DEADLINE_MS
    while world.now < deadline:
        lease = ApiObject("Lease", LEASE, owner=holder, renewed_ms=world.setup.wall_ms + world.now)
        try:
            _update_or_create(api, lease)
        except ApiError:
            remaining_ms = max(deadline - world.now, 0)
            api.etcd.run(min(RETRY_PERIOD_MS, remaining_ms))  # wait before retrying
        else:
            if world.now <= deadline:
                return
    raise LeaseLost("leaderelection lost")


def _update_or_create(api: ApiServer, item: ApiObject) -> None:
    try:
        item.resource_version = api.get(item.kind, item.name).resource_version
        api.update(item)
    except NotFound:
        api.create(item)
