"""`breakpoint()` in an answer, during a check.

A check calls the answer thousands of times, mostly in *muted* runs that only search for a failure.
Neither `print` nor a breakpoint has any effect in those, so a learner sees only the run that fails.
"""

import ast
import os
import pdb
from collections.abc import Iterator
from contextlib import contextmanager, redirect_stdout
from dataclasses import dataclass
from traceback import walk_stack
from types import FrameType

from learnetcd.util.debuggers import handling_breakpoints


@dataclass
class Breakpoints:
    """What happens at the breakpoints in a block."""

    stops: bool = False
    mutes: bool = True
    """False to treat a muted run like any other."""
    reached: int = 0
    console: pdb.Pdb | None = None
    """The debugger that stopped last."""

    def handle(self, frame: FrameType) -> None:
        """Stop in a frame, unless the learner has quit the debugger."""
        self.reached += 1
        if self.stops and not (self.console and self.console.quitting):
            for caller, _ in walk_stack(frame):
                caller.f_trace_opcodes = False  # set by the guard that counts instructions
            self.console = pdb.Pdb(nosigint=True)
            self.console.set_trace(frame)


_active = [Breakpoints()]


@contextmanager
def handling(breakpoints: Breakpoints) -> Iterator[Breakpoints]:
    """Handle the breakpoints in a block."""
    _active.append(breakpoints)
    try:
        with handling_breakpoints(breakpoints.handle):
            yield breakpoints
    finally:
        _active.pop()


@contextmanager
def muted() -> Iterator[None]:
    """Discard what a block prints, and skip its breakpoints."""
    outer = _active[-1]
    if not outer.mutes:
        yield
        return
    with (
        open(os.devnull, "w", encoding="utf-8") as nowhere,
        redirect_stdout(nowhere),
        handling(Breakpoints()) as skipped,
    ):
        try:
            yield
        finally:
            outer.reached += skipped.reached


def has_breakpoint(text: str) -> bool:
    """Whether some code has a call that starts a debugger."""
    try:
        nodes = ast.walk(ast.parse(text))
    except SyntaxError, ValueError:  # the check reports it
        return False
    called = {ast.unparse(node.func) for node in nodes if isinstance(node, ast.Call)}
    return bool(called & {"breakpoint", "pdb.set_trace"})
