"""An outage as a run for the views: kubectl's output, and one beat for each of its causes.

run = open_story(recording, released())
print(run.subtitle, run.next().beat.caption)
"""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from pathlib import Path

from learnetcd.etcd.server.local.tiny_tap import NAMES
from learnetcd.tiny.v3 import api
from learnetcd.tiny_judge.implementation import Implementation, released
from learnetcd.tiny_judge.recording import Command, Item, Record, Recording, Restore
from learnetcd.tiny_judge.replay import Outcome, Replay, Step
from learnetcd.tiny_stepper.frontends.kubectl.comparison import find_difference
from learnetcd.tiny_stepper.frontends.kubectl.incidents import QUORUM, Members, Stall, members_after
from learnetcd.tiny_stepper.frontends.kubectl.outage import reasons
from learnetcd.tiny_stepper.frontends.kubectl.outage.picture import (
    draw_outage,
    objects_in,
    update_cache,
    with_terminal,
)
from learnetcd.tiny_stepper.frontends.kubectl.outage.story import (
    OF_MEMBERS,
    RESTORES,
    UNKNOWN_EFFECT,
    News,
    Outage,
    Topic,
    has_effect,
)
from learnetcd.tiny_stepper.frontends.kubectl.outage.waiting import waiting_views
from learnetcd.tiny_stepper.frontends.kubectl.run import KubectlRun, Offer, blank_animation
from learnetcd.tiny_stepper.frontends.kubectl.story import (
    APISERVER,
    KUBECTL,
    describe,
    key_of,
    resource_of,
)
from learnetcd.util.text import printable
from learnetcd.view_model.code import CodeView
from learnetcd.view_model.focus.boards import with_boards
from learnetcd.view_model.model import Beat, StageView
from learnetcd.view_model.model.board import Board

TITLE = "An outage, seen from kubectl"
NO_REQUEST = Record(api.encode(api.Txn()))


def open_story(recording: Recording, code: Implementation) -> KubectlRun:
    """Tell a recording as an outage if it has one, unless the code has a bug to show first."""
    has_outage = any(map(_is_trouble, recording.items))
    if has_outage and not (code.edited and find_difference(recording, code)):
        return OutageRun(recording, code)
    return KubectlRun(recording, code)


def _is_trouble(item: Item) -> bool:
    """The loss of one member is none, unless a request fails."""
    match item:
        case Stall():
            return bool(item.error) and item.actor == KUBECTL
        case Members():
            return len(item.up) < len(NAMES) - 1
    return isinstance(item, Restore)


@dataclass(frozen=True)
class OutageScene:
    """What one beat shows."""

    step: Step
    """For anything but a request that the store executes, it has only a position and a command."""
    news: News
    board: Board
    has_output: bool
    why: str
    """What `?` adds, if anything."""


class OutageRun(KubectlRun):
    """`e` shows where a request waits, or else its calls in the store."""

    def _tell(self, steps: list[Step]) -> list[Beat]:
        self.scenes = _merge(_find_scenes(self.recording, steps))
        self.steps = [scene.step for scene in self.scenes]
        animation, frame = blank_animation()
        beats = []
        given = set()
        for previous, scene in zip([*self.scenes[:1], *self.scenes], self.scenes, strict=False):
            news = scene.news
            label = reasons.LABELS.get(news.topic, news.topic) if news.topic in OF_MEMBERS else ""
            why = scene.why or news.reason or news.text
            animation.add("response", news.text, frame, why=why, label=label, focus="")
            is_repeated = news.topic == "request" and news.reason in given
            given.add(news.reason)
            beat = replace(animation.beats[-1], aside="" if is_repeated else news.reason)
            beats.append(with_boards(beat, previous.board, scene.board))
        return beats

    def beats_with_commands(self) -> list[Beat]:
        """The beats for a player, which has no `subtitle`."""
        boards = [with_terminal(scene.board, transcript(scene)) for scene in self.scenes]
        return list(
            map(with_boards, self.beats(), [*boards[:1], *boards[:-1]], boards, strict=True)
        )

    def view(self) -> StageView:
        """The command is in `subtitle`, above its output."""
        return replace(super().view(), title=TITLE)

    @property
    def subtitle(self) -> str:
        """The terminal in which kubectl runs."""
        return transcript(self.scenes[self._number])

    @property
    def offers(self) -> set[Offer]:
        """Simulated members have no cache to be wrong, and can repeat only some failures."""
        scene, items, number = self.scenes[self._number], self.recording.items, self.step.number
        item, up = items[number], members_after(items[:number]).up
        offers: set[Offer] = {"code"} if isinstance(item, Record | Stall) else set()
        if scene.news.topic == "request":
            offers = super().offers - {"why"}
        elif isinstance(item, Stall) and len(up) < QUORUM:
            if item.member in up and not item.may_be_stored:
                offers.add("raft")
        elif find_failover(items, number):
            offers.add("raft")
        return offers | {"why"} if scene.why else offers

    def calls(self) -> list[CodeView]:
        """The functions that the current request is in."""
        item = self.recording.items[self.step.number]
        if isinstance(item, Stall):
            return waiting_views(item, Path(next(iter(self.implementation.texts))).parents[1])
        return super().calls() if isinstance(item, Record) else []


