# gets: your program finished cook, mow, wash, but returned ['cook', 'wash'].
from learnetcd_lessons.checks.clients import NoAnswer, Refused


def note(client, job, me):
    try:
        client.put(job.key, f"done:{me}", prev_index=job.modified_index)
    except Refused, NoAnswer:
        return False
    return True
