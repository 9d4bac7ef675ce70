"""The image on a card, and how to read one from a PNG, JPEG or SVG file.

An SVG file may contain scripts. Pages and slides therefore never copy its markup. They show it
as an image, in which a browser neither runs a script nor loads another file.
"""

from base64 import b64encode
from dataclasses import dataclass, field
from functools import cached_property
from hashlib import sha256
from io import BytesIO
from pathlib import Path
from xml.etree import ElementTree

import PIL.Image

from learnetcd.errors import UserError
from learnetcd.util.text import printable, read_bytes
from learnetcd_lectures.figures.svg_embedding import for_embedding

SVG = "image/svg+xml"
XLINK_HREF = "{http://www.w3.org/1999/xlink}href"
SVG_NAMESPACE = "http://www.w3.org/2000/svg"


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
    try:
        with PIL.Image.open(BytesIO(data), formats=("PNG", "JPEG")) as picture:
            picture.load()
            return Image("image/png" if picture.format == "PNG" else "image/jpeg", data, label)
    except PIL.UnidentifiedImageError:
        root = _parse_svg(data, path)
    except (OSError, SyntaxError, ValueError, PIL.Image.DecompressionBombError) as error:
        raise UserError(f"{path} cannot be shown: {error}. Export the picture again.") from None
    own_description = svg_text(root, "desc") or svg_text(root, "title")
    if own_description and not description:
        label = own_description
    return Image(SVG, data, label, _describe_linked_file(root, path))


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
