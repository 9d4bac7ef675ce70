"""What each kernel of `learnetcd lab` runs first, in the notebook's namespace.

It explains that the cell which defines `lesson` or `lessons` has not been run. In a chapter, that
is the first cell, but in a build-along notebook, it comes later. It also has JupyterLab keep each
cell's output in view, even in a notebook that shows no widget.
"""

import sys

from IPython.core.getipython import get_ipython

# Cells can import the files beside their notebook, but those files replace no installed module.
sys.path.append("")
del sys


def _install_output_scroller(_: object) -> None:
    """Run before each cell, because no browser is connected while the kernel starts."""
    from contextlib import suppress

    with suppress(ImportError):  # the cell that needs a widget says what to install
        from learnetcd.views.widgets import output_scroller

        output_scroller.install()


if _shell := get_ipython():
    _shell.events.register("pre_run_cell", _install_output_scroller)


class _SkippedCellError(NameError):
    def _render_traceback_(self) -> list[str]:
        """Have IPython show only the message."""
        return [str(self)]


class _NoLesson:
    def __getattr__(self, name: str) -> object:
        if name.startswith("_"):  # IPython looks for display methods
            raise AttributeError(name)
        raise _SkippedCellError(
            "Run the earlier cell that calls Lesson(...), and then this one again. "
            "In a chapter, it is the first code cell."
        )

    def __getitem__(self, number: int) -> _NoLesson:
        return self


lesson = lessons = _NoLesson()
