"""Say in words how a run of the fault test broke a promise."""

from learnetcd_lessons.fault_test.coverage import NO_LOSS
from learnetcd_lessons.fault_test.history import Change, History, Operation
from learnetcd_lessons.fault_test.report import Report

MAX_EXAMPLES = 3


def explain_failure(report: Report) -> list[str]:
    """A few examples for the first broken promise. Later ones often break as a consequence."""
    evidence = next(filter(None, report.violations.values()), ())
    examples = dict.fromkeys(_explain(each, report) for each in evidence)
    return list(examples)[:MAX_EXAMPLES]


def _explain(evidence: object, report: Report) -> str:
    history = report.history
    match evidence:
        case Change(time, member, "crashed"):
            return f"At {time:.2f} s, {member} crashed."
        case Change(time, member, "corrupted"):
            return f"At {time:.2f} s, the test corrupted {member}'s WAL. It started nonetheless."
        case Operation("write") if evidence in report.violations.get(NO_LOSS, ()):
            read = history.ok("read", history.leader)[-1]
            return f"{_acknowledged(evidence)}, but it is lost: {_lacks(read)}."
        case Operation("write"):
            return _explain_swap(evidence, history)
        case Operation("read"):
            writes = (write for write in history.ok("write") if write.end < evidence.start)
            missed = next(write for write in writes if write.names[-1] not in evidence.names)
            return f"{_acknowledged(missed)}, but {_lacks(evidence)}."
        case Operation("watch"):
            got = f"revision {len(evidence.names) + 1}" if evidence.status else "no event"
            return (
                f"At {evidence.start:.2f} s, a watch at {evidence.member} asked for revision "
                f"{evidence.options['start_revision']}, but it got {got}."
            )
    return repr(evidence)


def _explain_swap(write: Operation, history: History) -> str:
    if write.rejected:
        name = str(write.options["value"]).split()[-1]
        return (
            f'At {write.end:.2f} s, {write.member} refused to append "{name}", because the '
            "condition had failed. Yet a read found that name in the list."
        )
    position = len(write.names)
    first, second, *_ = (each for each in history.ok("write") if len(each.names) == position)
    return (
        f'{_acknowledged(first)}, and at {second.end:.2f} s, {second.member} acknowledged "'
        f'{second.names[-1]}". Both took position {position} in the list, each on the condition '
        "that the list had not changed. Only one of them may succeed."
    )


def _acknowledged(write: Operation) -> str:
    return f'At {write.end:.2f} s, {write.member} acknowledged the append of "{write.names[-1]}"'


def _lacks(read: Operation) -> str:
    return f"a read that began at {read.start:.2f} s got a list without it from {read.member}"
