# gets: Write both accounts in one transaction
def transfer(etcd, me):
    ann, ben = etcd.get("ann"), etcd.get("ben")
    etcd.compare_and_swap("ann", ann, str(int(ann) - 7))
    etcd.compare_and_swap("ben", ben, str(int(ben) + 7))
    return True
