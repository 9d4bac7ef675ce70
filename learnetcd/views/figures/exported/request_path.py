"""The request path: which components of which members handled a request, in order.

               S1                  S2                  S3
    HTTP       1 receives it
               8 responds
    Store      7 applies it        9 applies it        9 applies it
    Raft       2 appends it        4 stores it         4 stores it
               6 commits it
    WAL        3 syncs it          5 syncs it          5 syncs it

Each number is a stage. Members that do the same thing at the same time share a stage, and a
component without a number wasn't involved in the request.

Left out: watches, and all log entries other than the request's own.
"""

from collections import defaultdict
from collections.abc import Iterator
from itertools import product
from typing import NamedTuple

from learnetcd.errors import UserError
from learnetcd.etcd.tracing import TraceEvent, member_name
from learnetcd.etcd.tracing.clients import LocalReadAnswered, RequestAnswered, RequestReceived
from learnetcd.etcd.tracing.membership import ReadForwarded, ReadWaits
from learnetcd.etcd.tracing.replication import (
    EntriesAccepted,
    EntriesDurable,
    EntryCommitted,
    LeaderAppended,
    ProposalForwarded,
)
from learnetcd.etcd.tracing.storage import EntryApplied
from learnetcd.stepping.session.build_views.request_outcomes import locate_entries
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.recording import Recording
from learnetcd.stepping.simulator.world import World
from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.views.figures.canvas.figure import Figure
from learnetcd.views.figures.svg import (
    Markup,
    draw_text,
    group,
    outlined,
    picture,
    width_of,
)

HTTP, STORE, RAFT, WAL = PARTS = ("HTTP", "Store", "Raft", "WAL")
"""A member's components, from the client side down to the disk."""

IMMEDIATE_ACTIONS: dict[type[TraceEvent], str] = {
    ProposalForwarded: "forwards it",
    ReadForwarded: "asks the leader",
    ReadWaits: "confirms leadership",
}
"""What the receiving member's Raft layer does when it doesn't append an entry itself."""

ENTRY_ACTIONS: dict[type[TraceEvent], tuple[str, str]] = {
    LeaderAppended: (RAFT, "appends it"),
    EntriesAccepted: (RAFT, "stores it"),
    EntriesDurable: (WAL, "syncs it"),
    EntryCommitted: (RAFT, "commits it"),
}
"""The events that process a request's entry; each covers a range of entries."""


@fast_dataclass(frozen=True, slots=True)
class RequestStage:
    """The work that one component of one member does for a request."""

    number: int
    """Starts at 1, and is shared by members that do the same thing at the same time."""
    member: int
    part: str
    action: str
    """A description of the work, such as `appends it`."""
    at_ms: int
    entry: int
    """The index of the entry being processed, or 0 if only the request is known."""


class _Work(NamedTuple):
    """The fields of a `RequestStage` that a single trace event determines."""

    part: str
    action: str
    entry: int = 0


def request_stages(session: Session, request: int, last: int) -> tuple[RequestStage, ...]:
    """Return the stages of a client's request, up to step `last`."""
    numbers: dict[tuple[int, str, str], int] = {}
    stages = []
    for at_ms, member, work in _trace_request(session.recording(), request, last):
        number = numbers.setdefault((at_ms, work.part, work.action), len(numbers) + 1)
        stages.append(RequestStage(number, member, work.part, work.action, at_ms, work.entry))
    return tuple(stages)


def _trace_request(
    recording: Recording, request: int, last: int
) -> Iterator[tuple[int, int, _Work]]:
    """Yield all the work done for a request, as (ms, member, work)."""
    world, events = _replay(recording, last)
    index = 0  # a local read has no entry
    if locations := locate_entries(world).get(request):
        index, _ = locations[0]
    was_just_received = False
    for at_ms, member, event in events:
        if type(event) in IMMEDIATE_ACTIONS and was_just_received:
            yield at_ms, member, _Work(RAFT, IMMEDIATE_ACTIONS[type(event)])
        was_just_received = isinstance(event, RequestReceived) and event.request_id == request
        for work in _work_of_event(event, request, index):
            yield at_ms, member, work


def _replay(recording: Recording, last: int) -> tuple[World, list[tuple[int, int, TraceEvent]]]:
    """Return the world at step `last`, and the time, member and event of each trace until then."""
    latest: list[tuple[int, TraceEvent]] = []
    world = World(recording.setup, tracer=lambda member, event: latest.append((member, event)))
    events = [(world.now, member, event) for member, event in latest]
    for decision in recording.decisions[:last]:
        latest.clear()
        world.decide(decision)
        events += [(world.now, member, event) for member, event in latest]
    return world, events


