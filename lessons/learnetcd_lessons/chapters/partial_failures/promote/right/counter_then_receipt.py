"""Reading the counter before the receipt is safe: a late commit changes the counter, too."""

from learnetcd import OutcomeUnknownError
from learnetcd.client.v3 import Key, get, put


def promote(etcd, me):
    while True:
        try:
            counter = etcd.txn(then=[get("promotions")]).results[0].pair
            if etcd.get("order/7") is not None:
                return
            etcd.txn(
                when=[Key("promotions").mod_revision == counter.mod_revision],
                then=[
                    put("primary", me),
                    put("promotions", str(int(counter.value) + 1)),
                    put("order/7", "done"),
                ],
            )
        except OutcomeUnknownError:
            pass
