"""The code of a step with notes in words, as the full edition shows it.

The notes describe the released code. A step that has run any other function, which may have changed
what a line means, gets plain values instead.
"""

import ast
import posixpath
import re
from collections.abc import Sequence
from dataclasses import replace
from functools import cache, lru_cache

from learnetcd.tiny import raft as released_raft
from learnetcd.tiny.raft import Entry
from learnetcd.tiny_stepper.drawing.excerpts import notes
from learnetcd.tiny_stepper.drawing.excerpts.excerpt import Note, excerpt, listed
from learnetcd.tiny_stepper.drawing.frames.drawing import command_text
from learnetcd.tiny_stepper.narration.captions.words import receivers_of, short
from learnetcd.tiny_stepper.narration.step import Step
from learnetcd.tiny_stepper.simulator.client import Request
from learnetcd.tiny_stepper.simulator.loading.sources import Sources, released_sources
from learnetcd.view_model.code import Call, CodeView
from learnetcd.view_model.code.tracer import Function, parse_source
from learnetcd.view_model.code.view import MAX_CALLERS
from learnetcd.view_model.facts.meters import majority

WHAT_THEY_LACK = "what they lack"


def noted_code(step: Step, calls: Sequence[Call], sources: Sources) -> tuple[CodeView, Call] | None:
    """Show the call that a step is about, if there are notes for it."""
    if step.failures or not (sources.is_ours or _is_as_released(step, calls, sources)):
        return None
    is_input = step.cause in ("tick", "message", "proposal")
    try:
        view = _of_raft(step, calls) if is_input else _of_server(step, calls)
    except notes.NotCalledError:  # a copy has renamed the class
        return None
    if view is None:
        return None
    call = next(call for call in reversed(calls) if call.qualified_name == view.function)
    return replace(view, function=call.function, callers=call.callers[-MAX_CALLERS:]), call


def _is_as_released(step: Step, calls: Sequence[Call], sources: Sources) -> bool:
    """Whether the notes are true of a step in code that has been edited, perhaps elsewhere."""
    if sources.raft or sources.member or step.violations:
        return False
    # An earlier step may have lost a vote, or have acknowledged an entry that is not on disk.
    if any(call.function == "handle_vote_request" for call in calls):
        return False
    for peer, index in (step.new.match_index or {}).items():
        if peer not in step.after or step.after[peer].durable.last_index < index:
            return False
    if step.packet and not _has_released_fields(step.packet.message.body):
        return False
    if any(call.function == "send_append" for call in calls) and _has_edited_limit(sources):
        return False
    return all(_is_released(call.definition) for call in calls)


def _has_edited_limit(sources: Sources) -> bool:
    """`MAX_ENTRIES = 0` keeps a leader from sending any entry, without editing a function."""
    own, released = (
        re.findall(r"^MAX_ENTRIES\b.*", each.texts[each.paths["raft"]], re.MULTILINE)
        for each in (sources, released_sources())
    )
    return own != released


def _has_released_fields(body: object) -> bool:
    """A field that the code only matches by position can be renamed without editing a function."""
    released = getattr(released_raft, type(body).__name__, None)
    return getattr(body, "__match_args__", ()) == getattr(released, "__match_args__", None)


@lru_cache(maxsize=512)
def _is_released(function: Function) -> bool:
    return ast.dump(function) in _released_functions()


@cache
def _released_functions() -> set[str]:
    sources = map(parse_source, released_sources(layers=True).texts.values())
    return {ast.dump(function) for source in sources for function in source.functions.values()}


def _of_raft(step: Step, calls: Sequence[Call]) -> CodeView | None:
    inputs = (call for call in calls if call.qualified_name == "Member.step")
    if sum(not call.has_run("super().step") for call in inputs) != 1:
        return None
    raft = _raft_step(step, calls)
    kind = type(raft.body).__name__
    if kind == "InstallSnapshot" and raft.call_of("handle_snapshot"):
        return notes.handle_snapshot(raft)
    if step.effect == "snapshot":
        return None
    if raft.call_of("reject_old_request") or step.effect == "deposed":
        return notes.compare_terms(raft)
    if raft.call_of("start_election") and step.effect == "timeout":
        return notes.start_election(raft)
    if kind == "RequestVote":
        return notes.handle_vote_request(raft)
    if kind == "AppendEntries":
        return _of_append(step, raft)
    if raft.body and step.new.term > step.old.term:
        return notes.compare_terms(raft)
    if kind == "RequestVoteReply" or step.effect == "elected":
        return notes.count_vote(raft)
    if kind == "AppendEntriesReply":
        is_routine = step.received[0].answers_heartbeat
        if raft.call_of("advance_commit") and (step.committed or not (is_routine or step.shown)):
            return notes.advance_commit(raft)
        return notes.handle_append_reply(raft, answers_heartbeat=is_routine)
    if raft.call_of("propose") and step.new.leader and (source := raft.body or step.gate):
        command = command_text(source.command)
        if _has_peer_without(step, step.old.log.last_index):  # it may get a snapshot instead
            repair = Note("self.broadcast_append(", raft.describe_broadcast(WHAT_THEY_LACK))
            return notes.propose(raft, command, repair)
        return notes.propose(raft, command)
    if raft.call_of("tick") and step.new.role == "leader":
        is_retry = _has_peer_without(step, step.new.log.last_index)
        return notes.tick(raft, WHAT_THEY_LACK if is_retry else "a heartbeat")
    return None


