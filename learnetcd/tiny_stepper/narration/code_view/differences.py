"""How etcd differs from the code that has run: the `Differs:` paragraphs of its docstrings."""

import ast
from functools import lru_cache

from learnetcd.tiny_stepper.simulator.machine import Machine
from learnetcd.view_model.code import Call
from learnetcd.view_model.code.tracer import Function

ROUTINE = (
    "Transport.admits",
    "Etcd.save_records",
    "Clocks.expire",
    "Keys.propose_syncs",
    "Raft.set_voters",
)
"""They run with each input, tick or start, but matter only in the steps that show their code."""


def differences_in(machine: Machine, shown: Call | None) -> tuple[str, ...]:
    """Those of a member's latest step. The call that Code shows comes first, then its callers."""
    callers = {caller.function for caller in shown.callers} if shown else set()
    calls = [call for call in machine.activity.calls if _difference(call.definition)]
    calls = [call for call in calls if call is shown or call.qualified_name not in ROUTINE]
    calls.sort(key=lambda call: (call is not shown, call.function not in callers))
    return tuple(dict.fromkeys(_difference(call.definition) for call in calls if _has_acted(call)))


@lru_cache(maxsize=1024)
def _difference(function: Function) -> str:
    last = (ast.get_docstring(function) or "").rpartition("\n\n")[2]
    return " ".join(last.split()) if last.startswith("Differs:") else ""


def _has_acted(call: Call) -> bool:
    """The loop calls `take_snapshot` after every input, usually to find that nothing is due."""
    is_test = any(isinstance(node, ast.If) for node in call.ran)
    only_looks = all(
        node in call.definition.body and isinstance(node, ast.If | ast.For | ast.Assign)
        for node in call.ran
    )
    return call.has_advanced and not (is_test and only_looks)
