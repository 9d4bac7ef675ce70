"""What each kernel of `learnetcd lab` runs first, in the notebook's namespace.

It explains a first cell that has not been run. That cell replaces `lesson` and `lessons`.
"""

import sys

# Cells can import the files beside their notebook, but those files replace no installed module.
sys.path.append("")
del sys


class _FirstCellError(NameError):
    def _render_traceback_(self) -> list[str]:
        """Have IPython show only the message."""
        return [str(self)]


class _NoLesson:
    def __getattr__(self, name: str) -> object:
        if name.startswith("_"):  # IPython looks for display methods
            raise AttributeError(name)
        raise _FirstCellError("Run the first code cell of this notebook, and then this one again.")

    def __getitem__(self, number: int) -> "_NoLesson":
        return self


lesson = lessons = _NoLesson()
