"""The live recorder, which records a real member's run as it happens.

    input from the driver                        line in the recording
    WallClockRead(at=0, wall_ms=...)             wall-clock S1 1784793600000
    CampaignAsked(at=0)                          campaign S1
    WalSynced(at=3, batch=2)                     until 3
                                                 sync S1 2
    ApplyDue(at=3, through=4)                    apply S1 4
    RequestSubmitted(at=812, 75..., PUT /x 1)    until 812
                                                 put S1 c7587... /x 1

A member is a deterministic function of its inputs, so its initial state and its timestamped inputs
define the whole run. Each input corresponds to a simulator decision, which makes the result an
ordinary recording: replaying it produces the same log and store. Users can step backward through
it, ask why something happened, and try a different continuation.

A check line is written every 250 decisions, at a cost that does not grow with the run. A server
that is killed omits the final one, but its recording can still be replayed up to that point.

**In a multi-member cluster**, each member records its own part:
    MessageReceived(at=905, AppendEntries ...)   receive S1027... 0803108da4...   in etcd's bytes
    SnapshotReported(at=990, peer, True)         delivered S1027... S3338... on
The recording thus contains everything this member received, and a replay reproduces its log, commit
index and store. Messages that it sends are discarded in a replay, and the cluster invariants are
not checked, because that would require all members.
"""

from collections.abc import Callable
from dataclasses import fields
from typing import assert_never

from learnetcd.errors import UserError
from learnetcd.etcd.member import inputs
from learnetcd.etcd.member.inputs import Input
from learnetcd.etcd.member.member import Member
from learnetcd.etcd.peer import messages
from learnetcd.etcd.raft.config import PROFILES, UNLIMITED, Config, ReadOption
from learnetcd.etcd.raft.entry import StoredState
from learnetcd.etcd.raft.messages import InstallSnapshot, Message
from learnetcd.etcd.storage import backend
from learnetcd.etcd.store_v3.mvcc import Mvcc
from learnetcd.stepping.simulator import decisions
from learnetcd.stepping.simulator.decisions import Decision
from learnetcd.stepping.simulator.digest import RECENT_ENTRIES, members_digest
from learnetcd.stepping.simulator.disks.initial_disk import InitialDisk
from learnetcd.stepping.simulator.plaintext_secrets import decision_has_secret, run_has_secrets
from learnetcd.stepping.simulator.recording import RecordingWriter, RunCheckpoint
from learnetcd.stepping.simulator.setup import SettingValue, Setup
from learnetcd.stepping.simulator.timeline import FRAME_INTERVAL


class LiveRecorder:
    """Records the inputs of one member."""

    def __init__(
        self,
        member: Member,
        stored: StoredState,
        *,
        seed: int,
        wall_ms: int,
        profile: str,
        write: Callable[[str], object],
        title: str = "",
        others_outside: bool = False,
        on_secret: Callable[[], object] | None = None,
    ) -> None:
        """Start recording a member just created from `stored`. `write` is called once per line.

        `others_outside` indicates that the cluster has other members. `on_secret` is called once,
        as soon as the recording contains a password or a token.
        """
        assert member.started_at == 0, "a recording begins when the member's clock does"
        self._member = member
        self._decision_of = decision_with_external_peers if others_outside else input_to_decision
        self._now = 0
        self._on_secret = on_secret
        setup = Setup(
            members=(member.id,),
            seed=seed,
            profile=profile,
            knobs=changed_settings(member.config, profile),
            # The recording has the real times, so no delays are simulated.
            network_ms=(0, 0),
            disk_ms=(0, 0),
            apply_ms=(0, 0),
            wall_ms=wall_ms,
            beginnings=(InitialDisk.from_stored(member.id, stored),),
            others_outside=others_outside,
        )
        self._writer = RecordingWriter(setup, title, write)
        self._next_check = FRAME_INTERVAL
        if run_has_secrets(setup, ()):
            self._report_secret()

    def record(self, input: Input) -> None:
        """Record the member's next input."""
        if self._writer.steps >= self._next_check:
            self._write_checkpoint(last=False)
            self._next_check = self._writer.steps + FRAME_INTERVAL
        if input.at > self._now:
            self._now = input.at
            self._writer.write(decisions.PassTime(input.at))
        decision = self._decision_of(self._member.id, input)
        self._writer.write(decision)
        if self._on_secret is not None and decision_has_secret(decision):
            self._report_secret()

    def end(self) -> None:
        """Write the last check line."""
        self._write_checkpoint(last=True)

    def _report_secret(self) -> None:
        """Call `on_secret`, unless it has been called before."""
        on_secret = self._on_secret
        self._on_secret = None
        if on_secret is not None:
            on_secret()

    def _write_checkpoint(self, *, last: bool) -> None:
        recent = None if last else RECENT_ENTRIES
        digest = members_digest([self._member], recent)
        self._writer.write_checkpoint(
            RunCheckpoint(self._writer.steps, self._now, digest, is_last=last)
        )


