"""Ann and Bob elect a leader, which sends one invoice a day.

It has a bug, which `learnetcd check client examples/cron.py` finds.
"""

import trio

from learnetcd.client.v3 import Client
from learnetcd.recipes.election import leading


class Mailer:
    """The outside world, which remembers what the programs have done to it."""

    def __init__(self) -> None:
        self.sent: list[int] = []

    async def send(self, day: int) -> None:
        """Send a day's invoice."""
        self.sent.append(day)


async def cron(etcd: Client, mailer: Mailer, name: str) -> None:
    """As the leader, send the invoices of three days."""
    async with leading(etcd, "cron", name, ttl_s=2) as leader:
        while leader.is_valid:
            day = int((await etcd.get("done")).value or 0) + 1
            if day > 3:
                return
            await mailer.send(day)
            await etcd.put("done", str(day))
            await trio.sleep(1)


PROGRAMS = {"Ann": cron, "Bob": cron}
OUTSIDE = Mailer


def guarantee(mailer: Mailer) -> None:
    """No invoice is sent twice."""
    assert len(set(mailer.sent)) == len(mailer.sent), f"Sent: {mailer.sent}"
