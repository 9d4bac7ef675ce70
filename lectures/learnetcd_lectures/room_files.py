"""The files of the students' page, and the headers that keep it safe.

    contents("room.js")      as a response, compressed once
    new_cookie()             the name by which a browser has one vote

The page needs nothing from any other address. Texts of a lecture can't become scripts: the pages
insert them as text, and a browser runs only the scripts of this server.

Source: W3C, Content Security Policy Level 3; RFC 6265 (cookies).
"""

from __future__ import annotations

import gzip
import re
from functools import cache
from importlib.resources import files
from secrets import token_urlsafe

from learnetcd.etcd.api.http import Headers, HttpRequest, HttpResponse
from learnetcd.etcd.api.responses import PLAIN_TEXT
from learnetcd.widgets.looks import style_sheet
from learnetcd.widgets.scripts import script

SAFE: Headers = (
    ("Content-Security-Policy", "default-src 'self'; style-src 'self' 'unsafe-inline'; "
     "img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"),
    ("X-Content-Type-Options", "nosniff"),
    ("Referrer-Policy", "no-referrer"),
    ("Cache-Control", "no-store"),
)  # fmt: skip

SCRIPTS_AND_STYLES = ("room.js", "card.js", "news.js", "projector.js", "cluster.js", "cluster.css")
STAGE = "/learnetcd/widgets/stage/stage.js"
"""The path that the pages' imports resolve to. All modules of the stage come as this one file."""
KINDS = {"html": "text/html", "js": "text/javascript", "css": "text/css"}

COOKIE = re.compile("(?:^|; ?)learnetcd-room=([A-Za-z0-9_-]{22})(?:;|$)")


@cache
def contents(name: str) -> HttpResponse:
    """A file of the page."""
    kind = ("Content-Type", f"{KINDS[name.partition('.')[2]]}; charset=utf-8")
    headers = (kind, ("Content-Encoding", "gzip"), *SAFE)
    return HttpResponse(200, headers, gzip.compress(text_of(name).encode()))


def text_of(name: str) -> str:
    """The text of a file: of ours, or of the widget's."""
    if name == "stage.js":
        return f"export const {{ Stage }} = {script('stage/stage.js')};"
    if name == "cluster.css":
        return style_sheet()
    package = "learnetcd.widgets" if name == "cluster.js" else "learnetcd_lectures"
    return files(package).joinpath(name).read_text("utf-8")


def name_of_browser(request: HttpRequest) -> str:
    """The name that we gave this browser; empty if it has none."""
    found = COOKIE.search(request.headers.get("cookie", ""))
    return found[1] if found else ""


def new_cookie() -> tuple[str, str]:
    """The header that gives a browser its name; no other site can make it send this."""
    name = token_urlsafe(16)
    return "Set-Cookie", f"learnetcd-room={name}; Path=/; HttpOnly; SameSite=Strict; Max-Age=86400"


def refusal(status: int, words: str) -> HttpResponse:
    """A sentence that the page can show."""
    return HttpResponse(status, (PLAIN_TEXT, *SAFE), words.encode())
