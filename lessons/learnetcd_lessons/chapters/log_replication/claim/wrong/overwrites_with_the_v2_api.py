# gets: your program overwrote or deleted `owner`
from learnetcd_lessons.checks.clients import NoAnswer


def claim(client, me):
    while True:
        try:
            if found := client.get("owner"):
                return found.value == me
            client.put("owner", me)
        except NoAnswer:
            pass
