# gets: A write that times out may be lost
def claim(etcd, me):
    with suppress(OutcomeUnknownError):
        etcd.compare_and_swap("owner", None, me)
    return etcd.get("owner") == me