def _has_peer_without(step: Step, index: int) -> bool:
    """Whether a leader has yet to get an entry to one of its peers."""
    return any(next_index <= index for next_index in (step.new.next_index or {}).values())


def _of_append(step: Step, raft: notes.RaftStep) -> CodeView:
    if step.effect == "commit":
        return notes.learn_commit(raft)
    call = raft.call_of("handle_append")
    is_rejected = call and call.has_run("AppendEntriesReply(False")
    if raft.body.entries or is_rejected or step.received[0].is_probe:
        return notes.handle_append(raft)
    return notes.follow(raft, is_heartbeat=True)


def _raft_step(step: Step, calls: Sequence[Call]) -> notes.RaftStep:
    def describe_sending(_kind: str, deed: str, _noun: str) -> str:
        return notes.AFTER_FSYNC.format(deed=deed) if step.is_syncing else deed

    message = step.received[0].message if step.received else None
    return notes.RaftStep(
        name=step.name,
        peers=[name for name in step.roster if name != step.name],
        quorum=step.new.quorum or majority(len(step.roster)),
        old=step.old,
        new=step.new,
        votes=step.new.voters or (),
        saved=_as_on_tiles(step.appended),
        calls=calls,
        sender=message.sender if message else "",
        term=message.term if message else 0,
        body=message.body if message else None,
        describe_sending=describe_sending,
    )


def _as_on_tiles(entries: Sequence[Entry]) -> list[Entry]:
    return [replace(entry, command=command_text(entry.command)) for entry in entries]


def _of_server(step: Step, calls: Sequence[Call]) -> CodeView | None:
    """The steps around Raft: starting, syncing, and serving a client."""

    def show(function: str, *noted: Note, arguments: str = "") -> CodeView | None:
        for call in reversed(calls):
            if call.qualified_name == function:
                is_rest = bool(call.resumed_at)  # the lines before that ran in an earlier step
                view = excerpt(call, step.name, *noted, arguments=arguments, only_noted=is_rest)
                view = replace(view, whole_lines=view.lines) if is_rest else view
                return view if any(line.is_decisive for line in view.lines) else None
        return None

    match step.cause:
        case "start":
            timer = Note("nursery.start_soon(", "starts its timer", is_decisive=False)
            return show(
                "Member.run", timer, Note("async for item", "waits for a tick or a message")
            )
        case "restart":
            return show("Wal.recover", notes.recovered(step.new))
        case "fsync" if step.saved and step.new.durable.snapshot == step.old.durable.snapshot:
            write = Note("file.write(", listed(_as_on_tiles(step.saved)))
            sync = notes.synced(step.name, releases_ack=bool(receivers_of(step, "ack")))
            return show("write_and_sync", write, sync)
        case "request" if step.request and step.request.verb != "watch":
            note = _serving(step, step.request)
            return show("handle_key", note, arguments=short(step.request.label))
        case "response" if step.request and step.request.verb != "watch":
            note = Note(
                "await connection.respond(", f"responds: {short(step.request.response.text)}"
            )
            handler = "handle_key" if step.request.response.state == "ok" else "handle_client"
            return show(handler, note, arguments=short(step.request.label))
    return None


def _serving(step: Step, request: Request) -> Note:
    if not request.is_local:
        return notes.SUBMITTED
    key = posixpath.normpath(f"/{request.key}").lstrip("/")  # as `parse_request` does
    value = step.new.store.get(key)
    contents = f"no key {short(key)}" if value is None else f"{short(key)}={short(value)}"
    return notes.local_read(step.name, contents)
