"""The occurrences of a span, step by step."""

from collections.abc import Iterator, Mapping

from learnetcd.etcd.tracing.storage import EntryApplied
from learnetcd.stepping.simulator.decisions import Cut, Heal
from learnetcd.stepping.stage.steps.reports.clients import report_request, report_responses
from learnetcd.stepping.stage.steps.reports.members import report_event, report_process
from learnetcd.stepping.stage.steps.reports.messages import report_arrival, report_departures
from learnetcd.stepping.stage.steps.reports.report import Report
from learnetcd.stepping.stage.steps.spans import Span
from learnetcd.stepping.stage.steps.step import Step
from learnetcd.view_model.model.occurrences import NetworkChange, Occurrence


def occurrences_in(span: Span, client_names: Mapping[int, str]) -> Iterator[Occurrence]:
    """What happens in a span, in order. The keys of `client_names` are request IDs."""
    for step in span.steps:
        if isinstance(step.decision, Cut | Heal):
            id_ = f"network-{step.number}"
            yield NetworkChange(id_, step.number, step.at_ms, span.after.cuts, names=("network",))
        report = Report(step, span)
        report.latest = applied_commits(step)
        report_request(report, client_names)
        if step.packet:
            report_arrival(report, step.packet)
        for member, event in step.events:
            report_event(report, member, event)
        report_departures(report)
        report_process(report)
        report_responses(report, client_names)
        cause = step.cause
        if cause and cause.kind == "violation" and cause.member and not step.student_error:
            report.add_change("violated", cause.member)
        yield from report.occurrences


def applied_commits(step: Step) -> tuple[str, ...]:
    """The names of the commits whose entries a step applies."""
    return tuple(
        f"committed-{member}-{event.index}"
        for member, event in step.events
        if isinstance(event, EntryApplied)
    )
