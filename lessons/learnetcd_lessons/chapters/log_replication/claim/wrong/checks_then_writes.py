# gets: Only a conditional write is safe
def claim(etcd, me):
    while (owner := etcd.get("owner")) is None:
        with suppress(OutcomeUnknownError):
            etcd.put("owner", me)
    return owner == me
