# gets: In between, one of your leases ended
def promote(etcd, me):
    while True:
        with suppress(OutcomeUnknownError):
            count = etcd.get("promotions")
            if etcd.get("order/7"):
                return
            receipt = put("order/7", "done", lease=etcd.grant_lease(24 * 60 * 60))
            etcd.txn(
                when=[Key("order/7").version == 0, Key("promotions").value == count],
                then=[put("primary", me), put("promotions", str(int(count) + 1)), receipt],
            )
