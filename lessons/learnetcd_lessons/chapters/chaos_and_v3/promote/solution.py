"""Carry out order 7, with a receipt."""

from learnetcd_lessons.checks.clients import Client, NoAnswer


def promote(client: Client, me: str) -> None:
    """Write the order's receipt in the same transaction, so that it tells whether all was done."""
    while True:
        try:
            promotions = client.v3_get("promotions")
            if client.v3_get("order/7") is not None or promotions is None:
                return
            client.v3_txn(
                f"mod(promotions)={promotions.mod_revision}",
                f"put primary={me}, put promotions={int(promotions.value) + 1}, put order/7=done",
            )
        except NoAnswer:
            pass  # the receipt will tell
