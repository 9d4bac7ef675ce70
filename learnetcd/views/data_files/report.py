"""The report that `learnetcd replay` prints for a member's files. It never contains values."""

import textwrap
from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from heapq import nlargest
from itertools import groupby

from learnetcd.etcd.etcdctl.v3.commands.cluster import format_size
from learnetcd.etcd.kubernetes.keys import PREFIX
from learnetcd.etcd.kubernetes.objects import shorten
from learnetcd.etcd.storage.versions import UNKNOWN, release_name
from learnetcd.util.text import count, printable
from learnetcd.views.data_files.contents import DataFiles
from learnetcd.views.data_files.database import DatabaseIndex
from learnetcd.views.data_files.entries import describe_membership_change
from learnetcd.views.data_files.key_index import KeyIndex
from learnetcd.views.data_files.paths import numbers_in_name
from learnetcd.views.data_files.redaction import Redaction, without_credentials
from learnetcd.views.data_files.verdict import headline, list_findings
from learnetcd.views.data_files.wal_index import Term, WalIndex

WIDTH = 74
LABEL_WIDTH = 12
MAX_KEY_CHARACTERS = 200
TOP_KEYS = 5
RECENT_EVENTS = 10


def report_lines(
    files: DataFiles, redaction: Redaction, *, lists_all_events: bool = False
) -> list[str]:
    """The whole report. By default, long lists of terms and changes keep only their end."""
    limit = None if lists_all_events else RECENT_EVENTS
    terms = _keep_recent([*_terms(files), *_overwrites(files.wal)], limit)
    sections = {
        f"{files.paths.given}: an etcd {files.paths.kind}": list(_overview(files)),
        "Terms and elections (a WAL records this member's votes, but not who won)": terms,
        "Membership changes": _keep_recent(list(_membership_changes(files)), limit),
        f"Members, according to {files.members_source}": list(_members(files)),
        **_key_sections(files, redaction),
    }
    lines = _section(headline(files), _findings(files))
    for title, body in sections.items():
        if body:
            lines += ["", *_section(title, body)]
    return [printable(line) for line in lines]


def format_key(key: bytes) -> str:
    """A key, printable and of limited length."""
    start = key[: 4 * MAX_KEY_CHARACTERS]  # a character has at most four bytes
    return shorten(start.decode(errors="backslashreplace"), MAX_KEY_CHARACTERS)


def describe_vote(files: DataFiles, vote: int) -> str:
    """What this member did in an election."""
    if files.wal.metadata and vote == files.wal.metadata.node_id:
        return "was a candidate"
    return f"voted for {files.name_of(vote)}" if vote else "has no recorded vote"


def _section(title: str, body: Iterable[str]) -> list[str]:
    return [title, *(f"  {line}" for line in body)]


def _keep_recent(lines: list[str], limit: int | None) -> list[str]:
    if limit is None or len(lines) <= limit + 1:  # the note would itself take a line
        return lines
    return [
        f"({len(lines) - limit:,} earlier lines; `replay --narrate` lists all)",
        *lines[-limit:],
    ]


def _span(first: int, last: int, singular: str = "entry", plural: str = "entries") -> str:
    return f"{singular} {first:,}" if first == last else f"{plural} {first:,} to {last:,}"


def _findings(files: DataFiles) -> Iterator[str]:
    for text, advice in list_findings(files):
        paragraphs = text.split("\n")
        if advice:
            paragraphs.append(f"What to do: {advice}")
        for paragraph in paragraphs:
            indent = "  " if paragraph.startswith("What to do") else ""
            lines = textwrap.wrap(paragraph, WIDTH - len(indent), break_on_hyphens=False)
            yield from (indent + line for line in lines)


def _overview(files: DataFiles) -> Iterator[str]:
    for label, text in _facts(files):
        first, *rest = textwrap.wrap(text, WIDTH - LABEL_WIDTH) or [""]
        yield f"{label:<{LABEL_WIDTH}}{first}"
        yield from (" " * LABEL_WIDTH + line for line in rest)


