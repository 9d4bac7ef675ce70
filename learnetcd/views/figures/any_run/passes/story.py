"""The story: which occurrences of a run are drawn.

The *essentials* are what clients see, faults, elections, rejections, and all that happens to a
request's entry. They are drawn with their causes, and nothing else is. So a no-op appears only if
it decides a vote or the fate of an earlier term's write, or if something else depends on it.

    essential   S1 commits x=1
    causes      S1 saves x=1;  x=1, S1 to S2;  S2 saves x=1;  ack, S2 to S1
    left out    the heartbeats, and S3's ack, which came too late to count
"""

from collections.abc import Collection, Hashable, Iterator, Sequence

from learnetcd.view_model.layout.diagram.causes import with_causes
from learnetcd.view_model.model.occurrences import Change, NetworkChange, Occurrence, Party, Transit
from learnetcd.views.figures.any_run.passes.joining import has_request
from learnetcd.views.figures.any_run.passes.repetition import is_dropped
from learnetcd.views.figures.sequence.steps import AFTERMATH, Step, changes_in, sent_in

CAMPAIGNS = ("timed-out", "forced", "pre-campaigned")
ROUTINE = (*AFTERMATH, "queued", "dequeued")
"""These kinds of change link a cause to its effect, but get no note."""
ESSENTIAL_MESSAGES = ("request", "response", "vote-request", "crossed-ballot")
UNPROMPTED = ("entry", "heartbeat", "snapshot")
"""A leader sends these anyway. Their causes would lead back through all of its earlier messages."""

PROMPT_FSYNC_MS = 100


def story_of(steps: Sequence[Step]) -> set[str]:
    """The IDs of the occurrences to draw."""
    items = [item for step in steps for item in step.beat.occurrences]
    essentials = {id_ for step in steps for rule in STEP_RULES for id_ in rule(step)}
    essentials.update(id_ for rule in RUN_RULES for id_ in rule(items))
    story = _with_causes(items, essentials, up_to=UNPROMPTED)
    # An acknowledgment may also answer a heartbeat, which adds nothing to the fsync before it.
    direct = _with_causes(items, essentials, up_to=(*UNPROMPTED, "ack"))
    heartbeats = {
        item.id for item in items if isinstance(item, Transit) and item.kind == "heartbeat"
    }
    story.difference_update(heartbeats - direct, _implied_changes(items))
    no_ops = set(_uncounted_no_ops([item for item in items if item.id in story]))
    return (story - (no_ops - essentials)).union(_origins(items, story))


def _origins(items: Sequence[Occurrence], story: Collection[str]) -> Iterator[str]:
    """A leader's own copy of each no-op that it is seen to send."""
    messages = (item for item in items if isinstance(item, Transit) and item.id in story)
    sent = {
        (message.sender, message.content.indexes[-1])
        for message in messages
        if message.kind == "entry" and message.content.indexes and not has_request(message)
    }
    for item in items:
        if (
            isinstance(item, Change)
            and item.kind == "saved"
            and item.indexes
            and (item.party, item.indexes[-1]) in sent
        ):
            yield item.id


def _visible_events(step: Step) -> Iterator[str]:
    return (item.id for item in step.beat.occurrences if _is_essential(item))


def _withheld_commits(step: Step) -> Iterator[str]:
    """The lost messages that would have reported a commit to a member at which a client waits."""
    waiting = {client.member for client in step.beat.before.clients if client.state == "waiting"}
    for lost in _losses(step):
        if lost.content.purpose == "commit" and lost.receiver in waiting:
            yield lost.id


def _spare_votes(step: Step) -> Iterator[str]:
    """The votes of a lost election, which no effect brings in. Pre-votes would look alike."""
    kinds = {change.kind for change in changes_in(step.beat)}
    if step.beat.kind == "timeout" and kinds.isdisjoint(("pre-campaigned", "campaigned")):
        yield from (sent.id for sent in sent_in(step.beat) if sent.kind == "ballot")


