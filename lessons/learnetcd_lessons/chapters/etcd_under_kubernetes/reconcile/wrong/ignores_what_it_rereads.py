# gets: the ReplicaSet has replicas=3, but its Pod count is 2
def reconcile(api, name):
    while True:
        try:
            replica_set = api.get("ReplicaSet", name)
            adjust_pods(api, replica_set)
            count = sum(pod.owner == name for pod in api.list("Pod").items)
            if count == replica_set.replicas:
                latest = api.get("ReplicaSet", name)
                latest.status_replicas = count
                api.update(latest)
                return
        except Conflict, NotFound, Timeout:
            continue
