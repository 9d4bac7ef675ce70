# gets: The key does not exist yet: your program is still running
def add_server(client, me):
    while True:
        try:
            found = client.get("web")
            if found and me in found.value.split(","):
                return
            if found:
                client.put("web", f"{found.value},{me}", prev_index=found.modified_index)
        except NoAnswer, Refused:
            pass