def _work_of_event(event: TraceEvent, request: int, index: int) -> Iterator[_Work]:
    """Yield the work that an event reports for a request, whose entry is at `index`."""
    match event:
        case RequestReceived(request_id=number) if number == request:
            yield _Work(HTTP, "receives it")
        case RequestAnswered(request_id=number) if number == request:
            if isinstance(event, LocalReadAnswered) or not index:
                yield _Work(STORE, "reads the key")
            yield _Work(HTTP, "responds")
        case EntryApplied(index=number) if number == index:
            yield _Work(STORE, "applies it", index)
        case LeaderAppended() | EntriesAccepted() | EntriesDurable() | EntryCommitted():
            if event.first <= index <= event.last:
                yield _Work(*ENTRY_ACTIONS[type(event)], index)


# --- the picture ----------------------------------------------------------------------------------

LEFT = 70
TOP = 78
MIN_COLUMN = 168
GAP = 12
LINE = 22
ACTION_LEFT = 34
ACTION_SIZE = 14


def request_path(session: Session, request: int, last: int) -> Figure:
    """Draw the members, highlighting the components that handled the request up to step `last`."""
    view = session.view_at(last)
    client = next((candidate for candidate in view.clients if candidate.id == request), None)
    if client is None:
        raise UserError(f"There is no request c{request} at this point in the run.")
    title = f"The path of c{request}: {client.text}"
    stages = request_stages(session, request, last)
    members = [member.id for member in view.members]
    text = "\n".join([title, *_describe_path(members, stages)]) + "\n"
    return Figure(_draw_path(title, text, members, stages), text)


def _describe_path(members: list[int], stages: tuple[RequestStage, ...]) -> Iterator[str]:
    """Yield a line for each stage, and one for the components that did nothing."""
    for number in sorted({stage.number for stage in stages}):
        parallel = [stage for stage in stages if stage.number == number]
        names = " ".join(member_name(stage.member) for stage in parallel)
        first = parallel[0]
        names = names.ljust(len("S1 ") * len(members))
        yield f"  {number}  {names} {first.part:6} {first.action}"
    involved = {(stage.member, stage.part) for stage in stages}
    idle = [
        f"{member_name(member)} {part}"
        for member, part in product(members, PARTS)
        if (member, part) not in involved
    ]
    yield f"Not involved: {', '.join(idle) or 'none'}."


def _draw_path(title: str, text: str, members: list[int], stages: tuple[RequestStage, ...]) -> str:
    cells: dict[tuple[int, str], list[RequestStage]] = defaultdict(list)
    for stage in stages:
        cells[stage.member, stage.part].append(stage)
    longest = max((width_of(stage.action, ACTION_SIZE) for stage in stages), default=0)
    column = max(MIN_COLUMN, ACTION_LEFT + longest + 2 * GAP)
    inside = [draw_text(16, 22, title)]
    inside += [
        draw_text(LEFT + column * (index + 0.5) - 6, TOP - 22, member_name(member), at="middle")
        for index, member in enumerate(members)
    ]
    y = float(TOP)
    for part in PARTS:
        height = LINE * max(1, *(len(cells[member, part]) for member in members)) + 12
        inside.append(draw_text(16, y + height / 2, part, "dim"))
        for index, member in enumerate(members):
            x = LEFT + column * index
            inside.append(_draw_component(x, y, column - GAP, height, cells[member, part]))
        y += height + 10
    width = max(LEFT + column * len(members) + 6, width_of(title) + 32)
    return picture(width, y + 4, title, text, *inside)


def _draw_component(
    x: float, y: float, width: float, height: float, stages: list[RequestStage]
) -> Markup:
    """Draw one component of one member, highlighted if it has stages and dimmed otherwise."""
    bounds = {"x": x, "y": y, "width": width, "height": height, "rx": 6}
    if not stages:
        return group(outlined("rect", "rule", 0, stroke_dasharray="3 4", **bounds))
    labels = []
    for index, stage in enumerate(stages):
        middle = y + 6 + LINE * (index + 0.5)
        labels += [
            draw_text(x + 24, middle, str(stage.number), "durable", at="end"),
            draw_text(x + ACTION_LEFT, middle, stage.action, size=ACTION_SIZE),
        ]
    return group(outlined("rect", "durable", 0.18, stroke_width=2, **bounds), *labels)
