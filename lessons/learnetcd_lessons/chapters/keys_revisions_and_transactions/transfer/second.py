"""An atomic transfer that compares values.

The ABA problem is harmless here, because the new balances depend only on the old ones. If a balance
has changed and changed back, the transfer is still correct.
"""

from learnetcd.client.v3 import Key, put
from learnetcd_lessons.checks.etcd_client import Etcd


def transfer(etcd: Etcd, me: str) -> bool:
    """Retry until the balances are the ones that were read."""
    payer = etcd.get("ann")
    payee = etcd.get("ben")
    if payer is None or payee is None or int(payer) < 7:
        return False
    unchanged = [Key("ann").value == payer, Key("ben").value == payee]
    balances = [put("ann", str(int(payer) - 7)), put("ben", str(int(payee) + 7))]
    return etcd.txn(when=unchanged, then=balances).succeeded or transfer(etcd, me)
