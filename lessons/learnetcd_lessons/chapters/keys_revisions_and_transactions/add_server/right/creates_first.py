"""Try to create the list, and read it only if it turns out to exist."""

from learnetcd_lessons.checks.clients import NoAnswer, Refused


def add_server(client, me):
    value, condition = me, {"prev_exist": False}
    while True:
        try:
            client.put("web", value, **condition)
            return
        except NoAnswer, Refused:
            current = read(client)
        if current and me in current.value.split(","):
            return
        if current:
            value, condition = current.value + "," + me, {"prev_index": current.modified_index}


def read(client):
    try:
        return client.get("web")
    except NoAnswer:
        return read(client)
