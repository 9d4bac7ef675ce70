"""Save the prices under a v2 lock, polling instead of watching.

This is simpler, but slower. After a lost response, it waits for its own lock to expire, whereas the
first solution finds its name in the key and continues at once.
"""

from learnetcd_lessons.checks.clients import Client, NoAnswer, Refused


def update_prices(client: Client, me: str) -> None:
    """Retry once a second until the lock is acquired."""
    token = 0
    while not token:
        try:
            token = client.put("lock", me, prev_exist=False, ttl=10).modified_index
        except Refused, NoAnswer:
            client.sleep(1)
    try:
        client.save(me, token)
        client.delete("lock", prev_index=token)
    except Refused, NoAnswer:
        pass
