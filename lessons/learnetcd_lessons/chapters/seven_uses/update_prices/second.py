"""A program that saves the prices under a lock, without a watch.

It asks again every second, which is simpler, and takes a little longer. After a lost answer it
waits until its own lock has ended. The first way finds its name in the key, and goes on at once.
"""

from learnetcd_lessons.checks.clients import Client, NoAnswer, Refused


def update_prices(client: Client, me: str) -> None:
    """Try each step until it is over."""
    number = 0
    while not number:
        try:
            number = client.put("lock", me, prev_exist=False, ttl=10).modified_index
        except (Refused, NoAnswer):
            client.sleep(1)
    try:
        client.save(me, number)
        client.delete("lock", prev_index=number)
    except (Refused, NoAnswer):
        pass
