# gets: your program read the keys
def mirror(etcd, me):
    while "web/end" not in (cache := load(etcd)[0]):
        etcd.sleep(1)
    return cache
