"""Finding a user's debugger, and switching it on or off in one thread.

Nearly every Python debugger is built on `bdb`, as pdb and IPython's are, or on `pydevd`, as debugpy
(VS Code, JupyterLab) and PyCharm's are. Finding one imports neither module.
"""

import sys
from collections.abc import Callable, Iterable, Iterator
from contextlib import AbstractContextManager, ExitStack, contextmanager, nullcontext
from traceback import walk_stack, walk_tb
from types import FrameType
from typing import Any, NamedTuple

MODULES = ("bdb", "pdb", "IPython.core.debugger", "pydevd", "_pydevd_bundle.pydevd_frame")


class NoPrompt(BaseException):
    """Is raised in place of a debugger's prompt. It is not an `Exception`, which may be caught."""


class Console(NamedTuple):
    """A debugger with a prompt, such as pdb. It traces one thread at a time."""

    bdb: Any

    @property
    def is_attached(self) -> bool:
        """Whether it may stop again, which it does not after `continue` without a breakpoint."""
        is_stepping = self.bdb.stoplineno != -1 or self.bdb.returnframe is not None
        return not self.bdb.quitting and (is_stepping or bool(self.bdb.breaks))

    @property
    def is_enabled(self) -> bool:
        """Whether it traces this thread. Python disables a debugger that raises an exception."""
        return bool(sys.gettrace() or sys.monitoring.get_tool(sys.monitoring.DEBUGGER_ID))

    def skip(self, modules: Iterable[str]) -> None:
        """Step over the modules that match these patterns."""
        self.bdb.skip = {*(self.bdb.skip or ()), *modules}
        self.bdb.stop_here = self._stop_here

    def _stop_here(self, frame: FrameType) -> bool:
        """Skip a module silently. IPython's debugger would report each line that it skips."""
        if self.bdb.skip and self.bdb.is_skipped_module(frame.f_globals.get("__name__", "")):
            return False
        return bool(type(self.bdb).stop_here(self.bdb, frame))

    def enable(self) -> None:
        """Trace this thread."""
        self.bdb.start_trace()

    def disable(self) -> None:
        """Stop tracing this thread."""
        self.bdb.stop_trace()


class Editor(NamedTuple):
    """An editor's debugger, such as debugpy. It traces all threads, and needs no terminal."""

    pydevd: Any

    @property
    def is_attached(self) -> bool:
        """Whether the editor is connected. A Jupyter kernel keeps its debugger afterward."""
        return not hasattr(self.pydevd, "is_attached") or bool(self.pydevd.is_attached())

    def enable(self) -> None:
        """Trace this thread."""
        self.pydevd.enable_tracing()

    def disable(self) -> None:
        """Stop tracing this thread."""
        self.pydevd.disable_tracing()


def find_editor() -> Editor | None:
    """The editor's debugger, if one is attached."""
    module = sys.modules.get("pydevd")
    editor = Editor(module and module.get_global_debugger())
    return editor if editor.pydevd and editor.is_attached else None


def find_console() -> Console | None:
    """The debugger with a prompt that traces this thread, if there is one."""
    if "bdb" not in sys.modules:
        return None
    for frame, _ in walk_stack(sys._getframe()):
        owner = getattr(frame.f_trace, "__self__", None)
        if isinstance(owner, sys.modules["bdb"].Bdb) and Console(owner).is_attached:
            return Console(owner)
    return None


@contextmanager
def lending_console() -> Iterator[Console | None]:
    """Take this thread's console away for a block, so that another thread can use it."""
    console = find_console()
    if console is None:
        yield None
        return
    console.disable()
    skipped = console.bdb.skip
    try:
        yield console
    finally:
        console.bdb.skip = skipped
        if console.is_attached:
            console.enable()


@contextmanager
def handling_breakpoints(handler: Callable[[FrameType], None]) -> Iterator[None]:
    """Make `breakpoint()` and `pdb.set_trace()` call a function with their frame instead."""
    import pdb  # lazy: most commands never need it

    def hook(*_arguments: object, **_options: object) -> None:
        handler(sys._getframe(1))

    with ExitStack() as restore:
        for module, name in (sys, "breakpointhook"), (pdb, "set_trace"):
            restore.callback(setattr, module, name, getattr(module, name))
            setattr(module, name, hook)
        yield


def refusing_breakpoints(command: str) -> AbstractContextManager[None]:
    """Raise `NoPrompt` at a breakpoint, in a block that cannot give pdb the keyboard.

    The error recommends the `learnetcd` command that can.
    """

    def refuse(_frame: FrameType) -> None:
        raise NoPrompt(f"pdb cannot run here. Use `learnetcd {command}`.")

    return nullcontext() if find_editor() else handling_breakpoints(refuse)


@contextmanager
def honoring_breakpoints() -> Iterator[None]:
    """Let `breakpoint()` start pdb in a Jupyter kernel, whose idle debugpy would ignore it."""
    hook = sys.breakpointhook
    is_ignored = getattr(hook, "__name__", "") == "debugpy_breakpointhook" and not find_editor()
    if is_ignored:
        sys.breakpointhook = sys.__breakpointhook__
    try:
        yield
    finally:
        if is_ignored:
            sys.breakpointhook = hook


def is_in_debugger(innermost: FrameType | None) -> bool:
    """Whether a thread with this frame is running a debugger's code, as it does while paused."""
    return innermost is not None and _has_debugger(walk_stack(innermost))


def is_from_debugger(error: BaseException) -> bool:
    """Whether a debugger has raised an exception, as pdb's `quit` does."""
    return _has_debugger(walk_tb(error.__traceback__))


def _has_debugger(stack: Iterator[tuple[FrameType, int]]) -> bool:
    return any(frame.f_globals.get("__name__") in MODULES for frame, _ in stack)
