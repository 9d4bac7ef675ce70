"""What a cluster needs to know about the notebook in which it runs, if there is one."""

import sys
from typing import Any, NamedTuple


class Cell(NamedTuple):
    """One execution of a notebook cell."""

    id: str
    """Empty if the front end does not identify its cells."""
    execution: int


def running_shell() -> Any:  # noqa: ANN401  # IPython is optional
    """Return IPython's shell or None, without importing IPython."""
    ipython = sys.modules.get("IPython")
    return ipython.get_ipython() if ipython else None


def running_cell() -> Cell | None:
    """Return the cell that is running, or None outside IPython."""
    shell = running_shell()
    if shell is None:
        return None
    # Only a kernel's shell has a "parent": the front end's request to execute the cell.
    request = shell.get_parent() if hasattr(shell, "get_parent") else {}
    metadata = request.get("metadata", {})
    return Cell(metadata.get("cellId", ""), shell.execution_count)


def runs_again(cell: Cell | None, about_to_run: object) -> bool:
    """Whether the argument of IPython's `pre_run_cell` callback is about this cell."""
    if cell is None or not cell.id:
        return False
    return cell.id == getattr(about_to_run, "cell_id", None)


def shorten_errors() -> None:
    """In a notebook, show a cluster's errors without a traceback."""
    if hasattr(running_shell(), "kernel"):
        from learnetcd.views.widgets import cell_errors  # lazy: only notebooks need it

        cell_errors.install()
