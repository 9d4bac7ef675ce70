"""The commands of a run that an earlier release has saved, for today's whole members.

A file names messages, members and leases by the IDs that they had then, and does not say what each
Next did. Where that leaves a doubt, this takes the likeliest meaning. If the run then ends
differently, `saved_run` warns.
"""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from learnetcd.tiny.process.upgrade import id_of
from learnetcd.tiny.v3 import api
from learnetcd.tiny_stepper.drawing.frames.v3_json import decode_known
from learnetcd.tiny_stepper.drawing.frames.v3_labels import skips_log
from learnetcd.tiny_stepper.narration.beats.moment import Command, Moment
from learnetcd.tiny_stepper.runs.replay import find_obstacle
from learnetcd.tiny_stepper.runs.run import TinyRun

LEASE_ID = re.compile(r'"(?:lease|id)": ([1-9]\d*)')
DEAD_FIELD = re.compile(r', "(renewals|seconds)": null')
"""What a request about a lease had up to 0.20."""
MAX_EXTRA_STEPS = 100
MAX_BASE = 10_000
"""0.20 named an added member after a log index, which no stepped run takes this far."""


def with_line(document: dict[str, Any]) -> dict[str, Any]:
    """Version 4 has the request of a typed command, or the name of an operation."""
    key, value = document.get("key", ""), document.get("value") or ""
    match document:
        case {"words": words}:
            line = {"words": words}
        case {"operation": "member add"}:
            line = {"words": ["member", "add", key, value]}
        case {"operation": "member remove"}:
            line = {"words": ["member", "remove", key], "subject": value}
        case {"operation": "backup"}:
            line = {"words": ["backup", "--backup-dir=backup"]}
        case {"operation": "member list" | "cluster-health" as operation}:
            line = {"words": operation.split()}
        case _:
            return document
    kept: dict[str, Any] = {
        name: field for name, field in document.items() if name in ("name", "client")
    }
    return {"verb": "etcdctl", "line": line, **kept}


def adapted(commands: Iterable[Command], run: TinyRun) -> Iterator[Command]:
    """Yield commands, which the caller performs one at a time. Those of today's runs are kept."""
    for command in commands:
        # A change of members now takes more steps, so its new member may not exist yet.
        for _ in range(MAX_EXTRA_STEPS):
            is_changing = any(one.operation and one.expects_response for one in run.moment.requests)
            if not (is_changing and command.name and command.name not in run.names):
                break
            yield Command("next")
        if (line := command.line) and line.words[:2] == ("member", "remove") and not line.subject:
            subject = _member_with(line.words[-1], run) or ""
            command = replace(command, line=replace(line, subject=subject))
        yield replace(command, message=_message_like(command.message, run.moment))


def _member_with(old_id: str, run: TinyRun) -> str | None:
    """The member that 0.20 would have listed under an ID, which was a checksum of its name."""
    names = {id_of(name): name for name in run.sources.names}
    if added := run.names[run.sources.size :]:
        names[id_of("added-0")] = added[0]
    if len(later := [name for name in added if name not in names.values()]) == 1:
        names |= {id_of(f"added-{base}"): later[0] for base in range(1, MAX_BASE)}
    return names.get(old_id)


def _message_like(message_id: str, moment: Moment) -> str:
    """Messages are numbered as they are sent. If none has this ID, take the first on its link."""
    in_flight = [message.id for message in moment.beat.after.messages]
    if message_id in in_flight:
        return message_id
    link = message_id.split("-")[:2]
    return next((other for other in in_flight if other.split("-")[:2] == link), message_id)


# Version 2, which 0.19 wrote. Its members put each read and renewal into the log.


def without_spare_steps(commands: Iterable[Command], run: TinyRun) -> Iterator[Command]:
    """A read is now over sooner. Its spare Nexts must not wait for a lease to end."""
    spare = 0
    for command in commands:
        if command.v3:
            request = decode_known(command.v3)
            was_logged = skips_log(request) or isinstance(request, api.TimeLeft)
            spare = 4 * run.sources.size + 1 if was_logged and not command.is_local else 0
            spare -= command.name == run.moment.leader  # it forwards nothing
        is_spare = command.verb == "next" and command.until_ms is None and spare > 0
        spare -= is_spare
        is_unsent = command.message and find_obstacle(command, run.moment, run.moment)
        if (is_spare and run.moment.is_quiet) or is_unsent:
            yield Command("next", until_ms=run.moment.beat.after.now_ms)  # it does nothing
        else:
            yield command


def with_lease_ids(commands: Sequence[Command], drawn: Mapping[int, api.Grant]) -> list[Command]:
    """Give the grants the IDs that later commands name. The file has none in a grant itself.

    `drawn` has the grants as today's members make them, by position. A lease that none of them has
    drawn must be one whose ID no command names.
    """
    first_uses: dict[int, int] = {}
    for position, command in enumerate(commands):
        for lease in LEASE_ID.findall(command.v3):
            first_uses.setdefault(int(lease), position)
    grants = dict(drawn)
    for lease, use in reversed(first_uses.items()):
        unnamed = [at for at, grant in grants.items() if at < use and grant.id not in first_uses]
        if unnamed and all(grant.id != lease for grant in grants.values()):
            grants[max(unnamed)] = replace(grants[max(unnamed)], id=lease)
    return [
        replace(command, v3=api.encode(grants[position])) if position in grants else command
        for position, command in enumerate(commands)
    ]
