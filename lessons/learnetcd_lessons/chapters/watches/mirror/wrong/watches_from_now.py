# gets: A watch without a revision starts now
def receive(etcd, start):
    watch = etcd.watch("web/", prefix=True)
    etcd.sleep(2)
    watch.cancel()
    return watch.changes
