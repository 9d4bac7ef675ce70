"""The image on a card, and how to read one from a PNG, JPEG or SVG file.

An SVG file may contain scripts. Pages and slides therefore never copy its markup. They show it
as an image, in which a browser neither runs a script nor loads another file.

Left out: decoding the pixels. The check finds a file of the wrong kind, or one that is truncated.
"""

from __future__ import annotations

from base64 import b64encode
from dataclasses import dataclass, field
from functools import cached_property
from hashlib import sha256
from pathlib import Path
from xml.etree import ElementTree

from learnetcd.errors import UserError
from learnetcd.util.text import printable, read_bytes
from learnetcd_lectures.figures.svg_embedding import for_embedding

SVG = "image/svg+xml"
JPEG = "image/jpeg"
XLINK_HREF = "{http://www.w3.org/1999/xlink}href"
SVG_NAMESPACE = "http://www.w3.org/2000/svg"
MARKERS = {
    "image/png": (b"\x89PNG\r\n\x1a\n", b"IDAT", b"IEND"),
    JPEG: (b"\xff\xd8\xff", b"\xff\xda", b"\xff\xd9"),
}
"""The bytes that begin a file of each type, that begin its pixels, and that end them."""


@dataclass(frozen=True)
class Image:
    """A picture, or a listing that has been drawn."""

    media_type: str
    data: bytes = field(repr=False)
    description: str
    """What a terminal or a screen reader gets instead. Its lines may be indented."""
    warning: str = ""
    """Why the class may not see what the lecturer intended."""
    aspect_ratio: float = 0
    """A listing's width, divided by its height. That of a picture is unknown."""

    @cached_property
    def digest(self) -> str:
        """The name by which a page requests it."""
        return sha256(self.data).hexdigest()[:16]

    @property
    def data_url(self) -> str:
        """The whole image as a URL, for a slide that must not depend on other files."""
        data = for_embedding(self.data) if self.media_type == SVG else self.data
        return f"data:{self.media_type};base64,{b64encode(data).decode()}"


def read_image(path: Path, description: str = "") -> Image:
    """Read a picture, whose content decides its type. An SVG file may describe itself."""
    data = read_bytes(path, "picture")
    label = printable(f"Picture: {description or path.name}")
    incomplete = f"{path} is incomplete. Copy or export the picture again."
    for media_type, (start, pixels, end) in MARKERS.items():
        if data.startswith(start):
            if not 0 < data.find(pixels) < data.rfind(end):
                raise UserError(incomplete)
            if media_type == JPEG and data.rfind(end) < _jpeg_header_length(data):
                return Image(JPEG, data, label, incomplete)  # only its thumbnail has an end
            return Image(media_type, data, label)
    root = _parse_svg(data, path)
    own_description = svg_text(root, "desc") or svg_text(root, "title")
    if own_description and not description:
        label = own_description
    return Image(SVG, data, label, _describe_linked_file(root, path))


def _jpeg_header_length(data: bytes) -> int:
    """Skip the segments before the pixels. Each begins with a marker and its length."""
    _, pixels, _ = MARKERS[JPEG]
    offset = 2
    while data.startswith(b"\xff", offset) and not data.startswith(pixels, offset):
        offset += 2 + int.from_bytes(data[offset + 2 : offset + 4])
    return offset


def _describe_linked_file(root: ElementTree.Element, path: Path) -> str:
    for node in (*root.iterfind(".//{*}image"), *root.iterfind(".//{*}use")):
        link = node.get("href", node.get(XLINK_HREF, "")).strip()
        if link and not link.startswith(("data:", "#")):
            return (
                f"{path} links to {link!r}, which a card cannot load. "
                "Embed that picture, or export the whole drawing as a PNG."
            )
    return ""


def svg_text(root: ElementTree.Element, tag: str) -> str:
    """The `title` or the `desc` of an SVG document, or ""."""
    return root.findtext(f"{{{SVG_NAMESPACE}}}{tag}", "").strip()


def _parse_svg(data: bytes, path: Path) -> ElementTree.Element:
    wrong_type = UserError(f"{path} is not a PNG, JPEG or SVG picture. Export it as one of these.")
    try:
        root = ElementTree.fromstring(data)
    except (ElementTree.ParseError, LookupError, ValueError) as error:  # or an unknown encoding
        if b"<svg" in data:
            raise UserError(f"{path} is not valid SVG: {error}.") from None
        raise wrong_type from None
    if root.tag == "svg":
        raise UserError(f'a browser cannot show {path}. Add xmlns="{SVG_NAMESPACE}" to its <svg>.')
    if root.tag != f"{{{SVG_NAMESPACE}}}svg":
        raise wrong_type
    return root
