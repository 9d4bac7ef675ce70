# gets: What it compared (`promotions`) did not prevent that.
def promote(etcd, me):
    while True:
        with suppress(OutcomeUnknownError):
            if etcd.get("order/7"):
                return
            count = etcd.get("promotions")
            etcd.txn(
                when=[Key("promotions").value == count],
                then=[
                    put("primary", me),
                    put("promotions", str(int(count) + 1)),
                    put("order/7", "done"),
                ],
            )
