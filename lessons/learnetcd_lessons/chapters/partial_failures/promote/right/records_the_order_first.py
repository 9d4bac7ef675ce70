"""Record the order as pending, and let the promotion itself change it to done."""

from contextlib import suppress

from learnetcd import OutcomeUnknownError
from learnetcd.client.v3 import Key, put


def promote(etcd, me):
    while True:
        with suppress(OutcomeUnknownError):
            etcd.compare_and_swap("order7", None, "pending")
            if etcd.get("order7") == "done":
                return
            count = etcd.get("promotions")
            etcd.txn(
                when=[Key("order7").value == "pending", Key("promotions").value == count],
                then=[
                    put("order7", "done"),
                    put("promotions", str(int(count) + 1)),
                    put("primary", me),
                ],
            )
