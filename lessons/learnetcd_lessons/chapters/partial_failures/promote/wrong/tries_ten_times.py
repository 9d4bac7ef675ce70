# gets: Many writes in a row are lost: your program never made
def promote(etcd, me):
    for _ in range(10):
        with suppress(OutcomeUnknownError):
            count = etcd.get("promotions")
            if etcd.get("order/7"):
                return
            etcd.txn(
                when=[Key("order/7").version == 0, Key("promotions").value == count],
                then=[
                    put("primary", me),
                    put("promotions", str(int(count) + 1)),
                    put("order/7", "done"),
                ],
            )
