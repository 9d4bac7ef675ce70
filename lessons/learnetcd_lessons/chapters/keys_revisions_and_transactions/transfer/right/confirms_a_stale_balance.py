"""Serializable reads are safe if a transaction confirms them, even when it moves nothing."""

from learnetcd.client.v3 import Key, get, put
from learnetcd_lessons.checks.etcd_client import Etcd


def transfer(etcd: Etcd, me: str) -> bool:
    """Compare both balances, whether or not Ann can afford the transfer."""
    while True:
        ann = int(etcd.get("ann", serializable=True) or 0)
        ben = int(etcd.get("ben", serializable=True) or 0)
        unchanged = [Key("ann").value == str(ann), Key("ben").value == str(ben)]
        writes = [put("ann", str(ann - 7)), put("ben", str(ben + 7))] if ann >= 7 else []
        # Without any operation, etcd would treat the transaction as serializable, too.
        if etcd.txn(when=unchanged, then=writes or [get("ann")]):
            return bool(writes)
