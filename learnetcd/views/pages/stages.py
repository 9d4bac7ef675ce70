"""In the picture inside a member: the request's stages as rows of Why, and the code of each."""

from __future__ import annotations

from dataclasses import replace

from learnetcd.etcd.member.api_v3.v3_request import V3Request
from learnetcd.etcd.member.request import KeyRequest
from learnetcd.etcd.tracing import member_name
from learnetcd.etcd.tracing.storage import EntryApplied
from learnetcd.stepping.code_view import CodeView
from learnetcd.stepping.code_view.replay import code_of_call, code_of_event, listing
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.stage.captions.requests import describe_request
from learnetcd.stepping.stage.code import NO_CODE
from learnetcd.stepping.stage.pictures.request_path import HTTP, WAL
from learnetcd.stepping.stage.pictures.request_stages import SNAPSHOT, TracedStage, stages_of
from learnetcd.stepping.stage.reasons.requests import request_kind
from learnetcd.views.controller.target import Target
from learnetcd.views.pages.page import Heading, Page, TableRow
from learnetcd.views.pages.subject import Subject

V2_HANDLER = "learnetcd.etcd.api_v2.api:Api.handle"
V2_KEYS_HANDLER = "learnetcd.etcd.api_v2.keys:parse_request"
V3_HANDLER = "learnetcd.etcd.server.v3.handlers:V3Api._execute"
V3_READ_HANDLER = "learnetcd.etcd.server.v3.handlers:V3Api._execute_read"
READ_WORK = ("store.range", "store.txn", "result_of")
"""What reads the store, in the one other stage that has no trace event."""

SKIPS_HTTP = (
    "A real member parses the HTTP request here. The simulator skips that, and hands the "
    "request straight to the member."
)
UNTRACED_HTTP = "The member has parsed the HTTP request here. This code is not traced."
SKIPS_FILE = "A real member then writes its file and calls fsync, which the simulator skips."
NO_STAGE = "Only the stages that Why lists have code here. Select one of those."
NO_SNAPSHOT = 'none covers it yet; try the action "take snapshot"'


def add_stages(subject: Subject, page: Page) -> None:
    """Add a row for each stage of the pictured request, if there is one."""
    stages = _stages(subject)
    for target, stage in stages.items():
        page.add(TableRow(stage.text, target=target, label=stage.part))
    if not stages:
        return
    has_snapshot = any(stage.part == SNAPSHOT for stage in stages.values())
    covered = max(member.snapshot_index for member in subject.beat.after.members)
    awaits_snapshot = any(
        isinstance(stage.source, EntryApplied) and stage.source.index > covered
        for stage in stages.values()
    )
    if awaits_snapshot and not (has_snapshot or subject.session.is_live):
        page.add(TableRow(NO_SNAPSHOT, "dim", label=SNAPSHOT))
    page.add(Heading())


def code_of_selected_stage(subject: Subject) -> CodeView | None:
    """The function behind the selection, if that is a stage."""
    selected = subject.selected
    if selected is None or selected.kind != "stage":
        return None
    stage = _stages(subject).get(selected)
    if stage is None:
        return replace(NO_CODE, summary=NO_STAGE)
    session = subject.session.full()
    with session.lock:
        timeline = session.history.timeline
        if not isinstance(stage.source, str):
            code = code_of_event(timeline, stage.step, stage.member, stage.source)
        elif stage.name != "receive":
            code = code_of_call(timeline, stage.step, stage.member, stage.source, *READ_WORK)
        elif session.is_live:
            code = listing("", stage.source, UNTRACED_HTTP)
        else:
            offer = subject.offer_tiny_edition("an HTTP handler")
            code = replace(NO_CODE, summary=f"{SKIPS_HTTP} {offer}")
    if stage.part == WAL and not session.is_live:
        offer = subject.offer_tiny_edition("that")
        return replace(code, summary=f"{code.summary} {SKIPS_FILE} {offer}")
    return code


def _stages(subject: Subject) -> dict[Target, TracedStage]:
    """The stages by their targets, each of which has the ID of a tile as its name."""
    board = subject.beat.board
    if not (board and board.request and subject.controller):
        return {}
    session = subject.session
    assert isinstance(session, Session), "only its runs have boards"
    with session.lock:
        timeline = session.history.timeline
        record = timeline.world.clients.get(board.request)
        if record is None or record.is_connection_refused:
            return {}
        request = describe_request(record, timeline.world)
        stages = [_receipt(subject, record, request), *stages_of(timeline, record)]
    tiles = {(tile.row, tile.text): tile.id for tile in board.tiles}
    by_target = {}
    for stage in stages:
        row = stage.part if stage.member == record.member else member_name(stage.member)
        tile = tiles.get((row, stage.name), stage.name)
        by_target[Target("stage", name=tile)] = stage
    return by_target


def _receipt(subject: Subject, record: ClientRecord, request: str) -> TracedStage:
    """The first stage, with the method and the path of the HTTP request."""
    text = f"{member_name(record.member)} receives {request}"
    for client in subject.cluster.clients:
        if client.id == record.request_id and (pieces := client.exchange().asked):
            # HTTP/2 has a header in place of the request line, and a gRPC call is always a POST.
            line = pieces[0].data.decode(errors="replace").strip().replace(":path: ", "POST ")
            text += f" as {line}"
    return TracedStage("receive", HTTP, text, record.member, record.asked_in, _handler_of(record))


def _handler_of(record: ClientRecord) -> str:
    match record.request:
        case V3Request() if request_kind(record.request) in ("read", "local-read"):
            return V3_READ_HANDLER
        case V3Request():
            return V3_HANDLER
        case KeyRequest():
            return V2_KEYS_HANDLER
        case _:
            return V2_HANDLER
