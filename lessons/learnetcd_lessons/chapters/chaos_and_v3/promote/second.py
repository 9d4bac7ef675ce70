"""Carry out order 7, and look for the receipt in the transaction itself.

This one needs no read of the receipt: its transaction fails if the order is done. But then it can't
tell that from another client's change, and so it must look at last.
"""

from learnetcd_lessons.checks.clients import Client, NoAnswer


def promote(client: Client, me: str) -> None:
    """Try, until the receipt is there."""
    try:
        found = client.v3_get("promotions")
        assert found is not None, "the counter is always there"
        was, count = found.mod_revision, int(found.value) + 1
        done = client.v3_txn(
            f"version(order/7)=0 and mod(promotions)={was}",
            f"put order/7={me}, put primary={me}, put promotions={count}",
        )
        if done or client.v3_get("order/7") is not None:
            return
    except NoAnswer:
        pass
    promote(client, me)