def _facts(files: DataFiles) -> Iterator[tuple[str, str]]:
    wal = files.wal
    database = files.database
    if files.release != UNKNOWN:
        yield "format", release_name(files.release)
    if wal.metadata:
        member = wal.metadata.node_id
        name = f"{files.names[member]}, " if files.names.get(member) else ""
        yield "member", f"{name}ID {member:x}, in cluster {wal.metadata.cluster_id:x}"
        yield "log", _describe_log(wal) + _describe_kept_files(files)
    if wal.votes:
        lags = " (etcd saves it lazily)" if files.applied_index > wal.state.commit else ""
        yield "hard state", f"term {wal.state.term:,}, commit index {wal.state.commit:,}{lags}"
    if files.snapshots:
        newest, *older = files.snapshots
        more = f", and {len(older)} older" if older else ""
        yield "snapshot", f"at index {newest.index:,} in term {newest.term:,}{more}"
    if database and database.has_header:
        yield from _database_facts(files, database)
    if files.v2_keys:
        yield "v2 keys", f"{len(files.v2_keys):,} in the snapshot"
    elif files.snapshots and not database:
        yield "keys", "no v2 keys; a .snap file never has the v3 keys, which are in snap/db"


def _describe_log(wal: WalIndex) -> str:
    entries = "no entries"
    if wal:
        first = wal.indexes[0]
        last = wal.indexes[-1]
        entries = _span(first, last)
        if absent := last - first + 1 - len(wal):
            entries += f" (without {absent:,} of them)"
    return f"{entries}, in {count(len(wal.paths), 'WAL file')} ({format_size(wal.size)})"


def _describe_kept_files(files: DataFiles) -> str:
    """Explain several WAL files of which etcd can purge none."""
    if len(files.wal.paths) < 2:
        return ""
    _, second_start = numbers_in_name(files.wal.paths[1])
    if files.snapshots and files.snapshots[0].index > second_start:
        return ""
    return "; whatever --max-wals says, etcd keeps each file until a snapshot covers it"


def _database_facts(files: DataFiles, database: DatabaseIndex) -> Iterator[tuple[str, str]]:
    yield "database", _describe_database(database)
    yield "revision", _describe_revision(database, files.unapplied_writes)
    yield "v3 keys", _describe_keys(database)
    if database.users or database.is_auth_enabled:
        state = "enabled" if database.is_auth_enabled else "disabled"
        yield "auth", f"{state}, {count(database.users, 'user')}"
    for alarm in database.alarms:
        kind = getattr(alarm.alarm, "name", alarm.alarm)
        yield "ALARM", f"{kind} on {files.name_of(alarm.memberID)}"
    if database.has_changed:
        yield "in use", "etcd wrote during the reading, so the figures are approximate"


def _describe_database(database: DatabaseIndex) -> str:
    pages = database.used_bytes + database.free_bytes  # the size that `endpoint status` reports
    text = format_size(pages or database.size)
    if database.used_bytes:
        text += f" ({format_size(database.used_bytes)} in use)"
    text += f", last saved at entry {database.applied_index:,}"
    if database.cluster_version:
        text += f", cluster version {database.cluster_version}"
    if pages and not database.has_checksum and format_size(pages) != format_size(database.size):
        text += f"; the file has {format_size(database.size)}, because etcd extends it in advance"
    return text


def _describe_revision(database: DatabaseIndex, unapplied_writes: int) -> str:
    compacted = database.keys.compacted
    compaction = f"compacted at {compacted:,}" if compacted else "never compacted"
    text = f"{database.revision:,}, {compaction}"
    if unapplied_writes:
        text += f"; {count(unapplied_writes, 'later write')} in the WAL may raise it"
    return text


def _describe_keys(database: DatabaseIndex) -> str:
    totals = database.keys.totals.values()
    live = sum(key.size is not None for key in totals)
    values = format_size(sum(key.total_bytes for key in totals))
    versions = f"{count(len(database.keys), 'stored version')} ({values} of values)"
    text = f"{live:,}, with {versions} and {count(database.leases, 'lease')}"
    if database.damage:
        text += "; read only as far as it is intact"
    return text


