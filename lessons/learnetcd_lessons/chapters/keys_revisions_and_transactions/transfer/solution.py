"""An atomic transfer between two accounts."""

from learnetcd.client.v3 import Key, get, put
from learnetcd_lessons.checks.etcd_client import Etcd


def transfer(etcd: Etcd, me: str) -> bool:
    """Write both balances only if neither has changed since it was read."""
    while True:
        ann, ben = (result.pair for result in etcd.txn(then=[get("ann"), get("ben")]).results)
        if ann is None or ben is None or int(ann.value) < 7:
            return False
        if etcd.txn(
            when=[
                Key("ann").mod_revision == ann.mod_revision,
                Key("ben").mod_revision == ben.mod_revision,
            ],
            then=[put("ann", str(int(ann.value) - 7)), put("ben", str(int(ben.value) + 7))],
        ):
            return True
