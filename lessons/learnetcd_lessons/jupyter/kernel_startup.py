"""The `PYTHONSTARTUP` file of `learnetcd lab`: it explains a first cell that has not been run.

Every kernel runs this in the notebook's namespace. The notebook's first cell replaces both names.
"""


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
