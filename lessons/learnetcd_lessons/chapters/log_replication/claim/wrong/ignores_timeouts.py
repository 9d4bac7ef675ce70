# gets: your program ended with OutcomeUnknownError on line
def claim(etcd, me):
    etcd.compare_and_swap("owner", None, me)
    return etcd.get("owner") == me
