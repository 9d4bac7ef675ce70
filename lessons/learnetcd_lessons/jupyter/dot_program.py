"""Let the `graphviz` package draw on a machine without Graphviz.

That package runs a program named `dot`. The extra `lab` installs an equivalent one under another
name, so a link to it is put on the `PATH`.
"""

import hashlib
import os
from contextlib import suppress
from pathlib import Path
from shutil import which

from learnetcd.util.platforms import link_program
from learnetcd.views.figures.canvas.layout import find_graphviz


def provide_dot() -> None:
    """Make `dot` available to this process and its children, unless it already is."""
    program = find_graphviz()
    if program is None or which("dot"):
        return
    from platformdirs import user_cache_path  # a browser has neither this nor the program

    # Each installation has its own link, because several may share the cache.
    installation = hashlib.sha256(os.fsencode(program)).hexdigest()[:12]
    folder = user_cache_path("learnetcd") / "graphviz" / installation
    with suppress(OSError):  # the link exists, or `graphviz` will report the missing program
        folder.mkdir(parents=True, exist_ok=True)
        link_program(Path(program), folder / "dot")
    os.environ["PATH"] = os.pathsep.join([*os.get_exec_path(), str(folder)])
