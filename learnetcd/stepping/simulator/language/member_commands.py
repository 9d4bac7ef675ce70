"""Commands for one member and its disk: `crash S2`, `time out S3`, `sync S1`."""

import re
from collections.abc import Callable

from learnetcd.errors import unknown_name_error
from learnetcd.etcd.raft.broken_rules import BROKEN_RULES
from learnetcd.etcd.raft.config import PROFILES
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.decisions import (
    ApplyCommitted,
    Campaign,
    Crash,
    Decision,
    FailDisk,
    FireTimer,
    ForgetLeader,
    KeepSnapshot,
    LoseData,
    Pause,
    Report,
    Restart,
    Resume,
    SaveBackup,
    SetProfile,
    SetRule,
    SetTimer,
    Skew,
    StartMember,
    Sync,
    TellUnreachable,
    Transfer,
)
from learnetcd.stepping.simulator.disks.disk_faults import DISK_FAULTS
from learnetcd.stepping.simulator.language import limits
from learnetcd.stepping.simulator.language.form import (
    ID,
    MEMBER,
    NUMBER,
    CommandForm,
    Plan,
    Reader,
    matched_member,
)
from learnetcd.stepping.simulator.world import World

PEER = rf"S(?P<peer>{ID})"
_ALL_MEMBERS = 0


def _member_form(example: str, meaning: str, make: Callable[[int], Decision]) -> CommandForm:
    """Make the form of a command that ends with a member, and has no other argument."""
    verb, _, _ = example.rpartition(" ")

    def read(match: re.Match[str]) -> Plan:
        return lambda world: [make(matched_member(match))]

    return CommandForm(example, meaning, f"{verb} {MEMBER}", read)


def _member_pair_parser(make: Callable[[int, int], Decision]) -> Reader:
    """Make the parser of a command that names a member and its peer."""
    return lambda match: lambda world: [make(matched_member(match), int(match["peer"]))]


def _member_number_parser(make: Callable[[int, int], Decision], limit: limits.Range) -> Reader:
    """Make the parser of a command that names a member and a number."""

    def read(match: re.Match[str]) -> Plan:
        member = matched_member(match)
        number = limit.parse(match["number"] or 0)
        return lambda world: [make(member, number)]

    return read


def _parse_start(match: re.Match[str]) -> Plan:
    """The prompt needs the word `empty`, because its own `start` keeps a member's data."""
    return lambda world: [StartMember(matched_member(match))]


def _parse_torn_crash(match: re.Match[str]) -> Plan:
    """Lose power in the middle of writing."""
    crash = Crash(matched_member(match), torn=limits.TEAR.parse(match["torn"]))
    return lambda world: [crash]


def _parse_disk_fault(match: re.Match[str]) -> Plan:
    """Inject a disk fault."""
    fault = FailDisk(matched_member(match), match["fault"])
    return lambda world: [fault]


def _parse_backup(match: re.Match[str]) -> Plan:
    """Back up the leader's store, or that of S1 if there is no leader."""

    def plan(world: World) -> list[Decision]:
        member = world_queries.leader_of_latest_term(world) or 1
        return [SaveBackup(member, match["path"])]

    return plan


def _parse_rule(match: re.Match[str]) -> Plan:
    if match["rule"] not in BROKEN_RULES:
        raise unknown_name_error("rule", match["rule"], BROKEN_RULES)
    member = int(match["member"] or _ALL_MEMBERS)
    return lambda world: [SetRule(match["rule"], match["on"] == "on", member)]


def _parse_profile(match: re.Match[str]) -> Plan:
    if match["profile"] not in PROFILES:
        raise unknown_name_error("profile", match["profile"], PROFILES)
    member = int(match["member"] or _ALL_MEMBERS)
    return lambda world: [SetProfile(match["profile"], member)]


FORMS: tuple[CommandForm, ...] = (
    CommandForm("crash S2", "crash a member (crash S2 keep 1: one unsynced record survives)",
         rf"crash {MEMBER}(?: keep {NUMBER})?", _member_number_parser(Crash, limits.RECORDS)),
    _member_form("restart S2", "restart a member from its disk", Restart),
    CommandForm("start S4", "start a member with an empty disk (at the prompt: start S2 empty)",
         rf"start {MEMBER}(?: empty)?", _parse_start),
    _member_form("pause S2", "freeze a member's process", Pause),
    _member_form("resume S2", "resume a paused member", Resume),
    _member_form("time out S3", "make its election timer expire now", Campaign),
    CommandForm("timer S3 12", "set its election timer to 12 ticks", rf"timer {MEMBER} {NUMBER}",
         _member_number_parser(SetTimer, limits.TICKS)),
    _member_form("fire S3", "fire its next timer: election, heartbeat or request timeout",
         FireTimer),
    CommandForm("skew S2 1500", "make its clock run 1.5 times as fast (1000 is normal speed)",
         rf"skew {MEMBER} {NUMBER}", _member_number_parser(Skew, limits.CLOCK_RATE)),
    CommandForm("transfer S1 S2", "transfer leadership from S1 to S2", rf"transfer {MEMBER} {PEER}",
         _member_pair_parser(Transfer)),
    _member_form("forget S2", "make it forget its leader, so that it may vote", ForgetLeader),
    CommandForm("unreachable S1 S2", "report to S1 that its transport cannot reach S2",
         rf"unreachable {MEMBER} {PEER}", _member_pair_parser(TellUnreachable)),
    CommandForm("rule own-term off",
         "turn a safety rule off or on (on one member: rule own-term off S2)",
         rf"rule (?P<rule>[\w-]+) (?P<on>on|off)(?: {MEMBER})?", _parse_rule),
    CommandForm("profile etcd-3.5 S2", "switch to another Raft profile at the next restart",
         rf"profile (?P<profile>[\w.-]+)(?: {MEMBER})?", _parse_profile),
)  # fmt: skip

DISK_FORMS: tuple[CommandForm, ...] = (
    CommandForm("disk S2 full", f"set the state of its disk: {', '.join(DISK_FAULTS)}",
         rf"disk {MEMBER} (?P<fault>{'|'.join(DISK_FAULTS)})", _parse_disk_fault),
    CommandForm("crash S2 torn 3",
         "crash during a write; the number selects the tear (needs disks files)",
         rf"crash {MEMBER} torn (?P<torn>\d+)", _parse_torn_crash),
    _member_form("lose disk S2", "stop it, and destroy its data directory", LoseData),
    _member_form("lose machine S2", "the same, and it can never start again",
         lambda member: LoseData(member, is_machine_lost=True)),
    CommandForm("snapshot save backup.db", "save the leader's v3 store in a file for the prompt",
         r"snapshot save (?P<path>[\w./-]+)", _parse_backup),
    _member_form("sync S1", "complete its pending fsync", Sync),
    _member_form("apply S1", "apply its committed entries", ApplyCommitted),
    _member_form("snapshot S1", "finish saving its snapshot", KeepSnapshot),
    CommandForm("report S1 S2", "report to S1 whether its snapshot reached S2",
         rf"report {MEMBER} {PEER}", _member_pair_parser(Report)),
)  # fmt: skip
