# gets: must compare the count that you read
def promote(etcd, me):
    while True:
        with suppress(OutcomeUnknownError):
            count = etcd.get("promotions")
            if etcd.get("order/7"):
                return
            etcd.txn(
                when=[Key("order/7").version == 0],
                then=[
                    put("primary", me),
                    put("promotions", str(int(count) + 1)),
                    put("order/7", "done"),
                ],
            )
