# gets: Compare both accounts with the reads
def transfer(etcd, me):
    while True:
        ann, ben = etcd.get("ann"), etcd.get("ben")
        if int(ann) < 7:
            return False
        if etcd.txn(
            when=[Key("ann").value == ann],
            then=[put("ann", str(int(ann) - 7)), put("ben", str(int(ben) + 7))],
        ):
            return True
