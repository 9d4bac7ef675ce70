"""Execute order 7 exactly once, with a receipt."""

from contextlib import suppress

from learnetcd import OutcomeUnknownError
from learnetcd.client.v3 import Key, put
from learnetcd_lessons.checks.etcd_client import Etcd


def promote(etcd: Etcd, me: str) -> None:
    """Require the receipt's absence in the transaction, so that at most one attempt succeeds."""
    while True:
        with suppress(OutcomeUnknownError):  # the receipt will show whether it committed
            count = etcd.get("promotions")
            if count is None or etcd.get("order/7") is not None:
                return
            etcd.txn(
                when=[Key("order/7").version == 0, Key("promotions").value == count],
                then=[
                    put("primary", me),
                    put("promotions", str(int(count) + 1)),
                    put("order/7", "done"),
                ],
            )