def changed_settings(config: Config, profile: str) -> tuple[tuple[str, SettingValue], ...]:
    """The settings in which a member differs from its profile."""
    defaults = PROFILES[profile]
    changed: list[tuple[str, SettingValue]] = []
    for field in fields(Config):
        value = getattr(config, field.name)
        if field.name != "rules" and value != getattr(defaults, field.name):
            changed.append((field.name, _setting_value(value)))
    return tuple(changed)


def _setting_value(value: SettingValue | ReadOption) -> SettingValue:
    if isinstance(value, ReadOption):
        return value.value
    return "unlimited" if value == UNLIMITED else value


def decision_with_external_peers(member: int, input: Input) -> Decision:
    """Like `input_to_decision`, for a member whose peers are not in the recording."""
    match input:
        case inputs.MessageReceived(_, message):
            return decisions.Receive(member, encode_message(message))
        case inputs.SnapshotReported(_, peer, delivered):
            return decisions.TellDelivered(member, peer, delivered)
        case _:
            return input_to_decision(member, input)


def encode_message(message: Message) -> str:
    """Hex-encode a message. A snapshot is followed by `+` and the v3 database."""
    data = messages.encode(message).hex()
    if isinstance(message, InstallSnapshot) and isinstance(message.snapshot.v3, Mvcc):
        return f"{data}+{backend.serialize_store(message.snapshot.v3).hex()}"
    return data


def input_to_decision(member: int, input: Input) -> Decision:
    """The decision that gives a simulated member the same input."""
    match input:
        case inputs.RequestSubmitted(_, request_id, request):
            return decisions.Submit(member, request_id, request)
        case inputs.RequestCancelled(_, request_id):
            return decisions.Cancel(member, request_id)
        case inputs.WalSynced(_, batch):
            return decisions.Sync(member, batch)
        case inputs.ApplyDue(_, through):
            return decisions.ApplyCommitted(member, through)
        case inputs.TimerFired():
            return decisions.FireTimer(member)
        case inputs.WallClockRead(_, wall_ms):
            return decisions.SetWallClock(member, wall_ms)
        case inputs.DatabaseMeasured(_, size):
            return decisions.MeasureDatabase(member, size)
        case inputs.SnapshotSaved():
            return decisions.KeepSnapshot(member)
        case inputs.CampaignAsked():
            return decisions.Campaign(member)
        case inputs.ElectionTimerSet(_, ticks):
            return decisions.SetTimer(member, ticks)
        case inputs.TransferAsked(_, target):
            return decisions.Transfer(member, target)
        case inputs.LeaderForgotten():
            return decisions.ForgetLeader(member)
        case inputs.NoOpAsked():
            return decisions.AppendNoOp(member)
        case inputs.PeerUnreachable(_, peer):
            return decisions.TellUnreachable(member, peer)
        case inputs.SnapshotReported(_, peer, _):
            return decisions.Report(member, peer)
        case inputs.MessageReceived() | inputs.RulesChanged():
            raise UserError(
                "this recording began with a single member and cannot include peer messages."
                " Restart the server to record it as part of a cluster"
            )
        case inputs.BackendLocked():
            raise AssertionError("a server never locks its store")
        case _:
            assert_never(input)
