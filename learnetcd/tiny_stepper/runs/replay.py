"""Repeating a user's actions on code that has changed.

An edit can add or remove steps: restoring an fsync doubles those of a write. Pressing Next as often
as before would then crash the members before the client has its response. So each action waits
for the step that preceded it, such as "S1 responds", wherever that now comes.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Literal, NamedTuple

from learnetcd.errors import UserError
from learnetcd.tiny_stepper.narration.beats.moment import Command, Moment
from learnetcd.tiny_stepper.runs.obstacles import check_possible
from learnetcd.tiny_stepper.runs.run import TinyRun
from learnetcd.view_model import model

MOVES = ("next", "step")
STRETCH = 3
SPARE_STEPS = 30
"""The search for a step ends after `STRETCH` times as many steps as it took before, plus these."""


class Part(NamedTuple):
    """Something in which two moments can differ."""

    kind: Literal["timer", "store", "disk", "state", "sent", "safety"]
    name: str = ""
    """The member that it belongs to."""

    def __str__(self) -> str:
        """`S1's disk`."""
        if self.kind == "safety":
            return "the safety check"
        return f"what {self.name} sends" if self.kind == "sent" else f"{self.name}'s {self.kind}"


class Replay:
    """Plays the moments of an earlier run on a run that has just started."""

    def __init__(self, script: Sequence[Moment], run: TinyRun) -> None:
        self.run = run
        self.skipped: list[str] = []
        """A sentence for each action that no longer applies."""
        self._script = script

    def play(self) -> Iterator[int]:
        """Yield after each step, with the number of the script's moments that are done."""
        script = self._script
        start = 1
        for number in range(1, len(script) + 1):
            action = script[number].command if number < len(script) else None
            if action and action.verb in MOVES:
                continue
            for steps in self._move(script[start:number], action):
                yield min(start + steps, number)
            if action:
                self._act(action, script[number - 1])
                yield number
            start = number + 1
        self.run.forget_future()

    def _move(self, moves: Sequence[Moment], action: Command | None) -> Iterator[int]:
        """Go as far as these moves went."""
        if not moves:
            return
        run = self.run
        start = run.number
        played = [run.moment]
        for count in range(STRETCH * len(moves) + SPARE_STEPS):
            for _ in run.perform_in_parts(moves[min(count, len(moves) - 1)].command):
                yield count
            played.append(run.moment)
            yield count
            if _find_last_move(moves, played) and _is_ready(run.moment, moves[-1], action):
                return
            if _is_search_over(moves, played):
                break
        run.seek(start + _nearest_position(moves, played, action))

    def _act(self, action: Command, before: Moment) -> None:
        run = self.run
        if obstacle := find_obstacle(action, before, run.moment):
            verb = action.verb.replace("_", " ")
            self.skipped.append(
                f"Your {verb} after step {run.number} no longer applies: {obstacle}."
            )
        else:
            run.perform(replace(action, message=same_message(action, before, run.moment)))


def first_difference(old: Sequence[Moment], new: Sequence[Moment]) -> int | None:
    """The number of the first step that looks different in the new run."""
    for number, (before, after) in enumerate(zip(old, new, strict=False)):
        if not _says_the_same(before, after) or changed_part(before, after):
            return number
    return None if len(old) == len(new) else min(len(old), len(new) - 1)


def _says_the_same(old: Moment, new: Moment) -> bool:
    """Only the captions of unedited code go on to say which requests are lost."""
    shorter, longer = sorted([old.beat.caption, new.beat.caption], key=len)
    return longer == shorter or longer.startswith(f"{shorter} ")


def changed_part(old: Moment, new: Moment) -> Part | None:
    """The first thing other than the caption that differs."""
    before, after = _parts(old), _parts(new)
    return next((part for part in before if before[part] != after.get(part)), None)


def _parts(moment: Moment) -> dict[Part, object]:
    frame = moment.beat.after
    parts: dict[Part, object] = {}
    for member in frame.members:
        state = moment.states[member.name]
        parts[Part("timer", member.name)] = state.timer
        parts[Part("store", member.name)] = state.store, state.keyspace, state.watchers
        parts[Part("disk", member.name)] = moment.details[member.name]["disk"]
        # The picture has no mark for an index beyond the end of the log.
        card = replace(member, heartbeat_ms=None)  # only unedited code shows that
        parts[Part("state", member.name)] = card, state.commit_index, state.applied_index
        parts[Part("sent", member.name)] = [
            (message.receiver, message.detail)
            for message in frame.messages
            if message.sender == member.id
        ]
    return parts | {Part("safety"): frame.violation}


