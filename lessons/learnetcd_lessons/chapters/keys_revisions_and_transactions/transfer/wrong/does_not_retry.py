# gets: Ann has 110, but your program did not make the transfer.
def transfer(etcd, me):
    ann, ben = etcd.get("ann"), etcd.get("ben")
    return int(ann) >= 7 and etcd.txn(
        when=[Key("ann").value == ann, Key("ben").value == ben],
        then=[put("ann", str(int(ann) - 7)), put("ben", str(int(ben) + 7))],
    )
