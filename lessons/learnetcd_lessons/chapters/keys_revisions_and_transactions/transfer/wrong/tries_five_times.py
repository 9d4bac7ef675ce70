# gets: Ben receives many payments: Ann has 10, but
def transfer(etcd, me):
    for _ in range(5):
        ann, ben = etcd.get("ann"), etcd.get("ben")
        if int(ann) < 7:
            return False
        if etcd.txn(
            when=[Key("ann").value == ann, Key("ben").value == ben],
            then=[put("ann", str(int(ann) - 7)), put("ben", str(int(ben) + 7))],
        ):
            return True
    return False
