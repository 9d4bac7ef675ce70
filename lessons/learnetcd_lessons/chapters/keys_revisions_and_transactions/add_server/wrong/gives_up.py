# gets: the final list is a,b, in which me is missing.
from learnetcd_lessons.checks.clients import NoAnswer, Refused


def add_server(client, me):
    try:
        found = client.get("web")
        if found is None:
            client.put("web", me, prev_exist=False)
        else:
            client.put("web", f"{found.value},{me}", prev_index=found.modified_index)
    except NoAnswer, Refused:
        pass
