# gets: that never comes
from learnetcd_lessons.checks.clients import NoAnswer, Refused


def lock(client, me):
    while True:
        try:
            return client.put("lock", me, prev_exist=False, ttl=10).modified_index
        except Refused, NoAnswer:
            client.watch("lock")
