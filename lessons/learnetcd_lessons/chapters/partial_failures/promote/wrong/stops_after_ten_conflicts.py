# gets: failed its comparison, which does not prove that the order is done.
def promote(etcd, me):
    conflicts = 0
    while conflicts < 10:
        with suppress(OutcomeUnknownError):
            count = etcd.get("promotions")
            if etcd.get("order/7"):
                return
            response = etcd.txn(
                when=[Key("order/7").version == 0, Key("promotions").value == count],
                then=[
                    put("primary", me),
                    put("promotions", str(int(count) + 1)),
                    put("order/7", "done"),
                ],
            )
            conflicts += not response.succeeded
