"""Reports of what clients send and receive."""

from collections.abc import Mapping

from learnetcd.stepping.labels.requests import short_request_label, with_locality
from learnetcd.stepping.labels.responses import notification_label
from learnetcd.stepping.simulator import decisions
from learnetcd.stepping.simulator.clients import ClientRecord
from learnetcd.stepping.stage.frames.clients import (
    client_from_record,
    is_drawn,
    request_kind,
    request_summary,
)
from learnetcd.stepping.stage.steps.reports.report import Report
from learnetcd.view_model.labels import Label, option
from learnetcd.view_model.labels.entries import brief_label
from learnetcd.view_model.model.occurrences import ChangeKind, Content, Phase, Transit

FAULTS: dict[type[decisions.Decision], ChangeKind] = {
    decisions.PauseClient: "paused",
    decisions.ResumeClient: "resumed",
    decisions.CrashClient: "crashed",
    decisions.CutClient: "cut-off",
    decisions.HealClient: "reconnected",
}
READ_KINDS = {"read": "linearizable", "quorum-read": "linearizable"}


def report_request(report: Report, names: Mapping[int, str]) -> None:
    """Report what a client does at the start of a step. `names` is keyed by request ID."""
    decision = report.step.decision
    if isinstance(decision, decisions.ClientDecision) and type(decision) in FAULTS:
        report.add_change(FAULTS[type(decision)], decision.client)
    if not isinstance(decision, decisions.Submit | decisions.Dispatch):
        return
    report.latest = (f"request-{decision.request_id}",)
    record = report.span.after.clients.get(decision.request_id)
    if isinstance(decision, decisions.Dispatch) or record is None or not is_drawn(record):
        return
    sent = Transit(
        id=f"request-{record.request_id}",
        step=report.step.number,
        at_ms=report.step.at_ms,
        phase="sent",
        kind="request",
        sender=names.get(record.request_id, "client"),
        receiver=record.member,
        label=with_locality(request_summary(record, report.span.after), record.request),
        content=Content(read_kind=READ_KINDS.get(request_kind(record.request), "")),
    )
    end: Phase = "lost" if record.is_connection_refused else "arrived"
    report.occurrences += [sent, sent._replace(phase=end)]


def report_responses(report: Report, names: Mapping[int, str]) -> None:
    """Report what clients receive in a step, and the requests on which they give up."""
    for old, new in report.step.client_updates:
        if not is_drawn(new):
            continue
        client = names.get(new.request_id, "client")
        request = [f"request-{new.request_id}"]
        if new.outcome == "unknown":
            report.add_change("no-response", client, _which_request(report, new), causes=request)
        elif new.is_connection_refused:
            report.add_change("refused", client, causes=[f"down-{new.member}"])
        elif notices := new.notices[len(old.notices) :]:
            prefix = "watch ends: " if new.outcome == "ended" else "event: "
            label = Label(prefix, notification_label(notices))
            _send(report, f"event-{new.request_id}-{len(new.notices)}", new, client, label)
        elif old.watches:
            report.add_change("watch-ended", client, causes=request)
        elif not new.watches:
            result = client_from_record(new).response
            _send(
                report,
                f"response-{new.request_id}",
                new,
                client,
                result,
                _which_request(report, new),
            )


def _which_request(report: Report, record: ClientRecord) -> str:
    """`to put x=1`, unless this is the latest request, and no other one is waiting."""
    world = report.span.after
    timeouts = sum(new.outcome == "unknown" for _, new in report.step.client_updates)
    if record.request_id == world.clients.last_id and not world.clients.pending and timeouts < 2:
        return ""
    request = request_summary(record, world)
    name = short_request_label(record.request) if request.verb == "txn" else brief_label(request)
    latest = world.clients.get(world.clients.last_id)
    if latest and latest.request_id != record.request_id and latest.client == record.client:
        is_overtaken = 0 < latest.answered_in <= report.step.number
        is_ambiguous = is_overtaken or request_summary(latest, world) == request
        if is_ambiguous and record.outcome != "unknown":  # a note has no room for more words
            return Label("to the earlier ", name)
    return Label("to ", name)


def _send(
    report: Report,
    id_: str,
    record: ClientRecord,
    client: str,
    result: str,
    which_request: str = "",
) -> None:
    sent = Transit(
        id=id_,
        step=report.step.number,
        at_ms=report.step.at_ms,
        phase="sent",
        kind="response",
        sender=record.member,
        receiver=client,
        label=Label(result, option(which_request)),
        content=Content(result=result, names_request=bool(which_request)),
        causes=(*report.latest, f"request-{record.request_id}"),
    )
    report.occurrences += [sent, sent._replace(phase="arrived")]
