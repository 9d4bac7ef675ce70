"""Read both accounts as of one revision, and require that neither is newer than that."""

from learnetcd.client.v3 import Key, get, put


def transfer(etcd, me):
    moved = False
    while not moved:
        snapshot = etcd.txn(then=[get("ann")])
        funds = int(snapshot.results[0].pair.value)
        if funds - 7 < 0:
            break
        savings = int(etcd.get("ben", revision=snapshot.revision))
        moved = etcd.txn(
            when=[Key(name).mod_revision < snapshot.revision + 1 for name in ("ann", "ben")],
            then=[put("ben", str(savings + 7)), put("ann", str(funds - 7))],
        ).succeeded
    return moved
