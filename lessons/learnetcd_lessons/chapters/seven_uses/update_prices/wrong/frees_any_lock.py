# gets: its second request: elm had got the lock after you, and your program has freed it.
from learnetcd_lessons.checks.clients import Refused


def update_prices(client, me):
    number = lock(client, me)
    try:
        client.save(me, number)
    except Refused:
        return
    client.delete("lock")
