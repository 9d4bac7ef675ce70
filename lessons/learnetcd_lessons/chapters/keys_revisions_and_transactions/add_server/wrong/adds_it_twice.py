# gets: the final list is a,me,me, in which me appears more than once.
from learnetcd_lessons.checks.clients import NoAnswer, Refused


def add_server(client, me):
    while True:
        try:
            found = client.get("web")
            if found is None:
                client.put("web", me, prev_exist=False)
            else:
                client.put("web", f"{found.value},{me}", prev_index=found.modified_index)
            return
        except NoAnswer, Refused:
            pass
