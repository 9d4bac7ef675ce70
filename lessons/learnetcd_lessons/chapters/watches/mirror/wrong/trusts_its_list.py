# gets: Your first request times out: your program ended with OutcomeUnknownError
def load(etcd):
    listing = etcd.txn(then=[get("web/", prefix=True)])
    return {pair.key: pair.value for pair in listing.results[0]}, listing.revision
