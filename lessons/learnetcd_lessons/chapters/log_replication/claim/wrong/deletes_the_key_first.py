# gets: Another client was first: your program overwrote or deleted
def claim(etcd, me):
    if etcd.get("owner") is not None:
        etcd.delete("owner")
    return etcd.compare_and_swap("owner", None, me)
