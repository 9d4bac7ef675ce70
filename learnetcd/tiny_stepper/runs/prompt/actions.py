"""The commands of a run that carry out a line."""

import re
from collections.abc import Collection, Iterator
from dataclasses import replace

from learnetcd.errors import UserError
from learnetcd.tiny_stepper.drawing.frames.v3_labels import lease_name
from learnetcd.tiny_stepper.narration.beats.moment import Command, Moment, restoring
from learnetcd.tiny_stepper.simulator.backups import find_backup
from learnetcd.tiny_stepper.simulator.etcdctl.invocation import RESTORE_VERBS, parse_line
from learnetcd.tiny_stepper.simulator.jobs import CommandLine

LEASE_IN_TXN = re.compile(r'(--lease[= ]|^lease\(.*\) *\S+ *")([0-9a-f]{1,4})\b', re.MULTILINE)


def is_restore(line: CommandLine) -> bool:
    """Whether a line restores a backup, and so asks no member."""
    return parse_line(line).verb.name in RESTORE_VERBS


def commands_for(line: CommandLine, name: str, client: str, moment: Moment) -> Iterator[Command]:
    """Yield the command that starts etcdctl at a member, or else those of a restore."""
    invocation = parse_line(line)
    if is_restore(line):
        yield from restoring(find_backup(invocation.backup_name, moment.requests), moment)
        return
    if not moment.states[name].is_up:
        raise UserError(f"{name} is down. Restart it, or select another member.")
    if invocation.verb.name == "snapshot status":
        find_backup(invocation.backup_name, moment.requests)  # a mistake should take no step
    stores = [state.keyspace for state in moment.states.values() if state.keyspace]
    line = with_whole_ids(line, {lease for store in stores for lease in store.leases})
    yield Command("etcdctl", name, line=line, client=client)


def with_whole_ids(line: CommandLine, leases: Collection[int]) -> CommandLine:
    """The picture shows only the start of a lease's ID."""
    invocation = parse_line(line)
    id_arguments = invocation.arguments if invocation.verb.arguments == "<leaseID>" else []

    def whole(start: str) -> str:
        found = [lease for lease in leases if lease_name(lease) == f"lease {start:0>4}"]
        return f"{found[0]:x}" if len(found) == 1 else start

    words = []
    for previous, word in zip(("", *line.words), line.words, strict=False):
        if previous == "--lease" or word in id_arguments:
            words.append(whole(word))
        elif word.startswith("--lease="):
            words.append(f"--lease={whole(word.removeprefix('--lease='))}")
        else:
            words.append(word)
    stdin = LEASE_IN_TXN.sub(lambda match: match[1] + whole(match[2]), line.stdin)
    return replace(line, words=tuple(words), stdin=stdin)
