"""In Data, one press of Next is one request, however many of Raft's rounds it takes.

    steps    put  append  fsync  append  ...  commit  respond  commit  notify | crash | get  ...

A press also ends at a fault, at a new leader, at the end of a lease, and after a wait.
"""

from collections.abc import Sequence
from dataclasses import replace

from learnetcd.tiny_stepper.narration.beats.moment import Moment
from learnetcd.tiny_stepper.runs.rounds import MAX_STEPS, Round, is_violation, merge, round_of

ENDINGS = ("start", "stop", "crash", "restart", "partition", "heal", "action", "idle", "wait")
"""The kinds of step that end a press at once."""
NEWS = ("response", "lease", "notify", "request", "elected")
"""What a press may be about, starting with what most deserves its caption."""


def ends_request(moments: Sequence[Moment], number: int) -> bool:
    """Whether a press ends with a step. `moments` includes those that are recorded ahead."""
    moment = moments[number]
    if moment.beat.kind in ENDINGS or is_violation(moment):
        return True
    if _news(moment) == "response" and any(sent.expects_response for sent in moment.requests):
        return True  # the next response gets a press of its own
    if _news(moment) == "response" and moment.next_gate == "request":
        return True  # and so does the next request of the same command
    if moment.beat.kind == "request" and sum(sent.expects_response for sent in moment.requests) > 1:
        return True  # the start of a race
    if _is_futile_timeout(moment):
        return True  # the cluster will never be idle
    ahead = moments[number + 1 : number + 2]
    is_interrupted = any(later.command.verb not in ("next", "step") for later in ahead)
    if not (is_interrupted or _is_settled(moment)):
        return False
    for earlier in reversed(moments[max(0, number - MAX_STEPS) : number + 1]):
        if earlier is not moment and (_is_settled(earlier) or earlier.beat.kind in ENDINGS):
            break
        if _news(earlier):
            return True
    return False


def opening_step(moments: Sequence[Moment]) -> int:
    """Where Data opens: after the first election, unless the user has acted before its end."""
    for number, moment in enumerate(moments):
        if moment.command.verb not in ("start", "next", "step"):
            break
        if moment.has_caught_up:
            return number
    return 0


def request_so_far(moments: Sequence[Moment], number: int, since: int = 0) -> Round:
    """Merge the steps of the press that has led to a step, without any before `since`."""
    start = number
    while start > max(since, number - MAX_STEPS, 0) and not ends_request(moments, start - 1):
        start -= 1
    steps = moments[start : number + 1]
    last = steps[-1]
    news = sorted(filter(_news, steps), key=lambda step: NEWS.index(_news(step)))
    is_fault = last.beat.kind in ENDINGS and last.beat.kind not in ("idle", "wait")
    if is_fault or is_violation(last):
        news = [last]
    if not news:
        return round_of(steps)
    told = news[0].beat
    main = _applying_step(steps, news[0])
    beat = replace(merge(steps, main), caption=told.caption, why=told.why, citation=told.citation)
    return Round(start, main, replace(beat, kind=told.kind, topic=told.topic))


def _applying_step(steps: Sequence[Moment], told: Moment) -> Moment:
    """The store's code runs when a member applies an entry or reads, just before it responds."""
    if _news(told) != "response":
        return told
    earlier = (step for step in reversed(steps) if step.beat.last < told.beat.last)
    own = (step for step in earlier if step.beat.focus == told.beat.focus)
    return next(filter(_runs_store, own), told)


def _runs_store(moment: Moment) -> bool:
    return moment.beat.kind in ("commit", "request") or moment.beat.topic == "read-index"


def _news(moment: Moment) -> str:
    beat = moment.beat
    return next((word for word in (beat.topic, beat.kind) if word in NEWS), "")


def _is_futile_timeout(moment: Moment) -> bool:
    if moment.beat.kind != "timeout" or any(sent.expects_response for sent in moment.requests):
        return False
    return not moment.reaches_majority(list(moment.states)[moment.beat.focus[0] - 1])


def _is_settled(moment: Moment) -> bool:
    """Whether every client that can be served has been served."""
    if not moment.has_caught_up:
        return False
    side = moment.side_of(moment.leader)
    is_waiting = any(sent.expects_response and sent.name in side for sent in moment.requests)
    return not (is_waiting and moment.reaches_majority(moment.leader))
