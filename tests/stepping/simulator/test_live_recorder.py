"""The live recorder: a real member's recording leads to the same state in a replay."""

import random
from dataclasses import dataclass, field, replace
from pathlib import Path

import pytest

from learnetcd.cli import main
from learnetcd.errors import UserError
from learnetcd.etcd.member import bootstrap, identity
from learnetcd.etcd.member.cluster import ClusterMember
from learnetcd.etcd.member.effects import (
    Apply,
    Effect,
    NotifyWatcher,
    Reply,
    SaveSnapshot,
    SendMessage,
    SyncWal,
    WriteWal,
)
from learnetcd.etcd.member.inputs import (
    ApplyDue,
    CampaignAsked,
    Input,
    MessageReceived,
    RequestCancelled,
    RequestSubmitted,
    SnapshotSaved,
    TimerFired,
    WallClockRead,
    WalSynced,
)
from learnetcd.etcd.member.member import Member
from learnetcd.etcd.member.request import ClusterRequest, KeyRequest, Method, ReadKind, WatchRequest
from learnetcd.etcd.raft.config import PROFILES, Config
from learnetcd.etcd.raft.entry import Snapshot, StoredState
from learnetcd.etcd.raft.messages import Heartbeat
from learnetcd.etcd.storage import mapping
from learnetcd.stepping.session.explain.subjects import Subject
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.decisions import (
    Cut,
    Heal,
    ImpossibleDecisionError,
    Receive,
    Submit,
)
from learnetcd.stepping.simulator.digest import digest, members_digest
from learnetcd.stepping.simulator.disks.initial_disk import InitialDisk
from learnetcd.stepping.simulator.invariants import InvariantChecker
from learnetcd.stepping.simulator.live_recorder import LiveRecorder
from learnetcd.stepping.simulator.recording import Recording
from learnetcd.stepping.simulator.setup import Setup
from learnetcd.stepping.simulator.world import World
from learnetcd.views.controller.controller import Controller

URL = "http://127.0.0.1:2380"
ME = identity.member_id([URL], "etcd-cluster")
NEW = bootstrap.initial_stored_state([ClusterMember(ME, "a", (URL,))])
CONFIG = replace(PROFILES["etcd-3.3"], snapshot_entries=20, keep_entries=3, request_timeout_ms=7000)
WALL_MS = 1_784_793_600_000


@dataclass
class RandomMemberRun:
    """A member, driven at random, as slowly and unevenly as a real driver may."""

    stored: StoredState = NEW
    config: Config = CONFIG
    seed: int = 1_784_793_600_123_456_789
    rng: random.Random = field(default_factory=lambda: random.Random(7))
    lines: list[str] = field(default_factory=list)
    at: int = 0
    batches: list[int] = field(default_factory=list)
    applies: list[int] = field(default_factory=list)
    snapshots: list[Snapshot] = field(default_factory=list)
    open_requests: set[int] = field(default_factory=set)

    def __post_init__(self) -> None:
        self.member = Member(ME, self.config, self.stored, seed=self.seed)
        self.recorder = LiveRecorder(
            self.member,
            self.stored,
            seed=self.seed,
            wall_ms=WALL_MS,
            profile="etcd-3.3",
            write=self.lines.append,
            title="a life",
        )
        self.request_id = identity.first_request_id(ME, WALL_MS)
        self.feed(WallClockRead(0, WALL_MS))
        for effect in self.member.start():
            self.execute(effect)
        self.feed(CampaignAsked(0))

    def feed(self, input: Input) -> None:
        self.recorder.record(input)
        for effect in self.member.step(input):
            self.execute(effect)

    def execute(self, effect: Effect) -> None:
        match effect:
            case SyncWal(batch):
                self.batches.append(batch)
            case Apply(through):
                self.applies.append(through)
            case SaveSnapshot(snapshot):
                self.snapshots.append(snapshot)
            case Reply(request_id, _):
                self.open_requests.discard(request_id)
            case WriteWal() | SendMessage() | NotifyWatcher():
                pass

    def run(self, steps: int) -> None:
        for _ in range(steps):
            self.at += self.rng.choice((0, 0, 1, 3, 40))
            deadline = self.member.deadline()
            if deadline is not None and deadline <= self.at:
                self.feed(TimerFired(self.at))
            self.random_step()

    def random_step(self) -> None:
        match self.rng.randrange(8):
            case 0 | 1 if self.batches:
                # One sync covers several batches, but not always all.
                done = self.rng.randrange(len(self.batches)) + 1
                batch = self.batches[done - 1]
                del self.batches[:done]
                self.feed(WalSynced(self.at, batch))
            case 2 | 3 if self.applies:
                self.feed(ApplyDue(self.at, self.applies.pop(0)))
            case 4 if self.snapshots:
                self.feed(SnapshotSaved(self.at, self.snapshots.pop(0).index))
            case 5 if self.open_requests and self.rng.random() < 0.2:
                self.feed(RequestCancelled(self.at, self.open_requests.pop()))
            case 6 if self.rng.random() < 0.1:
                self.feed(WallClockRead(self.at, WALL_MS + self.at + self.rng.randrange(500)))
            case _:
                self.submit_random_request()

    def submit_random_request(self) -> None:
        self.request_id += 1
        self.open_requests.add(self.request_id)
        key = f"/k{self.rng.randrange(4)}"
        request = self.rng.choice(
            [
                KeyRequest(Method.PUT, key, f"value {self.at}\n\u20ac"),
                KeyRequest(Method.PUT, key, "short", ttl=1),
                KeyRequest(Method.POST, "/queue", "job"),
                KeyRequest(Method.DELETE, key),
                KeyRequest(Method.GET, key),
                KeyRequest(Method.GET, key, read=ReadKind.QUORUM),
                WatchRequest("/", recursive=True, stream=self.rng.random() < 0.3),
                WatchRequest(key, since_index=max(1, self.member.store.etcd_index - 5)),
                ClusterRequest("/0/version", "3.4.0"),
            ]
        )
        self.feed(RequestSubmitted(self.at, self.request_id, request))

    def text(self) -> str:
        return "".join(self.lines)


