"""Setting a thread's trace function, also under an editor's debugger."""

import sys
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from _typeshed import TraceFunction


def set_trace(function: TraceFunction | None) -> None:
    """Do what `sys.settrace` does."""
    # debugpy and PyCharm replace `sys.settrace` with a function that prints a warning.
    pydevd = getattr(sys.modules.get("pydevd_tracing"), "TracingFunctionHolder", None)
    settrace = getattr(pydevd, "_original_tracing", None) or sys.settrace
    settrace(function)
