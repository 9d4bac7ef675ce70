"""Disk: the records of a member's WAL in words, and how far they are synced.

    ● term 1, vote S2
    ● entry 1 (term 1): x=1          just synced
    ── fsync: a crash keeps what is above ──────
    ○ entry 2 (term 1): y=2  written, not synced

A record's bytes are a page of their own.
"""

from dataclasses import replace

from learnetcd.etcd.raft.entry import Snapshot
from learnetcd.stepping.session.build_views.marks import entry_records
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.session.views import MemberView, RecordView
from learnetcd.stepping.simulator.disks import backend_commits
from learnetcd.stepping.simulator.world_queries import stored_state
from learnetcd.stepping.stage.pictures.contents import v2_contents, v3_contents
from learnetcd.util.text import count
from learnetcd.view_model.model import Frame
from learnetcd.view_model.target import Target
from learnetcd.views.figures.canvas.symbols import after_crash_text
from learnetcd.views.pages.dump import dump
from learnetcd.views.pages.page import Heading, Page, PageDivider, Style, TableRow
from learnetcd.views.pages.subject import Subject

MAX_RECORDS = 100
MAX_RECORD_LINES = 4
"""Enough for a long key in a narrow pane. Only a long value is cut."""
MAX_OUTCOME_LINES = 4
SMALL_STEPS = 'To stop before an fsync, use the action "step by a single effect" (e).'


def build(subject: Subject, page: Page) -> None:
    """The records from oldest to newest, what a crash would leave, and the files."""
    member = subject.member_view
    page.heading = f"{member.name}'s write-ahead log (WAL)"
    records = member.records(MAX_RECORDS)
    news = _news(subject)
    for record in records:
        if record.synced:
            note = news.get(_entry_id(record), "")
            row = _row(subject, record, "strong" if note else "")
            page.add(replace(row, label="●", label_style="durable", note=note, note_style="good"))
            _add_snapshot_keys(subject, record, page)
    if not page.blocks:
        page.add(TableRow("nothing is synced yet", "dim", depth=1))
    page.add(PageDivider("fsync: a crash keeps what is above"))
    unsynced = [record for record in records if not record.synced] or _buffered_records(member)
    for record in unsynced:
        row = _row(subject, record, "warn")
        page.add(replace(row, label="○", note="written, not synced", note_style="warn"))
    if not unsynced:
        page.add(TableRow("no record is waiting for an fsync", "dim", depth=1))
    page.anchor_last_row()
    for record in records:
        index, _ = _entry_id(record)
        if index and index == subject.selected_index("entry"):
            page.cursor = _target(member, record)
    page.add(Heading())
    outcome = after_crash_text(member)
    page.add(TableRow(f"{outcome[0].upper()}{outcome[1:]}.", max_lines=MAX_OUTCOME_LINES))
    _add_database(subject, page)
    if subject.has_keys and not subject.cluster.is_part:
        page.say(SMALL_STEPS, "dim")
    if files := member.files():
        page.add(Heading("Files"))
    for file in files:
        page.add(TableRow(file.name, note=file.about))


def _add_database(subject: Subject, page: Page) -> None:
    """List what a simulated member's latest backend commit has saved, if it has made one."""
    session = subject.session
    member = subject.member_view
    if not isinstance(session, Session):
        return
    with session.lock:
        world = session.history.timeline.world
        saved = world.machine(member.id).database.saved
        if saved is not None:
            saved = backend_commits.latest(saved, stored_state(world, member.id).snapshot)
    if saved is not None:
        keys = ", ".join(v3_contents(saved.store)) or "no keys"
        page.add(Heading(f"{member.name}'s database"))
        text = f"consistent index {saved.store.consistent_index}: {keys}"
        page.add(TableRow(text, max_lines=MAX_OUTCOME_LINES))
        if subject.beat.topic == "backend":  # a short pane would otherwise show only the WAL
            page.anchor_last_row()


def _add_snapshot_keys(subject: Subject, record: RecordView, page: Page) -> None:
    """If a record marks a snapshot, list the keys in its file. Attached servers report none."""
    session = subject.session
    position = record.position
    if position is None or position.command is not None or not isinstance(session, Session):
        return
    with session.lock:
        disk = session.history.timeline.world.disk(subject.member_view.id)
        written = [one for _, one in disk.last_records(MAX_RECORDS) if isinstance(one, Snapshot)]
    snapshot = next((one for one in written if one.index == position.index), None)
    if snapshot is not None:
        keys = ", ".join(v2_contents(snapshot.state) + v3_contents(snapshot.v3)) or "no keys"
        page.add(TableRow(f"its file holds {keys}", depth=1, max_lines=MAX_OUTCOME_LINES))


def _row(subject: Subject, record: RecordView, style: Style) -> TableRow:
    """Selecting a long record shows all of it."""
    target = _target(subject.member_view, record)
    max_lines = None if target in (None, subject.selected) else MAX_RECORD_LINES
    return TableRow(_in_words(record), style, target, max_lines=max_lines)


def build_record(subject: Subject, page: Page) -> None:
    """The bytes of the selected record, field by field."""
    member = subject.member_view
    for record in member.records(MAX_RECORDS):
        if record.data and _target(member, record) == subject.selected:
            place = "" if record.offset is None else f" at offset {record.offset:#x}"
            size = count(len(record.data), "byte")
            page.heading = f"Record {record.number} of {member.name}'s WAL: {size}{place}"
            page.say(_in_words(record))
            page.add(dump(record.pieces()))
            return
    page.say(f"{member.name}'s WAL does not have the selected record.", "dim")


def _target(member: MemberView, record: RecordView) -> Target | None:
    """An attached server does not report its records' bytes, so they cannot be opened."""
    return Target("record", member.id, record.number) if record.data else None


def _in_words(record: RecordView) -> str:
    position = record.position
    if position is None:
        return record.text
    entry = f"entry {position.index} (term {position.term})"
    if position.command is None:
        return f"snapshot up to {entry}"
    return f"{entry}: {position.command}"


def _entry_id(record: RecordView) -> tuple[int, int]:
    """The index and the term, or zeros if the record is not an entry."""
    if record.position is None or record.position.command is None:
        return 0, 0
    return record.position.index, record.position.term


def _news(subject: Subject) -> dict[tuple[int, int], str]:
    """A note for each entry that has become durable in the beat, by its index and term."""

    def states(frame: Frame) -> dict[tuple[int, int], str]:
        logs = (member.log for member in frame.members if member.id == subject.member)
        return {(tile.index, tile.term): tile.state for tile in next(logs, ())}

    if not isinstance(subject.session, Session):
        return {}  # the earlier frames of attached servers have no logs
    before = states(subject.beat.before)
    notes = {}
    for entry, state in states(subject.beat.after).items():
        if state != "memory" and entry not in before:
            notes[entry] = "just written and synced"
        elif state != "memory" and before[entry] == "memory":
            notes[entry] = "just synced"
    return notes


def _buffered_records(member: MemberView) -> list[RecordView]:
    """A real member buffers its records until the fsync, so they are not in its file yet."""
    if not (member.alive and member.unsynced_records):
        return []
    first = max(member.durable_index, member.last_index - MAX_RECORDS) + 1
    records = list(entry_records(member.entries(first, member.last_index), member.durable_index))
    if member.unsynced_records > len(records):
        records.append(RecordView("term, vote and commit index", synced=False))
    return records