def finished_run(steps: int = 1200) -> RandomMemberRun:
    member_run = RandomMemberRun()
    member_run.run(steps)
    member_run.recorder.end()
    return member_run


@pytest.fixture(scope="module")
def member_run() -> RandomMemberRun:
    return finished_run()


def test_a_live_recording_replays_to_the_same_state(member_run: RandomMemberRun):
    assert member_run.member.snapshot_index > 20, "it has taken snapshots"
    world = Recording.parse(member_run.text()).play(InvariantChecker()).world
    again = world.member(ME)
    assert again.raft.log.commit_index == member_run.member.raft.log.commit_index > 100
    assert again.store.digest() == member_run.member.store.digest()
    assert digest(again) == digest(member_run.member), "down to who waits and who watches"
    assert world.judge is not None
    assert world.judge.violations == ()


def test_a_recording_after_a_restart_begins_with_the_stored_state(member_run: RandomMemberRun):
    log = member_run.member.raft.log
    snapshot = replace(log.snapshot, state=member_run.member.store.fork())
    snapshot = replace(snapshot, index=log.applied_index, term=log.term_at(log.applied_index))
    entries = tuple(log.entries(log.applied_index + 1, log.last_index))
    state = member_run.member.raft
    hard_state = replace(
        NEW.hard_state, term=state.term, vote=state.vote, commit_index=log.commit_index
    )
    # As a disk gives it back: through etcd's bytes.
    found = mapping.from_snapshot(mapping.to_snapshot(snapshot))
    second = RandomMemberRun(StoredState(found, hard_state, entries), rng=random.Random(8))
    second.run(300)
    second.recorder.end()
    again = Recording.parse(second.text()).play(InvariantChecker()).world.member(ME)
    assert digest(again) == digest(second.member)


def test_a_recording_has_the_expected_lines(member_run: RandomMemberRun):
    lines = member_run.text().splitlines()
    assert lines[1] == "title a life"
    assert f"begin S{ME}" in lines
    assert f"entry 1@1 {mapping.to_entry(NEW.entries[0]).encode().hex()}" in lines
    start = lines.index("run")
    assert lines[start + 1 : start + 3] == [f"wall-clock S{ME} {WALL_MS}", f"campaign S{ME}"]
    assert any(line.startswith("until ") for line in lines)
    assert sum(line.startswith("check ") for line in lines) >= 4
    assert lines[-1].startswith("end ")


def test_the_recording_of_a_killed_server_is_played_up_to_its_end(member_run: RandomMemberRun):
    text = member_run.text()
    half = text[: len(text) // 2]
    recording = Recording.parse(half)
    assert recording.is_truncated
    assert not Recording.parse(text).is_truncated
    world = recording.play().world
    assert world.step == len(recording.decisions) > 300


def test_an_edited_recording_is_rejected(member_run: RandomMemberRun):
    text = member_run.text()
    changed = (
        text.replace('"job"', '"jab"', 1) if '"job"' in text else text.replace("job", "jab", 1)
    )
    with pytest.raises(UserError, match="Line"):
        Recording.parse(changed)


@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        ("entry 1@1 ", "entry 2@1 ", "entry 1@1 is labeled 2@1"),
        ("entry 1@1 0", "entry 1@1 zz", "Cannot read"),
        ("state 1 0 1", "state 1 0", "unknown kind of line"),
    ],
)
def test_an_invalid_initial_disk_is_rejected(
    member_run: RandomMemberRun, old: str, new: str, expected: str
):
    assert old in member_run.text()
    recording = Recording.parse(member_run.text())
    lines = [line.replace(old, new) for line in recording.setup.lines()]
    with pytest.raises(UserError, match=expected):
        type(recording.setup).parse(lines)


