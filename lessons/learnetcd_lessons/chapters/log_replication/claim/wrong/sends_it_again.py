# gets: the key that you find may be your own
def claim(etcd, me):
    while True:
        with suppress(OutcomeUnknownError):
            return etcd.compare_and_swap("owner", None, me)
