# gets: part of another name: the final list is media, in which me is missing.
from learnetcd_lessons.checks.clients import NoAnswer, Refused


def add_server(client, me):
    while True:
        try:
            found = client.get("web")
            if found is None:
                client.put("web", me, prev_exist=False)
            elif me not in found.value:
                client.put("web", f"{found.value},{me}", prev_index=found.modified_index)
            return
        except NoAnswer, Refused:
            pass
