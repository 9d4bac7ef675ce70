"""A client that reads again only after a failure."""

from learnetcd_lessons.checks.clients import Client, NoAnswer, Refused


def add_server(client: Client, me: str) -> None:
    """Go on until the list is read and written without a failure."""
    done = False
    while not done:
        done = try_it(client, me)


def try_it(client: Client, me: str) -> bool:
    """Say whether the name is in the list."""
    try:
        found = client.get("web")
        names = found.value.split(",") if found else []
        if me in names:
            return True
        index = {"prev_index": found.modified_index} if found else {"prev_exist": False}
        client.put("web", ",".join([*names, me]), **index)
        return True
    except NoAnswer, Refused:
        return False
