# gets: in a separate request does not prove
def promote(etcd, me):
    while True:
        with suppress(OutcomeUnknownError):
            if not etcd.compare_and_swap("order/7", None, "done"):
                return
            while True:
                count = etcd.get("promotions")
                if etcd.txn(
                    when=[Key("promotions").value == count],
                    then=[put("primary", me), put("promotions", str(int(count) + 1))],
                ):
                    return
