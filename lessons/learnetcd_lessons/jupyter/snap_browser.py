"""Open JupyterLab in a browser that is a snap, such as Ubuntu's Firefox.

Jupyter runs this in the background, with the URL of a file that holds the token and redirects to
the server. A snap may not read the hidden folder of that file, so the browser gets a private copy
in the home folder, which is deleted soon after.
"""

import os
import sys
import tempfile
import time
import webbrowser
from pathlib import Path
from urllib.parse import urlsplit
from urllib.request import url2pathname

BROWSER_START_S = 60
"""How long the copy is kept. A snap's first start is slow."""


def open_copy(url: str) -> None:
    """Open a copy of the file at `url`. Any other kind of URL is opened as it is."""
    address = urlsplit(url)
    if address.scheme != "file":
        webbrowser.open(url)
        return
    page = Path(url2pathname(address.path)).read_bytes()
    with tempfile.NamedTemporaryFile(
        dir=Path.home(), prefix="open-learnetcd-lab-", suffix=".html"
    ) as copy:
        copy.write(page)
        copy.flush()
        if webbrowser.open(Path(copy.name).as_uri()):
            time.sleep(BROWSER_START_S)


if __name__ == "__main__":
    os.environ.pop("TERM", None)  # with it, `webbrowser` falls back to text browsers such as lynx
    open_copy(sys.argv[1])
