# gets: your program overdrew Ann's account, which went from 5 to -2.
def transfer(etcd, me):
    if int(etcd.get("ann")) < 7:
        return False
    while True:
        ann, ben = etcd.get("ann"), etcd.get("ben")
        if etcd.txn(
            when=[Key("ann").value == ann, Key("ben").value == ben],
            then=[put("ann", str(int(ann) - 7)), put("ben", str(int(ben) + 7))],
        ):
            return True