def _captioned_messages(step: Step) -> Iterator[str]:
    """The messages that a caption is about: those that are lost, and an author's subjects."""
    if step.beat.kind == "lost":
        heartbeats = ("heartbeat", "heartbeat-reply")
        yield from (lost.id for lost in _losses(step) if lost.kind not in heartbeats)
    if step.is_written:
        yield from (subject.removeprefix("message-") for subject in step.beat.subjects)


def _losses(step: Step) -> list[Transit]:
    transits = (item for item in step.beat.occurrences if isinstance(item, Transit))
    return [transit for transit in transits if transit.phase == "lost"]


def _read_attempts(step: Step) -> Iterator[str]:
    """A follower's question for a read, and a leader's check that is lost: once for each link."""
    attempts: dict[Hashable, str] = {}
    transits = [item for item in step.beat.occurrences if isinstance(item, Transit)]
    lost = {transit.id for transit in _losses(step)}
    for item in transits:
        is_question = (item.kind, item.content.purpose, item.phase) == ("other", "", "arrived")
        is_check = item.content.purpose == "read-check" and not item.is_routine
        if is_question or (is_check and item.id in lost):
            attempts.setdefault((item.kind, item.link), item.id)
    yield from attempts.values()


def _is_essential(item: Occurrence) -> bool:
    match item:
        case NetworkChange():
            return True
        case Change(kind="saved") if not item.indexes:  # a term or a vote
            return False
        case Change():
            return item.kind not in ROUTINE and has_request(item)
        case Transit(phase="held" | "duplicated"):
            return True
        case Transit():
            is_forwarded = item.content.purpose in ("forward", "read-index")
            return is_forwarded or item.kind in ESSENTIAL_MESSAGES


def _first_losses(items: Sequence[Occurrence]) -> Iterator[str]:
    """The messages that are dropped, and the first attempt at each that a known fault stops."""
    seen: set[Hashable] = set()
    for item in items:
        if not isinstance(item, Transit) or item.phase != "lost":
            continue
        if is_dropped(item) or item.kind == "ballot":
            yield item.id
        elif item.kind in ("entry", "snapshot", "other") and has_request(item):
            attempt = (item.link, item.kind, item.content)
            if attempt not in seen:
                seen.add(attempt)
                yield item.id


def _awaited_acknowledgments(items: Sequence[Occurrence]) -> Iterator[str]:
    """Those for a request's entry that is still short of a majority, whether or not they arrive."""
    awaited: set[tuple[Party, int]] = set()
    committed = 0
    for item in items:
        match item:
            case Change(kind="saved") if item.indexes and has_request(item):
                awaited.add((item.party, item.indexes[-1]))
            case Change(kind="committed" | "learned-commit"):
                committed = max(committed, item.indexes[-1])
            case Transit(kind="ack", phase="arrived" | "lost") if (
                item.content.log_index > committed
            ):
                if (copy := (item.sender, item.content.log_index)) in awaited:
                    awaited.remove(copy)
                    yield item.id


def _decisive_no_ops(items: Sequence[Occurrence]) -> Iterator[str]:
    """The saves and commits of a no-op that commits an earlier write, or outranks it."""
    committed = 0
    uncommitted = 0  # the index of the last write whose fate is open
    decisive = set()
    winner = None
    for change in (item for item in items if isinstance(item, Change)):
        index = max(change.indexes[-1:], default=0)
        if change.kind == "elected":
            winner = change.party
        elif change.kind == "appended" and index > committed:
            if has_request(change):
                uncommitted = max(uncommitted, index)
            elif uncommitted and change.party == winner:
                decisive.add(index)
        elif change.kind in ("saved", "committed") and index in decisive:
            yield change.id
        if change.kind == "committed":
            committed = index
            if index >= uncommitted or not decisive.isdisjoint(change.indexes):
                uncommitted = 0


