# gets: A write that timed out had committed
def claim(etcd, me):
    try:
        return etcd.compare_and_swap("owner", None, me)
    except OutcomeUnknownError:
        return False
