# gets: another order follows: your program made the promotion 2 times.
def promote(etcd, me):
    while True:
        with suppress(OutcomeUnknownError):
            count = etcd.get("promotions")
            if etcd.get("primary") == me:
                return
            etcd.txn(
                when=[Key("promotions").value == count],
                then=[put("primary", me), put("promotions", str(int(count) + 1))],
            )
