# gets: Random faults: your program released a lock that belonged to another client.
def fenced_update(etcd, me):
    _, token = acquire(etcd, me)
    with suppress(RequestRejectedError):
        etcd.save(me, token)
    if etcd.get("lock") == me:
        etcd.delete("lock")
