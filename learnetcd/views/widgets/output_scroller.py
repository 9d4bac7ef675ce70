"""Make JupyterLab show what a cell has produced, after Shift+Enter.

Most outputs are text, which has no script. So the script (`player/output_scroller.js`) belongs to a
widget that is never displayed, and that therefore leaves nothing in a saved notebook.

Left out: other hosts, such as VS Code, whose pages an output cannot reach.
"""

import os
from functools import cache

import anywidget
import traitlets

from learnetcd.views.widgets.scripts import module


class OutputScroller(anywidget.AnyWidget):
    """Its script runs as soon as the browser learns of it."""

    _esm = module("player/output_scroller.js")
    is_new = traitlets.Bool(default_value=True).tag(sync=True)
    """False once a page has seen it, so that reloading the page moves nothing."""


@cache
def install() -> None:
    """Send the script to the browser, once, if a Jupyter server has started this kernel."""
    if "JPY_SESSION_NAME" in os.environ:
        OutputScroller()
