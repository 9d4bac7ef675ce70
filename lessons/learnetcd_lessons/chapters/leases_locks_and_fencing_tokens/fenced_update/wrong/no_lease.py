# gets: your lock has no lease
def acquire(etcd, me):
    return 1, etcd.txn(when=[Key("lock").version == 0], then=[put("lock", me)]).revision
