# gets: The request is lost, and another order follows: your program never made the promotion.
def promote(etcd, me):
    """Take a failed retry as proof that the first attempt has committed."""
    while True:
        with suppress(OutcomeUnknownError):
            count = etcd.get("promotions")
            timeouts = 0
            while True:
                try:
                    writes = [put("primary", me), put("promotions", str(int(count) + 1))]
                    if etcd.txn(when=[Key("promotions").value == count], then=writes) or timeouts:
                        return
                    break
                except OutcomeUnknownError:
                    timeouts += 1
