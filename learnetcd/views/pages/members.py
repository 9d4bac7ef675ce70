"""The sections about one process: a member's Raft state and its tasks, and the proxy."""

from learnetcd.stepping.session.views import Mark, MemberView, PeerView
from learnetcd.view_model.target import Target
from learnetcd.views.figures.canvas.symbols import (
    after_crash_text,
    role_label,
    timer_text,
    votes_text,
)
from learnetcd.views.pages.page import Heading, Page, Style, TableRow
from learnetcd.views.pages.subject import Subject

MAX_ENTRIES = 100
"""How many entries are listed before the last one or the selected one, and after the latter."""
ACCURATE_CLOCK_RATE = 1000
VOTES = {True: "yes", False: "no", None: "no response"}
MARKS: dict[Mark, tuple[str, Style]] = {
    Mark.STORED: ("in memory", "warn"),
    Mark.DURABLE: ("on disk", "durable"),
    Mark.COMMITTED: ("committed", "good"),
    Mark.APPLIED: ("applied", "good"),
}
NO_TASKS = (
    "A simulated member has no tasks: the simulator calls it as a function, with one input at a "
    "time. To see real members' tasks, run learnetcd tui --live."
)


def build_state(subject: Subject, page: Page) -> None:
    """The member's role, vote, timer and indexes, what it knows about the others, and its log."""
    member = subject.member_view
    page.heading = f"{member.name}: {role_label(member)}"
    target = Target("member", member.id)
    for text in _knowledge(subject, member):
        page.add(TableRow(text, "", target))
    if member.clock_rate != ACCURATE_CLOCK_RATE:
        page.add(TableRow(f"clock ×{member.clock_rate / ACCURATE_CLOCK_RATE:g}", "warn", target))
    vote = f"voted for {subject.name_of(member.vote)}" if member.vote else "has not voted"
    page.add(TableRow(f"term {member.term}", "", Target("term", member.id, member.term)))
    page.add(TableRow(vote, "", Target("vote", member.id)))
    for alarm in member.alarms or ():
        page.add(TableRow(f"alarm {alarm}", "warn", target))
    if not member.reports_log:
        page.say("It does not report its timers or its log.", "dim")
        return
    page.add(TableRow(timer_text(member), "timer", Target("timer", member.id)))
    _add_log(subject, page)


def _knowledge(subject: Subject, member: MemberView) -> list[str]:
    if not member.alive:
        return [after_crash_text(member)]
    applied = member.applied_index if member.reports_applied_index else "unknown"
    last = f"last index {member.last_index}, " if member.reports_log else ""
    texts = [f"{last}commit {member.commit_index}, applied {applied}"]
    if member.votes:
        tally = (f"{subject.name_of(voter)} {VOTES[vote]}" for voter, vote in member.votes)
        texts.append(f"{votes_text(member)}: {', '.join(tally)}")
    elif member.role == "leader":
        texts += [_peer_text(subject, peer) for peer in member.peers]
    elif member.leader:
        texts.append(f"follows {subject.name_of(member.leader)}")
    else:
        texts.append("knows no leader")
    return texts


def _peer_text(subject: Subject, peer: PeerView) -> str:
    text = f"{subject.name_of(peer.member)}: match {peer.match_index}, next {peer.next_index}"
    if peer.mode != "replicate":
        text += f", {peer.mode}"
    return f"{text}, paused" if peer.paused else text


def _add_log(subject: Subject, page: Page) -> None:
    """The member's entries, each with how far it has come."""
    member = subject.member_view
    page.add(Heading("Log"))
    if member.first_index > 1:
        page.say(f"A snapshot replaces entries 1 to {member.first_index - 1}.", "dim")
    middle = min(member.last_index, subject.selected_index("entry") or member.last_index)
    last = min(member.last_index, middle + MAX_ENTRIES)
    for entry in member.entries(max(1, middle - MAX_ENTRIES), last):
        target = Target("entry", member.id, entry.index)
        text = entry.text.removeprefix(f"{subject.cluster.api} ")
        label = f"{entry.index} term {entry.term}"
        note, style = MARKS[entry.mark]
        if entry.conflicts:
            note = "conflicts with a committed entry"
            style = "warn"
        page.add(TableRow(text, "", target, label, note=note, note_style=style))
    if not member.last_index:
        page.say("no entries yet", "dim")


def build_tasks(subject: Subject, page: Page) -> None:
    """A real member's tree of tasks, after the inputs that wait at its gates for the next step."""
    member = subject.member_view
    work = member.work()
    if not work.tasks:
        text = f"{NO_TASKS} {subject.offer_tiny_edition('trio tasks')}"
        if not member.alive:
            text = f"{member.name} is down, so it has no tasks."
        if subject.cluster.is_part:
            text = f"{member.name} runs in another process, so its tasks are not visible from here."
        page.say(text, "dim")
        return
    page.heading = f"{member.name}'s tasks, and what each is waiting for"
    for gate, about in work.gates:
        page.say(f"held at {gate}: {about}", "key")
    for task in work.tasks:
        name = "  " * task.depth + task.name
        place = f"{task.where}  {task.line}"
        page.add(TableRow(task.waits_for, "timer", label=name, label_style="", note=place))


def build_proxy(subject: Subject, page: Page) -> None:
    """The proxy's endpoints, those that it skips, and its pending requests."""
    proxy = subject.cluster.proxy
    if proxy is None:
        page.say("There is no proxy in this run.", "dim")
        return
    page.heading = f"Proxy at {proxy.url}"
    target = Target("proxy")
    page.add(TableRow(f"tries {', '.join(proxy.endpoints) or 'no endpoints'}", "", target))
    for name, reason in proxy.avoided:
        page.add(TableRow(f"skips {name}: {reason}", "warn", target))
    page.add(Heading("Requests in progress" if proxy.under_way else "No request is in progress"))
    for request, name in proxy.under_way:
        page.say(f"{request} → {name}" if name else request)
