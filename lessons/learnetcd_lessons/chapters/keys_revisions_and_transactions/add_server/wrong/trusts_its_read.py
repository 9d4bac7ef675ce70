# gets: Your first request times out: your program ended with NoAnswer
def add_server(client, me):
    while not (found := client.get("web")) or me not in found.value.split(","):
        try:
            if found:
                client.put("web", f"{found.value},{me}", prev_index=found.modified_index)
            else:
                client.put("web", me, prev_exist=False)
        except NoAnswer, Refused:
            pass
