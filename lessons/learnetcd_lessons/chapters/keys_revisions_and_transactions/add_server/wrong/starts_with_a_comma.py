# gets: which has an empty name
def add_server(client, me):
    while True:
        try:
            found = client.get("web")
            names = found.value if found else ""
            if me in names.split(","):
                return
            condition = {"prev_index": found.modified_index} if found else {"prev_exist": False}
            client.put("web", f"{names},{me}", **condition)
        except NoAnswer, Refused:
            pass
