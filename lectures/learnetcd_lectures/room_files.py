"""The files of the students' page, and the headers that secure it.

    file_response("room.js")  as a response, compressed once
    new_cookie()              an ID that limits a browser to one vote

The page loads nothing from other origins. Lecture text cannot be executed as a script, because the
pages insert it as text and the browser runs only scripts from this server.

Source: W3C, Content Security Policy Level 3; RFC 6265 (cookies).
"""

import gzip
import re
from functools import cache
from importlib.resources import files
from secrets import token_urlsafe

from learnetcd.etcd.api_v2.http import Headers, HttpRequest, HttpResponse
from learnetcd.etcd.api_v2.responses import PLAIN_TEXT
from learnetcd.view_model.model.palette import PALETTE, Color
from learnetcd.views.widgets.scripts import script
from learnetcd.views.widgets.styles import page_style_sheet
from learnetcd_lectures.figures.image import Image

SECURITY_HEADERS: Headers = (
    ("Content-Security-Policy", "default-src 'self'; style-src 'self' 'unsafe-inline'; "
     "img-src 'self' data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"),
    ("X-Content-Type-Options", "nosniff"),
    ("Referrer-Policy", "no-referrer"),
    ("Cache-Control", "no-store, no-transform"),
)  # fmt: skip

IMAGE_HEADERS: Headers = (
    # An SVG image must run no script even if it is opened in a tab of its own.
    ("Content-Security-Policy", "sandbox; default-src 'none'; style-src 'unsafe-inline'; "
     "img-src data:; font-src data:"),
    ("X-Content-Type-Options", "nosniff"),
    ("Referrer-Policy", "no-referrer"),
    ("Cache-Control", "private, max-age=86400"),
)  # fmt: skip

COLORS = PALETTE | {
    "panel": Color("#efeee8", PALETTE["surface"].dark),  # behind a question
    "option": Color(PALETTE["surface"].light, PALETTE["ground"].dark),
    "option-border": Color("#a9b0bb", "#4a576b"),
    "right-bar": Color("#bfe8cb", "#1c4429"),  # the share of votes for the right answer
}

SCRIPTS_AND_STYLES = (
    "room.js",
    "card.js",
    "news.js",
    "projector.js",
    "presenter.js",
    "lecturer.js",
    "stage.js",
    "stage.css",
    "abridging.js",
    "detour.js",
    "detour.css",
    "toolbar.js",
)
STAGE = re.compile(r"\.\./\.\./learnetcd/views/widgets/player/\w+\.js")
"""How the pages import the stage in the source tree. All its modules are served as `stage.js`."""
CONTENT_TYPES = {"html": "text/html", "js": "text/javascript", "css": "text/css"}

COOKIE = re.compile("(?:^|; ?)learnetcd-room=([A-Za-z0-9_-]{22})(?:;|$)")
"""Finds the browser's ID in a Cookie header. Its 16 random bytes are 22 characters of base64."""


@cache
def file_response(name: str) -> HttpResponse:
    """Return the response that serves one of the pages' files."""
    _, _, extension = name.partition(".")
    content_type = f"{CONTENT_TYPES[extension]}; charset=utf-8"
    headers = (("Content-Type", content_type), ("Content-Encoding", "gzip"), *SECURITY_HEADERS)
    return HttpResponse(200, headers, gzip.compress(file_text(name).encode()))


def file_text(name: str) -> str:
    """Return the contents of one of this package's files or one of the widget's."""
    if name == "stage.js":
        names = "button, codeHeading, isShortcut, renderBlocks, SpeedControl, Stage, timeOf"
        return f"export const {{ {names} }} = {script('player/lecture_parts.js')}.default;"
    if name == "stage.css":
        return page_style_sheet(COLORS)
    text = files("learnetcd_lectures").joinpath(name).read_text("utf-8")
    return STAGE.sub("./stage.js", text)


def image_response(image: Image) -> HttpResponse:
    """Return the response that serves a card's image."""
    return HttpResponse(200, (("Content-Type", image.media_type), *IMAGE_HEADERS), image.data)


def browser_id(request: HttpRequest) -> str:
    """Return the ID in this browser's cookie, or "" if it has none."""
    match = COOKIE.search(request.headers.get("cookie", ""))
    return match[1] if match else ""


def new_cookie() -> tuple[str, str]:
    """Return the header that assigns a browser its ID, which cross-site votes do not send.

    Without a path, the cookie applies to the page's own folder, whatever prefix a proxy adds.
    """
    new_id = token_urlsafe(16)
    return "Set-Cookie", f"learnetcd-room={new_id}; HttpOnly; SameSite=Lax; Max-Age=86400"


def error_response(status: int, message: str) -> HttpResponse:
    """Return an error response with a message that the page can display."""
    return HttpResponse(status, (PLAIN_TEXT, *SECURITY_HEADERS), message.encode())
