# gets: Many writes in a row are lost: the key `owner` is still free
def claim(etcd, me):
    for _ in range(5):
        with suppress(OutcomeUnknownError):
            etcd.compare_and_swap("owner", None, me)
            break
    return etcd.get("owner") == me
