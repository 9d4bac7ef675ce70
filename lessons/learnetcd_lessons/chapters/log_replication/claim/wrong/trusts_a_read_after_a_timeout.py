# gets: commits after your next request: your program returned False
def claim(etcd, me):
    while (owner := etcd.get("owner")) is None:
        with suppress(OutcomeUnknownError):
            # The key was free a moment ago, so if it exists now, "it must be someone else's".
            return etcd.compare_and_swap("owner", None, me)
    return owner == me