def _is_search_over(moves: Sequence[Moment], played: Sequence[Moment]) -> bool:
    """Whether the new run has come to rest, and has waited for longer than the user did."""
    now = played[-1]
    if now.beat.kind != "idle":
        return False
    is_settled = bool(now.lasting_leader) and not _waiting_clients(now)
    return len(played) > len(moves) or (is_settled and _waits(played[1:]) > _waits(moves))


def _waits(moments: Sequence[Moment]) -> int:
    return sum(moment.beat.kind == "idle" for moment in moments)


def _find_last_move(moves: Sequence[Moment], played: Sequence[Moment]) -> int:
    """The position in `played` at which the last of the moves has happened again, or 0."""
    landmark = moves[-1].landmarks[0]
    count = sum(landmark in move.landmarks for move in moves)
    positions = [at for at, moment in enumerate(played) if at and landmark in moment.landmarks]
    return positions[count - 1] if len(positions) >= count else 0


def _nearest_position(
    moves: Sequence[Moment], played: Sequence[Moment], action: Command | None
) -> int:
    """Where to stop if the last move has no counterpart: at the latest one that has."""
    found = (_find_last_move(moves[:end], played) for end in range(len(moves), 0, -1))
    anchor = next(filter(None, found), 0)
    for position in (*range(anchor, len(played)), *reversed(range(anchor))):
        if _is_ready(played[position], moves[-1], action):
            # A member that has stopped instead is what the user needs to see.
            stops = (at for at in range(position, len(played)) if played[at].beat.kind == "stop")
            return position if action else next(stops, position)
    return max(anchor, min(len(moves), len(played) - 1))


def _is_ready(now: Moment, before: Moment, action: Command | None) -> bool:
    """Whether the user would have stopped waiting: for a leader, a response or a message."""
    if (before.leader and not now.leader) or _waiting_clients(now) > _waiting_clients(before):
        return False
    can_wait = action is not None and (action.message or action.verb in ("time_out", "snapshot"))
    return not (action and can_wait and find_obstacle(action, before, now))


def _waiting_clients(moment: Moment) -> int:
    return sum(response.state == "waiting" for response in moment.responses)


def find_obstacle(action: Command, before: Moment, now: Moment) -> str:
    """Why an action is impossible now, or ""."""
    name = action.name
    if name and name not in now.states:
        return f"{name} has not been added"
    match action.verb:
        case "restore" if any(state.is_up for state in now.states.values()):
            return "a member is running"
        case "restore" if len(action.groups) != 1 or not {*action.groups[0]} <= {*now.states}:
            return "it is for other members"
        case "restart" if now.states[name].has_left:
            return f"{name} has been removed"
        case "cancel" if action.job and not _is_still_running(action.job, before, now):
            return "that command is not running"
        case "cancel" if not (action.job or _is_still_open(action.request, before, now)):
            return "that request is not open"
        case _ if action.message and not same_message(action, before, now):
            return "that message is not sent"
        case "restart" if now.states[name].is_up:
            return f"{name} is running"
        case "crash" | "etcdctl" | "put" | "get" | "delete" | "watch" | "time_out" if (
            not now.states[name].is_up
        ):
            return f"{name} is down"
        case "time_out" if now.states[name].role == "leader":
            return f"{name} is the leader"
        case "time_out" if name in now.busy:
            return f"{name} is busy"
        case "snapshot" if not now.can_take_snapshot(name):
            return f"{name} is busy, or has nothing to compact"
    try:
        check_possible(replace(action, message=same_message(action, before, now)), now)
    except UserError as error:
        obstacle, _, _ = str(error).partition(". ")
        return obstacle.removesuffix(".")
    return ""


def _is_still_running(number: int, before: Moment, now: Moment) -> bool:
    """If a replay has skipped a command, another one may have this number."""
    titles = [job.title for job in before.jobs if job.number == number]
    return any(job.number == number and job.title in titles and job.is_running for job in now.jobs)


def _is_still_open(request_id: int, before: Moment, now: Moment) -> bool:
    """If a replay has skipped a request, another one may have this ID."""
    labels = [one.label for one in before.requests if one.id == request_id]
    waiting = (one for one in now.requests if one.response.state == "waiting")
    return any(one.id == request_id and one.label in labels for one in waiting)


def same_message(action: Command, before: Moment, now: Moment) -> str:
    """The ID of the message that has the kind and the place on its link of an action's, or ""."""
    for message in before.beat.after.messages:
        if message.id == action.message and (candidates := _alike(message, now)):
            position = _alike(message, before).index(message.id)
            return candidates[min(position, len(candidates) - 1)]
    return ""


def _alike(message: model.Message, moment: Moment) -> list[str]:
    wanted = (message.sender, message.receiver, message.kind)
    messages = moment.beat.after.messages
    return [other.id for other in messages if (other.sender, other.receiver, other.kind) == wanted]
