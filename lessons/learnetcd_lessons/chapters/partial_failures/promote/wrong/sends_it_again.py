# gets: The response is lost: your program made the promotion 2 times.
def promote(etcd, me):
    while True:
        with suppress(OutcomeUnknownError):
            count = etcd.get("promotions")
            if etcd.txn(
                when=[Key("promotions").value == count],
                then=[put("primary", me), put("promotions", str(int(count) + 1))],
            ):
                return
