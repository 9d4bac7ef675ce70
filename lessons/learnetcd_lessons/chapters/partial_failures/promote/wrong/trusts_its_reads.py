# gets: Your first request times out: your program ended with OutcomeUnknownError
def promote(etcd, me):
    while etcd.get("order/7") is None:
        count = etcd.get("promotions")
        with suppress(OutcomeUnknownError):
            etcd.txn(
                when=[Key("order/7").version == 0, Key("promotions").value == count],
                then=[
                    put("primary", me),
                    put("promotions", str(int(count) + 1)),
                    put("order/7", "done"),
                ],
            )
