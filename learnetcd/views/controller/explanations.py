"""The explanation shown when the user presses `?` on the selected target.

the proxy                           which member does it forward to, and which does it avoid?
the logs                            who can win, and what can still be lost?
an uncommitted entry                why isn't it committed?
a candidate                         why hasn't it won?
anything else                       why is it so?
"""

from dataclasses import replace

from learnetcd.errors import UserError
from learnetcd.stepping.session.explain.subjects import Explanation, Line, Subject
from learnetcd.stepping.session.real.read_only import ReadableSession
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.session.table_runs import table_of
from learnetcd.stepping.session.views import ClusterView, ProxyView
from learnetcd.stepping.simulator.log_tables import answers
from learnetcd.stepping.simulator.log_tables.outlook import outlook_of
from learnetcd.stepping.simulator.world import World
from learnetcd.view_model.target import Target

DIRECTOR = "etcd proxy/httpproxy/director.go"


def explain_target(session: ReadableSession, target: Target) -> Explanation:
    """Ask the session to explain a target. The members of a table go by their rows' names."""
    explanation = _explain_target(session, target)
    table = table_of(session.history.timeline) if isinstance(session, Session) else None
    if table is None:
        return explanation
    lines = [(sign, table.with_names(text), source) for sign, text, source in explanation.lines]
    return replace(explanation, title=table.with_names(explanation.title), lines=tuple(lines))


def _explain_target(session: ReadableSession, target: Target) -> Explanation:
    view = session.view()
    if target.kind == "proxy":
        return explain_proxy(view.proxy)
    subject = target_to_subject(target)
    full_session = session.full()
    world = full_session.history.timeline.world
    if target.kind == "logs":
        return explain_logs(world)
    explain = full_session.why_not if is_why_not_question(view, target) else full_session.why
    explanation = explain(subject)
    return replace(explanation, lines=(*explanation.lines, *_outlook_lines(world, target)))


def explain_logs(world: World) -> Explanation:
    """Explain who can win an election, and which entries can still be lost."""
    sentences = answers.describe_outlook(outlook_of(world))
    lines = tuple(_remark(sentence) for sentence in sentences)
    return Explanation("With these logs, if all members are up and connected:", lines)


def _outlook_lines(world: World, target: Target) -> list[Line]:
    """Return a line on whether the target entry can be lost, or the target member can win."""
    if target.kind not in ("entry", "member"):
        return []
    try:
        outlook = outlook_of(world)
        if target.kind == "entry" and target.index > outlook.committed:
            entries = outlook.range_of(target.member, target.index)
            return [_remark(answers.describe_entry(entries), "Raft §5.4")]
    except UserError:  # the logs do not decide it in this run, or the member lacks the entry
        return []
    is_voter = target.kind == "member" and target.member in outlook.logs
    logs_differ = len(set(outlook.logs.values())) > 1
    if is_voter and logs_differ:
        return [_remark(answers.describe_candidate(outlook, target.member), "Raft §5.4.1")]
    return []


def _remark(sentence: str, citation: str = "") -> Line:
    """Build a line without a sign, which is neither a reason for ("+") nor against ("-")."""
    return " ", sentence, citation


def explain_proxy(proxy: ProxyView | None) -> Explanation:
    """Explain which member the proxy forwards to, and why it avoids others."""
    if proxy is None:
        raise UserError("There is no proxy in this run.")
    if proxy.endpoints:
        title = f"Why the proxy forwards to {proxy.endpoints[0]}"
        order = "It got the member list from one of the members, and tries them in random order."
        lines = [("+", f"{order} Current order: {', '.join(proxy.endpoints)}.", DIRECTOR)]
    else:
        title = "Why the proxy has no endpoint"
        lines = [("-", "No member has given it the cluster's client URLs.", DIRECTOR)]
    lines += [
        ("-", f"{name} failed ({reason}), so the proxy skips it for a few seconds.", DIRECTOR)
        for name, reason in proxy.avoided
    ]
    lines += [_remark(f"{request} is waiting for {name}.") for request, name in proxy.under_way]
    return Explanation(title, tuple(lines))


def target_to_subject(target: Target) -> Subject:
    """Convert a target to the session's `Subject`."""
    match target.kind:
        case "entry":
            return Subject.entry(target.member, target.index)
        case "vote":
            return Subject.vote(target.member)
        case "timer":
            return Subject.timer(target.member)
        case "term":
            return Subject.term(target.index)
        case "message":
            return Subject.message(*target.link, target.index, target.copy)
        case "client":
            return Subject.client(target.index)
        case "revision":
            return Subject.revision(target.member, target.index)
        case "lease":
            return Subject.lease(target.member, target.index)
        case "event":
            return Subject.event(target.event)
        case _:
            return Subject.role(target.member)


def is_why_not_question(view: ClusterView, target: Target) -> bool:
    """Whether the question is why something has *not* happened."""
    member = next((candidate for candidate in view.members if candidate.id == target.member), None)
    if member is None:
        return False
    if target.kind == "entry":
        return target.index > member.commit_index
    return target.kind == "member" and "candidate" in member.role
