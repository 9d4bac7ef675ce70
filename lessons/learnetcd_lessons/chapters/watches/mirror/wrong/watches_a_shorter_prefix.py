# gets: your cache has 'website', which does not start with
def receive(etcd, start):
    watch = etcd.watch("web", prefix=True, revision=start)
    etcd.sleep(2)
    watch.cancel()
    return watch.changes
