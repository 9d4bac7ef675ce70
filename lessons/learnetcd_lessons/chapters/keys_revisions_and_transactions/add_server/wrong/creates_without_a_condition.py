# gets: creates the list after your read: the final list is me, in which b is missing.
from learnetcd_lessons.checks.clients import NoAnswer, Refused


def add_server(client, me):
    while True:
        try:
            found = client.get("web")
            if found is None:
                client.put("web", me)
                return
            if me in found.value.split(","):
                return
            client.put("web", f"{found.value},{me}", prev_index=found.modified_index)
        except NoAnswer, Refused:
            pass