def find_failover(items: list[Item], number: int) -> tuple[Stall, int] | None:
    """If a leader died with this write and the next one completed it: the failure, and where."""
    ticket = getattr(items[number], "ticket", 0)
    tickets = (getattr(one, "ticket", 0) for one in items)
    own = [place for place, other in enumerate(tickets) if ticket and other == ticket]
    if len(own) < 2:
        return None
    failure, after = items[own[-2]], members_after(items[: own[-1]])
    if not (isinstance(failure, Stall) and failure.error and isinstance(items[own[-1]], Record)):
        return None
    states = [one for one in items[: own[-2]] if isinstance(one, Members)]
    had_led = states[-2:-1] == [Members(list(NAMES), failure.member)]
    is_replaced = after.can_commit and failure.member not in after.up
    return (failure, own[-1]) if had_led and is_replaced else None


def transcript(scene: OutageScene) -> str:
    """A scene's command, and what it has printed by then."""
    command = scene.step.command or Command("")
    parts = command.line and f"$ {command.line}", command.purpose and f"# {command.purpose}"
    output = command.output.splitlines() if scene.has_output else []
    return "\n".join(map(printable, ["  ".join(filter(None, parts)), *output]))


def _find_scenes(recording: Recording, steps: list[Step]) -> Iterator[OutageScene]:
    replay, outage = Replay(recording.snapshot, released()), Outage()
    cache = objects_in(recording.snapshot)
    tickets = {step.record.ticket for step in steps if has_effect(step)}
    told: set[Topic] = set()
    has_output = False
    for item in recording.items:
        step = replay.take(item)
        news = outage.take(step or item)
        if step:
            update_cache(cache, step)
            news = news or _tell_request(step, outage.members, told)
        if isinstance(item, Command):
            news = _tell_command(item, outage)
            has_output = news is not None
        if not (news and replay.command):
            continue
        if isinstance(item, Stall) and news.reason == UNKNOWN_EFFECT:  # a replay can look ahead
            fate = reasons.TAKES_EFFECT if item.ticket in tickets else reasons.TAKES_NO_EFFECT
            news = replace(news, reason=f"{news.reason} {fate}")
        has_output = has_output or news.topic not in ("wait", *OF_MEMBERS)
        snapshot = replay.store.snapshot() if replay.store else replay.snapshot
        step = step or Step(replay.number, replay.command, NO_REQUEST, Outcome())
        why = reasons.DETAILS.get(news.topic, "")
        if isinstance(item, Stall) and item.error and not item.is_read:
            why = reasons.WITHOUT_QUORUM if len(outage.members.up) < QUORUM else ""
        told.add(news.topic)
        yield OutageScene(step, news, draw_outage(outage, snapshot, cache, told), has_output, why)


def _tell_command(command: Command, outage: Outage) -> News | None:
    """These commands cause no request of kube-apiserver's that could tell of them."""
    if "resourceVersion=0" in command.line:
        return reasons.WITHOUT_CACHE if outage.reloading else reasons.FROM_CACHE
    if not command.line.startswith("etcdctl") or len(outage.members.up) >= QUORUM:
        return None
    return next((news for part, news in reasons.AT_SURVIVOR.items() if part in command.line), None)


def _tell_request(step: Step, members: Members, told: set[Topic]) -> News | None:
    """A request that nothing has disturbed."""
    line, actor = describe(step), step.record.actor
    if line.fold or actor == APISERVER:
        return None
    text = line.text
    if line.kind == "cached list":  # it asks etcd, unlike the picture's lists from the cache
        text = f"{printable(actor) or 'a client'} lists {resource_of(key_of(step.record))}"
    reason = reasons.REQUESTS.get(line.kind, "")
    if actor != KUBECTL:
        is_repaired = told >= {"missed write", "watch fails"}
        reason = reasons.REPAIRED if is_repaired else reasons.CONTROLLERS
    elif line.kind == "update" and len(members.up) < len(NAMES):
        reason = reasons.DEGRADED
    return News("request", f"{text}.", reason)


def _merge(scenes: Iterator[OutageScene]) -> list[OutageScene]:
    """Let a scene replace those before it that only lead up to it."""
    kept: list[OutageScene] = []
    for scene in scenes:
        news, why = scene.news, scene.why
        if kept and _leads_up_to(kept[-1], scene) and describe(kept[-1].step).kind == "exists":
            continue  # kube-apiserver only confirms it
        while kept and _leads_up_to(kept[-1], scene):
            if kept[-1].news.topic in RESTORES:
                news, why = kept[-1].news, kept[-1].why
            kept.pop()
        kept.append(replace(scene, news=news, why=why))
    return kept


def _leads_up_to(earlier: OutageScene, later: OutageScene) -> bool:
    """Stopping and starting the members are part of a restore, and a read is part of an update."""
    if earlier.step.command is not later.step.command:
        return False
    if earlier.news.topic == "request" and later.step.record is not NO_REQUEST:
        return (earlier.step.record.actor == KUBECTL) == (later.step.record.actor == KUBECTL)
    if later.news.topic in RESTORES:
        return earlier.news.topic in OF_MEMBERS
    return earlier.news.topic in RESTORES and later.news.topic == "quorum back"
