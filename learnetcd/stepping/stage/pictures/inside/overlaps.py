"""Overlapping requests and a slow store on the map of a member.

Each client has a card, and the HTTP server lists what each request waits for. The entries that are
committed but not applied are on the wire to the store, and whatever holds them up is on the store.
"""

from dataclasses import replace

from learnetcd.stepping.session.stale_reads import missed_change
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.simulator.machine import SLOW_MS
from learnetcd.stepping.simulator.world import World
from learnetcd.stepping.stage.pictures import contents
from learnetcd.stepping.stage.pictures.inside.waiting import Crowd, ended_requests
from learnetcd.stepping.stage.pictures.inside.waits import Backlog
from learnetcd.stepping.stage.pictures.request.path import RequestPath
from learnetcd.util.text import count
from learnetcd.view_model.inside import HTTP, STORE
from learnetcd.view_model.labels import Label
from learnetcd.view_model.layout.member_map.wires import QUEUE
from learnetcd.view_model.model.board import BoardRow, FaultText, Holding, Item, Text


def client_rows(path: RequestPath, crowd: Crowd) -> list[BoardRow]:
    """The card at which the route starts, and then the others, oldest first."""
    rows = []
    for record in sorted(_records(path, crowd), key=lambda other: other != path.record):
        row = contents.client_row(path.context, record, _state(path.world, record))
        rows.append(
            row if record == path.record else replace(row, id=f"request {record.request_id}")
        )
    return rows


def with_waits(parts: list[BoardRow], path: RequestPath, crowd: Crowd) -> list[BoardRow]:
    """The rows of the five parts, and that of the apply queue if the store is slow."""
    if not path.world.alive(path.id):
        return parts
    backlog = Backlog(path.world, path.id)
    rows = {row.id: row for row in parts}
    server = rows[HTTP].holds
    assert server is not None
    rows[HTTP] = replace(rows[HTTP], holds=replace(server, items=_requests(path, crowd, backlog)))
    if crowd.has_slow_store:
        rows[STORE] = replace(rows[STORE], notes=_store_faults(path.world, path.id))
        entries = tuple(Item(backlog.entry_text(index), "good") for index in backlog.rows[QUEUE])
        rows[QUEUE] = BoardRow(QUEUE, QUEUE, holds=Holding(entries, Text("empty", "muted")))
    return list(rows.values())


def _records(path: RequestPath, crowd: Crowd) -> list[ClientRecord]:
    ended = ended_requests(path.context, crowd)
    by_id = {record.request_id: record for record in (*crowd.records, *ended)}
    return [by_id[id_] for id_ in sorted(by_id)]


def _requests(path: RequestPath, crowd: Crowd, backlog: Backlog) -> tuple[Item, ...]:
    """Those that wait, and those that have just got their responses."""
    names = path.context.client_names
    records = list(filter(contents.is_plain_request, _records(path, crowd)))
    has_names = len({names.get(record.request_id) for record in records}) > 1
    items = []
    for record in records:
        text = contents.request_label(record, path.world)
        if has_names:
            text = Label(names.get(record.request_id) or "client", ": ", text)
        if record.answer is None:
            text = Label(text, " waits for ", backlog.wait_of(record).what)
            items.append(Item(text, "active", is_own=record == path.record))
        elif record.answered_in > path.context.before.step:
            text = Label(text, " ", _state(path.world, record).text)
            items.append(Item(text, is_own=record == path.record))
    return tuple(items)


def _state(world: World, record: ClientRecord) -> Text:
    if record.answer is None and contents.is_plain_request(record):
        waited_ms = world.now - record.asked_at
        return Text(
            f"waiting {_duration(waited_ms)}" if waited_ms >= SLOW_MS else "waiting", "active"
        )
    if record.is_open:
        return Text(count(len(record.notices), "notification"))
    if record.outcome == "unknown":
        return Text("got no response", "bad")
    if record.is_connection_refused:
        return Text("could not connect", "bad")
    response = contents.response_label(record)
    took_ms = record.answered_at - record.asked_at
    when = f" in {_duration(took_ms)}" if took_ms else " at once"
    if record.outcome == "refused":
        return Text(Label(response.text, when))
    if missed_change(world, record):
        return Text(Label("got a stale ", response.text), "bad")
    return Text(Label("got ", response.text, when), response.tone)


def _store_faults(world: World, member: int) -> tuple[Text, ...]:
    machine = world.machine(member)
    if machine.backend:
        return (FaultText("locked by the backend commit", "bad"),)
    if machine.has_slow_applier:
        return (FaultText("slow applier", "bad"),)
    return ()


def _duration(ms: int) -> str:
    return f"{ms} ms" if ms < 1000 else f"{round(ms / 1000, 1):g} s"
