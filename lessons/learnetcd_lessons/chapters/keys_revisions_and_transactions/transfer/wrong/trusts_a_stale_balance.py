# gets: S1 answered your serializable read at revision 2, although revision 3 had been committed.
def transfer(etcd, me):
    while True:
        ben = etcd.get("ben", serializable=True)
        ann = etcd.get("ann", serializable=True)
        if int(ann) < 7:
            return False
        if etcd.txn(
            when=[Key("ann").value == ann, Key("ben").value == ben],
            then=[put("ann", str(int(ann) - 7)), put("ben", str(int(ben) + 7))],
        ):
            return True
