"""QR codes, drawn with half blocks, that let a phone read an address from the projector.

    qr_code("http://192.168.1.23:8000/", is_dark=True)      13 lines of 25 characters

A phone needs dark squares on a light background. Because a block character is light on a dark
terminal and dark on a light one, there are two renderings.

An uppercase address needs fewer squares, so each can be larger. URLs are case-insensitive up to the
path, so this is safe for an address without one.
"""

from functools import cache
from io import StringIO
from urllib.parse import urlsplit

import segno

INVERT_BLOCKS = str.maketrans(" █▀▄", "█ ▄▀")
BORDER = 2
"""The border width in squares. The standard asks for four, but phones accept two, which leaves room
for a larger code.
"""


def encode_address(address: str) -> segno.QRCode:
    """The smallest code for an address."""
    if urlsplit(address).path in ("", "/"):
        address = address.removesuffix("/").upper()
    return segno.make(address, micro=False)


def qr_code(address: str, *, is_dark: bool) -> tuple[str, ...]:
    """The lines of the code, for a dark or a light terminal."""
    drawing = StringIO()
    encode_address(address).terminal(drawing, border=BORDER, compact=True)
    lines = drawing.getvalue().splitlines()
    if is_dark:
        return tuple(lines)
    # The lower half of the last line lies outside the border, where a light terminal is already
    # light.
    return tuple(line.translate(INVERT_BLOCKS) for line in lines[:-1])


@cache
def qr_image(address: str) -> str:
    """The code as an image for a web page."""
    return encode_address(address).png_data_uri(border=BORDER)
