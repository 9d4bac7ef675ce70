# gets: but watched from the older
def load(etcd):
    while True:
        with suppress(OutcomeUnknownError):
            pairs = etcd.txn(then=[get("web/", prefix=True)]).results[0]
            return {pair.key: pair.value for pair in pairs}, max(
                pair.mod_revision for pair in pairs
            )
