# gets: is silent because of a partition
def receive(etcd, start):
    watch = etcd.watch("web/", prefix=True, revision=start)
    while not (watch.changes or watch.done):
        etcd.sleep(1)
    watch.cancel()
    return watch.changes
