"""Treat every error alike: forget what was read, and decide again."""

from learnetcd_lessons.checks.kubernetes import ApiObject, ApiServer, Conflict, NotFound, Timeout


def reconcile(api: ApiServer, name: str) -> None:
    """Repeat the whole pass until its final update proves that the ReplicaSet has not changed."""
    while True:
        try:
            replica_set = api.get("ReplicaSet", name)
            adjust_pods(api, replica_set)
            replica_set.status_replicas = replica_set.replicas
            api.update(replica_set)
            return
        except Conflict, NotFound, Timeout:
            continue


def adjust_pods(api: ApiServer, replica_set: ApiObject) -> None:
    """Create the missing Pods, or delete the surplus."""
    name = replica_set.name
    pods = [pod for pod in api.list("Pod").items if pod.owner == name]
    for _ in range(replica_set.replicas - len(pods)):
        api.create(ApiObject("Pod", f"{name}-", image=replica_set.image, owner=name))
    for pod in pods[replica_set.replicas :]:
        api.delete("Pod", pod.name)
