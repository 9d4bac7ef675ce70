"""Setting a thread's trace function, while other threads may be setting theirs."""

from __future__ import annotations

import sys
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from _typeshed import TraceFunction


def set_trace(function: TraceFunction | None) -> None:
    """Do what `sys.settrace` does.

    Python 3.11 guards against nested calls with one flag for all threads. If an audit hook or a
    finalizer lets another thread run in the middle of a call, that thread's call fails too. The
    failure clears the flag, so trying again succeeds.
    """
    # debugpy and PyCharm replace `sys.settrace` with a function that prints a warning.
    pydevd = getattr(sys.modules.get("pydevd_tracing"), "TracingFunctionHolder", None)
    settrace = getattr(pydevd, "_original_tracing", None) or sys.settrace
    while True:
        try:
            settrace(function)
        except RuntimeError as error:
            if "while another trace function is being installed" not in str(error):
                raise
        else:
            return
