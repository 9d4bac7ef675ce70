"""The QR code: an address that a phone reads from the projector, drawn in half blocks.

    qr_code("http://192.168.1.23:8000/", is_dark=True)      13 lines of 25 characters

A phone needs dark squares on a light ground. On a dark terminal a block is light, on a light one
it is dark; so there are two drawings.

An address in capital letters needs fewer squares, so that they can be larger. In front of a path,
capital letters mean the same.
"""

from __future__ import annotations

from functools import cache
from io import StringIO

import segno

OTHER_WAY_ROUND = str.maketrans(" █▀▄", "█ ▄▀")
BORDER = 2
"""Squares around the code. The standard wants four; phones take two, and the code is larger."""


def qr_code(address: str, *, is_dark: bool) -> tuple[str, ...]:
    """The lines of the code, for a dark or a light terminal."""
    drawing = StringIO()
    code = segno.make(address.removesuffix("/").upper(), micro=False)
    code.terminal(drawing, border=BORDER, compact=True)
    lines = drawing.getvalue().splitlines()
    # Half of the last line is below the border: the ground of a light terminal is light there.
    return tuple(lines if is_dark else (one.translate(OTHER_WAY_ROUND) for one in lines[:-1]))


@cache
def qr_image(address: str) -> str:
    """The code as an image for a web page."""
    return segno.make(address.removesuffix("/").upper(), micro=False).png_data_uri(border=BORDER)
