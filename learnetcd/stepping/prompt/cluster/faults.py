"""The plain fault commands, and how the prompt tells other scene commands from etcdctl's.

    crash S1    restart S1    pause S1    resume S1    time out S1
    partition 1|23    cut 1>3    heal    start S1 empty    backend commit S1

The prompt never suggests any other scene command, but it accepts them on a line of their own.
"""

import re
from collections.abc import Sequence

from learnetcd.errors import UserError
from learnetcd.stepping.prompt.shell.context import Context
from learnetcd.stepping.prompt.shell.scheduler import Steps, Wait
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.decisions import Cut
from learnetcd.stepping.simulator.language import scene_commands
from learnetcd.stepping.simulator.language.corrections import find_correction
from learnetcd.stepping.simulator.language.time_commands import settle_remark
from learnetcd.stepping.simulator.world import World
from learnetcd.util.shell.syntax import ShellError

MEMBER_VERBS = ("crash", "restart", "pause", "resume")
VERBS = (*MEMBER_VERBS, "partition", "heal")
FAULT = re.compile(rf"(?:{'|'.join(VERBS)}|time out|backend commit|cut [0-9Ss]\S*)(?: .*)?")
EXAMPLES = "`crash S1`, `restart S1`, `pause S1`, `resume S1`, `partition 1|23` or `heal`"
SHARED_VERBS = {
    "put",
    "get",
    "watch",
    "elect",
    "snapshot",
    "defrag",
    "kubectl",
    "time",
    "cut",
    "start",
    *VERBS,
}
"""The words with which both a scene command and a command of the shell can begin."""
SCENE_ONLY_VERBS = {form.example.split()[0] for form in scene_commands.FORMS} - SHARED_VERBS


def is_fault(words: Sequence[str]) -> bool:
    """Whether a command is a fault command, or a mistake in one."""
    return FAULT.fullmatch(" ".join(words)) is not None


def suggest_command(words: Sequence[str]) -> str:
    """Suggest the scene command that a line about a member misspells, as `timeout S1` does."""
    line = " ".join(words)
    if not re.search(r"\b[Ss]\d", line):
        return ""
    corrected = find_correction(line, scene_commands.GRAMMAR)
    return f"Did you mean {corrected!r}?" if corrected else ""


def run(context: Context, words: Sequence[str]) -> Steps[int]:
    """Cause a fault as one command of a line, as in `crash S1; sleep 3`."""
    line = " ".join(words)
    if not _is_valid(line) and not scene_commands.IMPOSSIBLE_MEMBER.search(line):
        raise ShellError(f"expected a fault such as {EXAMPLES}, found `{line}`")
    try:
        decisions = scene_commands.parse(line).plan(context.scheduler.world)
    except UserError as error:
        context.stderr.write(f"{words[0]}: {error}\n")
        return 1
    context.hint(note_on(line, context.scheduler.world))
    for decision in decisions:
        yield Wait(decision=decision)
    return 0


def starts_empty(world: World, member: int) -> bool:
    """Whether `start S4` sets up a new machine without needing etcd's flags, as in a scene."""
    return member not in world.member_ids and not world.setup.is_strict


def needs_shell(line: str, world: World) -> bool:
    """Whether a scene command means more at the prompt, as `restart S1` does while S1 runs."""
    if re.fullmatch(r"\s*start +S[1-7] +empty\s*", line):
        return True  # so that an incident's debrief reviews it
    found = re.fullmatch(r"\s*(?P<verb>restart|start) +S(?P<member>[1-7])\s*", line)
    if found is None:
        return False
    member = int(found["member"])
    if found["verb"] == "restart":
        return world.setup.is_strict or world.alive(member)
    return not starts_empty(world, member)


def is_scene_command(line: str) -> bool:
    """Whether a line is a scene command, or a mistake in one that cannot be anything else."""
    words = line.split()
    command = " ".join(words)
    if re.search(r";|&&|\|\|", line):
        return False  # only the shell has lists of commands
    if re.fullmatch(r"put S\d [^ =]+", command):
        return False  # without `=`, this is etcdctl's `put KEY VALUE`
    if re.fullmatch(r"kubectl S\d (get|delete) [^:#]*", command):
        return False  # the shell's kubectl does the same, and prints the result
    if re.match(r"(\$ )?snapshot save( |$)", command):
        return False
    if _is_valid(line):
        return True
    names_member = re.search(r"\bS\d", line) is not None
    return names_member and words[0] in SCENE_ONLY_VERBS


def note_on(line: str, world: World) -> str:
    """What may surprise an operator in a scene command that is about to run."""
    return (
        _ambiguity_note(line)
        or _timeout_note(line, world)
        or _replacement_note(line, world)
        or settle_remark(line, world)
    )


def _ambiguity_note(line: str) -> str:
    """How a scene command was read, if an operator may have meant something else."""
    found = re.match(r"\s*(put|get|watch) +(S\d) ", line)
    if found is None:
        return ""
    verb, member = found.groups()
    return f"Sent to member {member}. If {member} is a key, type `etcdctl {verb} {member} ...`."


def _timeout_note(line: str, world: World) -> str:
    """Say so if `time out` is aimed at a leader."""
    found = re.fullmatch(r"time out S(\d)", line)
    if found is None or int(found[1]) not in world.alive_ids:
        return ""
    if world_queries.role_name(world, int(found[1])) != "leader":
        return ""
    return f"S{found[1]} is a leader, and has no election timer, so this did nothing."


def _replacement_note(line: str, world: World) -> str:
    """Say so if a `cut` or `partition` is about to heal links that an earlier one has cut."""
    verb, *_ = line.split() or [""]
    if verb not in ("cut", "partition") or not world.cuts:
        return ""
    decisions = scene_commands.parse(line).plan(world)
    kept = {link for cut in decisions if isinstance(cut, Cut) for link in cut.links}
    healed = " ".join(f"{sender}>{receiver}" for sender, receiver in sorted(world.cuts - kept))
    if not healed:
        return ""
    return f"This replaces the earlier cuts, so it heals {healed}. One `cut` can list several."


def _is_valid(line: str) -> bool:
    try:
        return scene_commands.try_parse(line) is not None
    except UserError:
        return False