def test_a_live_recording_can_be_rewound_explained_and_branched(
    member_run: RandomMemberRun, tmp_path
):
    path = tmp_path / "life.recording"
    path.write_text(member_run.text(), encoding="utf-8")
    session = Session.load(path)
    end = session.digest()
    for _ in range(3):
        session.back()
    assert session.digest() != end
    view = session.view()
    assert view.members[0].id == ME
    assert view.members[0].role == "leader"
    assert "leader of term 2" in session.why(Subject.role(ME)).title
    session.act(f"crash S{ME}")
    session.act(f"restart S{ME}")
    session.run_until(f"S{ME} leads")
    session.act(f"put S{ME} x=otherwise")
    session.run_until(f"S{ME} applied x=otherwise")
    assert session.view().branch.startswith("crash at ")


def test_a_live_recording_selects_its_member_and_narrates_the_root_key():
    member_run = RandomMemberRun()
    member_run.feed(RequestSubmitted(0, 7, KeyRequest(Method.GET, "/")))
    session = Session.of(Recording.parse(member_run.text()))
    assert Controller(session).member == ME
    texts = [part.text for part in session.narration(0, session.view().step)]
    assert any(sentence.endswith("receives request c7 from a client: get /.") for sentence in texts)


def test_a_single_member_recording_rejects_peer_messages(member_run: RandomMemberRun):
    with pytest.raises(UserError, match="peer messages"):
        member_run.recorder.record(MessageReceived(member_run.at, Heartbeat(2, ME, 1, 0)))


# --- one of several -------------------------------------------------------------------------------


def inputs_by_member(setup: Setup) -> dict[int, list[Input]]:
    """A run in which S3 is away until a snapshot is all that can help it: all inputs by member."""
    world, inputs = World(setup), {member: [] for member in setup.members}
    world.observer = lambda world, member, input, effects: inputs[member].append(input)

    def run_steps(steps: int) -> None:
        for _ in range(steps):
            decision = world.next_decision()
            assert decision is not None
            world.decide(decision)

    def write(count: int) -> None:
        for _ in range(count):
            number = world.clients.last_id + 1
            put = KeyRequest(Method.PUT, f"/k{number % 3}", str(number), ttl=number % 4 or None)
            world.decide(Submit(number % 2 + 1, number, put))
            run_steps(12)

    run_steps(40)  # with this seed, S3 leads
    world.decide(Cut(((1, 3), (3, 1), (2, 3), (3, 2))))
    write(20)
    world.decide(Heal())
    write(20)
    run_steps(100)
    return inputs


THREE = bootstrap.initial_stored_state(
    [ClusterMember(n, f"m{n}", (f"http://s{n}:1",)) for n in (1, 2, 3)]
)
SETUP = Setup(
    profile="etcd-3.3",
    seed=9,
    knobs=(("snapshot_entries", 5), ("keep_entries", 3)),
    beginnings=tuple(InitialDisk.from_stored(member, THREE) for member in (1, 2, 3)),
)


def record_member(me: int) -> tuple[str, Member, list[Input]]:
    """The recording of one member of three, the member at its end, and what it was told."""
    inputs, lines = inputs_by_member(SETUP)[me], []
    member = Member(me, SETUP.config(me), THREE, seed=SETUP.seed)
    recorder = LiveRecorder(
        *(member, THREE),
        seed=SETUP.seed,
        wall_ms=SETUP.wall_ms,
        profile=SETUP.profile,
        write=lines.append,
        others_outside=True,
    )
    for input in [WallClockRead(0, SETUP.wall_ms), *inputs]:
        recorder.record(input)
        member.step(input)
    recorder.end()
    return "".join(lines), member, inputs


@pytest.mark.parametrize("me", [1, 2, 3])
def test_each_member_replays_from_its_own_inputs_alone(me: int):
    text, member, inputs = record_member(me)
    world = Recording.parse(text).play(InvariantChecker()).world
    assert world.judge is None
    assert world.packets() == []
    assert members_digest([world.member(me)], None) == members_digest([member], None)
    assert member.store.etcd_index > 30
    kinds = {type(input).__name__ for input in inputs}
    assert "MessageReceived" in kinds
    assert ("SnapshotReported" in kinds) == (member.raft.leader == me)


def test_a_single_members_recording_replays_without_cluster_invariants(
    capsys: pytest.CaptureFixture[str], tmp_path: Path
):
    path = tmp_path / "part"
    path.write_text(record_member(2)[0])
    assert main(["replay", str(path), "--narrate", "--show-secrets"]) == 0
    output = capsys.readouterr().out
    assert "S2 votes for S3 in term 2" in output
    assert (
        "The cluster's invariants were not checked, because this is only one of its members."
        in output
    )
    session = Session.load(path)
    view = session.view()
    assert (view.is_part, view.packets, view.violated, session.invariants()) == (True, (), (), ())
    session.back()
    session.forward()
    member = session.view().members[0]
    assert session.why(Subject.entry(2, member.commit_index)).title.endswith(
        "is committed on S2, so it can never be lost."
    )


@pytest.mark.parametrize("data", ["", "zz", "0", "ff", "0803108da4"])
def test_receiving_an_invalid_message_is_rejected(data: str):
    world = World(Setup(others_outside=True))
    before = world.digest()
    with pytest.raises(ImpossibleDecisionError, match="is not a valid Raft message"):
        world.decide(Receive(1, data))
    assert world.digest() == before
