"""Check the lock before saving, and start over if it has been lost. The token still decides."""

from learnetcd_lessons.checks.clients import NoAnswer, Refused


def update_prices(client, me):
    while True:
        try:
            holder = client.get("lock")
            if holder is None:
                client.put("lock", me, prev_exist=False, ttl=10)
            elif holder.value != me:
                client.sleep(0.5)
            else:
                client.save(me, holder.modified_index)
                client.delete("lock", prev_index=holder.modified_index)
                return
        except NoAnswer, Refused:
            continue
