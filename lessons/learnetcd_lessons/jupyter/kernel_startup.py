"""What each kernel of `learnetcd lab` runs first, in the notebook's namespace.

It explains that the cell which defines `lesson` or `lessons` has not been run. In a chapter, that
is the first cell, but in a build-along notebook, it comes later.
"""

import sys

# Cells can import the files beside their notebook, but those files replace no installed module.
sys.path.append("")
del sys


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

    def __getitem__(self, number: int) -> "_NoLesson":
        return self


lesson = lessons = _NoLesson()
