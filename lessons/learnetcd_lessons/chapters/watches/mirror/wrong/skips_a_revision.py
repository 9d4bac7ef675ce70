# gets: which leaves a gap
def receive(etcd, start):
    watch = etcd.watch("web/", prefix=True, revision=start + 1)
    etcd.sleep(2)
    watch.cancel()
    return watch.changes
