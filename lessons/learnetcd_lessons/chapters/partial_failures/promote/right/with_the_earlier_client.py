"""A solution for the client of learnetcd 0.5.0."""

from learnetcd_lessons.checks.clients import Client, NoAnswer


def promote(client: Client, me: str) -> None:
    """Require the receipt's absence in the transaction, so that at most one attempt succeeds."""
    while True:
        try:
            promotions = client.v3_get("promotions")
            if promotions is None or client.v3_get("order/7") is not None:
                return
            client.v3_txn(
                f"version(order/7)=0 and mod(promotions)={promotions.mod_revision}",
                f"put primary={me}, put promotions={int(promotions.value) + 1}, put order/7=done",
            )
        except NoAnswer:
            pass  # the receipt will show whether it committed
