# gets: timed out and had no effect
def promote(etcd, me):
    with suppress(OutcomeUnknownError):
        while True:
            count = etcd.get("promotions")
            if etcd.txn(
                when=[Key("order/7").version == 0, Key("promotions").value == count],
                then=[
                    put("primary", me),
                    put("promotions", str(int(count) + 1)),
                    put("order/7", "done"),
                ],
            ):
                return
