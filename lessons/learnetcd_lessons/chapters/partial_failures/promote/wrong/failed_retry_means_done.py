# gets: A write is lost among other orders: your program never made the promotion. Your last write
def promote(etcd, me):
    may_have_committed = False
    while True:
        try:
            count = etcd.get("promotions")
        except OutcomeUnknownError:
            continue
        try:
            response = etcd.txn(
                when=[Key("order/7").version == 0, Key("promotions").value == count],
                then=[
                    put("primary", me),
                    put("promotions", str(int(count) + 1)),
                    put("order/7", "done"),
                ],
            )
        except OutcomeUnknownError:
            may_have_committed = True
            continue
        if response.succeeded or may_have_committed:
            return
