# gets: your program let its lease expire
def fenced_update(etcd, me):
    _, token = acquire(etcd, me)
    with suppress(RequestRejectedError):
        etcd.save(me, token)
    etcd.sleep(11)
