# gets: your program released a lock that belonged to another client.
def fenced_update(etcd, me):
    _, token = acquire(etcd, me)
    with suppress(RequestRejectedError):
        etcd.save(me, token)
    etcd.delete("lock")