def _uncommitted_no_ops(items: Sequence[Occurrence]) -> Iterator[str]:
    """The saved copies of an uncommitted no-op, which make some logs newer in an election."""
    copies: list[Change] = []
    committed = 0
    for item in items:
        match item:
            case Change(kind="saved") if not has_request(item) and item.indexes[-1] > committed:
                copies.append(item)
            case Change(kind="committed"):
                committed = item.indexes[-1]
                copies = []
            case Change(kind="has-newer-log" | "elected"):
                yield from (copy.id for copy in copies)


def _reasons_for_rejections(items: Sequence[Occurrence]) -> Iterator[str]:
    """Each new rejection of entries, and the entry that makes a voter's log newer."""
    seen: set[Hashable] = set()
    saves: list[Change] = []
    for item in items:
        match item:
            case Change(kind="saved") if item.indexes:
                saves.append(item)
            case Change(kind="elected" | "started"):
                seen.clear()
            case Change(kind="has-newer-log"):
                own = next((save for save in reversed(saves) if save.party == item.party), None)
                if own:
                    entry = (own.indexes[-1], own.object)
                    yield from (
                        save.id for save in saves if (save.indexes[-1], save.object) == entry
                    )
            case Transit(kind="reject", phase="arrived" | "lost"):
                if (rejection := (item.link, item.phase, item.content)) not in seen:
                    seen.add(rejection)
                    yield item.id


def _repairs(items: Sequence[Occurrence]) -> Iterator[str]:
    """What a member discards, and what it saves after that or a rejection, even if only no-ops."""
    repairing: set[Party] = set()
    for item in items:
        match item:
            case Change(kind="discarded"):
                repairing.add(item.party)
                yield item.id
            case Transit(kind="reject", phase="sent"):
                repairing.add(item.sender)
            case Change(kind="saved") if item.indexes and item.party in repairing:
                repairing.remove(item.party)
                yield item.id


STEP_RULES = (_visible_events, _withheld_commits, _read_attempts, _spare_votes, _captioned_messages)
RUN_RULES = (
    _first_losses,
    _awaited_acknowledgments,
    _decisive_no_ops,
    _uncommitted_no_ops,
    _reasons_for_rejections,
    _repairs,
)
"""Each rule yields the IDs of some essentials, given one step or the occurrences of all."""


def _with_causes(
    items: Sequence[Occurrence], essentials: Collection[str], up_to: Collection[str]
) -> set[str]:
    """Follow the causes of the essentials, but not beyond some kinds of message."""

    def link(item: Occurrence) -> Occurrence:
        is_end = isinstance(item, Transit) and item.kind in up_to
        # How a follower learned of the commit before its snapshot is of no interest.
        is_end |= isinstance(item, Change) and item.kind == "took-snapshot"
        return item._replace(causes=()) if is_end and item.causes else item

    return with_causes(list(map(link, items)), essentials)


def _implied_changes(items: Sequence[Occurrence]) -> Iterator[str]:
    """The changes that go without saying, such as an append whose fsync follows at once."""
    appends: dict[tuple[Party, int], Change] = {}
    for item in items:
        match item:
            case Change(kind="appended"):
                appends[item.party, item.indexes[-1]] = item
            case Change(kind="saved") if item.indexes:
                for index in item.indexes:
                    append = appends.pop((item.party, index), None)
                    if append and item.at_ms - append.at_ms < PROMPT_FSYNC_MS:
                        yield append.id
            case Change(kind="lost-entries" | "discarded"):
                for index in item.indexes:
                    appends.pop((item.party, index), None)
            case Change() if item.kind in (*ROUTINE, "saved"):
                yield item.id


def _uncounted_no_ops(story: Sequence[Occurrence]) -> Iterator[str]:
    """The copies of a no-op that have only kept a disk busy before a write."""
    changes = [item for item in story if isinstance(item, Change) and item.indexes]
    counted = {change.indexes[-1] for change in changes if change.kind == "committed"}
    messages = (item for item in story if isinstance(item, Transit))
    counted.update(message.content.log_index for message in messages if message.kind == "ack")
    for change in changes:
        if not has_request(change) and change.indexes[-1] not in counted:
            yield change.id
