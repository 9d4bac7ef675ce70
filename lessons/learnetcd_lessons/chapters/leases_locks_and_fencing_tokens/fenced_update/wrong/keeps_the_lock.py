# gets: your program did not release the lock
def fenced_update(etcd, me):
    _, token = acquire(etcd, me)
    with suppress(RequestRejectedError):
        etcd.save(me, token)
