# gets: That breaks G6
from learnetcd.student_code import AppendAnswer


def append_entries(follower, request):
    log, commit_index, start = follower.log, follower.commit_index, request.previous_index
    previous_term = log[start - 1].term if 0 < start <= len(log) else 0
    if request.term < follower.current_term or previous_term != request.previous_term:
        return AppendAnswer(False, log, commit_index)
    log += tuple(entry for entry in request.entries if entry.index > len(log))
    end = start + len(request.entries)
    return AppendAnswer(True, log, max(commit_index, min(request.commit_index, end)), end)