def _terms(files: DataFiles) -> Iterator[str]:
    """Yield a line for each term. Consecutive terms with no entries and the same vote share one."""
    wal = files.wal

    def entries_and_vote(term: Term) -> tuple[range, int]:
        return term.positions, term.vote  # all empty ranges are equal

    rows = []
    for (positions, vote), group in groupby(wal.list_terms(), entries_and_vote):
        terms = [term.number for term in group]
        entries = "no entries"
        action = f"this member {describe_vote(files, vote)}"
        if positions:
            entries = _span(wal.indexes[positions[0]], wal.indexes[positions[-1]])
        if terms == [1]:  # a restore writes a vote, although nobody voted
            action = "the initial members, without an election"
        rows.append((_span(terms[0], terms[-1], "term", "terms"), entries, action))
    term_width = max((len(term) for term, _, _ in rows), default=0)
    entries_width = max((len(entries) for _, entries, _ in rows), default=0)
    for term, entries, action in rows:
        yield f"{term:<{term_width}}  {entries:<{entries_width}}  {action}"


def _overwrites(wal: WalIndex) -> Iterator[str]:
    for first, last, by_term, is_forced in wal.overwrites[-RECENT_EVENTS:]:
        # In a cluster of one, --force-new-cluster leaves no trace, so a leader is never named.
        cause = "--force-new-cluster" if is_forced else f"The log of term {by_term:,}"
        yield f"{cause} replaced the uncommitted {_span(first, last)}."


def _membership_changes(files: DataFiles) -> Iterator[str]:
    for entry in files.wal.membership_changes:
        label = f"entry {entry.index:,}"
        text = describe_membership_change(entry, files.name_of).text
        if entry.index > files.known_commit_index:
            text += ", not known to be committed"
        yield f"{label:<8}  {text}"
    if files.wal and not files.wal.membership_changes:
        yield "None in these entries."


def _members(files: DataFiles) -> Iterator[str]:
    names = [files.names.get(member.id) or "(no name)" for member in files.members]
    name_width = max(map(len, names), default=0)
    for member, name in zip(files.members, names, strict=True):
        urls = ", ".join(map(without_credentials, member.peer_urls))
        if member.is_learner:
            urls += " (learner)"
        yield f"{member.id:>16x}  {name:<{name_width}}  {urls}"


def _key_sections(files: DataFiles, redaction: Redaction) -> dict[str, list[str]]:
    """Return the sections on the largest and busiest keys. Without a v3 store, use the log too."""

    def show_key(key: bytes) -> str:
        return format_key(redaction.key(key))

    sections = {}
    if keys := files.keys:
        sizes = ((key.key, key.size) for key in keys.totals.values() if key.size is not None)
        sections["Largest keys"] = [
            f"{format_size(size):>7}  {show_key(key)}" for key, size in _top(sizes)
        ]
    if keys and keys.unit == "revision":
        sections["Busiest keys, by stored versions"] = _busiest_keys(keys, show_key)
        sections["Largest prefixes, with all stored versions"] = _prefixes(keys, show_key)
        return sections
    if not keys:
        sections["Largest values in the log"] = [
            f"{format_size(size):>7}  {show_key(key)}"
            for key, size in _top(files.largest_writes.items())
        ]
    sections["Busiest keys, by write requests in the log"] = [
        f"{number:>7,}  {show_key(key)}"
        for key, number in _top(files.write_requests.items())
        if number > 1
    ]
    return sections


def _top(figures: Iterable[tuple[bytes, int]]) -> list[tuple[bytes, int]]:
    return nlargest(TOP_KEYS, figures, key=lambda pair: pair[1])


def _busiest_keys(keys: KeyIndex, show_key: Callable[[bytes], str]) -> list[str]:
    lines = []
    for key, versions in _top((totals.key, totals.versions) for totals in keys.totals.values()):
        if versions > 1:
            note = " (deleted)" if keys.totals[key].size is None else ""
            lines.append(f"{versions:>7,}  {show_key(key)}{note}")
    return lines or ["No key has more than one."]


def _prefixes(keys: KeyIndex, show_key: Callable[[bytes], str]) -> list[str]:
    """Totals for each top-level folder, which for Kubernetes is each resource."""
    sizes: Counter[bytes] = Counter()
    live: Counter[bytes] = Counter()
    for key, totals in keys.totals.items():
        start = len(PREFIX) if key.startswith(PREFIX) else 1  # skip a leading slash
        slash = key.find(b"/", start)
        if slash >= 0:
            prefix = key[: slash + 1]
            sizes[prefix] += totals.total_bytes
            if totals.size is not None:
                live[prefix] += 1
    if len(sizes) <= 1:
        return []
    return [
        f"{format_size(size):>7}  {show_key(prefix)} ({count(live[prefix], 'key')})"
        for prefix, size in _top(sizes.items())
    ]
