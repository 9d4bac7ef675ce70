# gets: etcd compares values as bytes
def transfer(etcd, me):
    while True:
        ann, ben = etcd.get("ann"), etcd.get("ben")
        if int(ann) < 7:
            return False
        if etcd.txn(
            when=[Key("ann").value > "6", Key("ben").value == ben],
            then=[put("ann", str(int(ann) - 7)), put("ben", str(int(ben) + 7))],
        ):
            return True
