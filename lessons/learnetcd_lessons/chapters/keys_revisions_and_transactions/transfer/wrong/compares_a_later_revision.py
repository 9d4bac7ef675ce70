# gets: Compare both accounts with the reads
def transfer(etcd, me):
    while True:
        ann, ben = etcd.get("ann"), etcd.get("ben")
        if int(ann) < 7:
            return False
        after = etcd.txn(then=[get("ann")]).revision + 1
        if etcd.txn(
            when=[Key("ann").mod_revision < after, Key("ben").mod_revision < after],
            then=[put("ann", str(int(ann) - 7)), put("ben", str(int(ben) + 7))],
        ):
            return True
