"""The pages that attached servers cannot fill. They are not offered, and never drawn as empty."""

from learnetcd.stepping.session.real.member_status import MAX_KEYS, MAX_V3_KEYS
from learnetcd.stepping.session.real.read_only import ReadableSession, ReadOnlySession
from learnetcd.views.pages.subject import Subject

NEVER_REPORTED = ("messages", "safety", "tasks", "proxy", "run")
TRACED = {"code": "the code that it runs", "disk": "its log or its disk", "clients": "its requests"}
"""What only a trace stream reports."""
ABOUT_A_MEMBER = ("store", "disk", "state")


def is_offered(name: str, session: ReadableSession) -> bool:
    """Whether a page or a picture has anything to show. Only attached servers may have nothing."""
    if not isinstance(session, ReadOnlySession):
        return True
    traces = [member.reports_log for member in session.view().members]
    if name == "logs":
        return all(traces)
    if name == "next":
        return bool(session.held_gates())
    return any(traces) if name in TRACED else name not in NEVER_REPORTED


def store_limits(subject: Subject) -> str:
    """What an attached member's store may have beyond what is listed."""
    if not isinstance(subject.session, ReadOnlySession):
        return ""
    if subject.member_view.reports_log:
        return f"A status report has at most {MAX_V3_KEYS} v3 keys and {MAX_KEYS} v2 keys."
    limits = f"At most {MAX_KEYS} keys are read, and no leases, v3 watchers or earlier versions."
    remarks = [subject.member_view.store_note or limits]
    if not subject.session.shows_values and subject.member_view.v3_store(1).revision:
        remarks.append("To see the values, press / and type: reveal.")
    return " ".join(remarks)


def why_unknown(name: str, subject: Subject) -> str:
    """What to say in place of a page whose content is not known; empty for any other."""
    if subject.controller is None or not isinstance(subject.session, ReadOnlySession):
        return ""
    member = subject.member_view
    if member.absence and name in ABOUT_A_MEMBER:
        return f"{member.name} is {member.absence}, so its present state is not known."
    if name not in TRACED or member.reports_log:
        return ""
    if name not in ABOUT_A_MEMBER and is_offered(name, subject.session):
        return ""  # another member reports it
    return f"{member.name} does not report {TRACED[name]}. Only learnetcd's --trace-stream does."
