"""The QR code, read back as the squares that a phone sees."""

import pytest
import segno

from learnetcd_lectures.qr_code import BORDER, qr_code, qr_image
from learnetcd_lectures.terminal.slides import invitation_lines

ADDRESS = "http://192.168.1.23:8000/"
HALVES = {" ": (0, 0), "▀": (1, 0), "▄": (0, 1), "█": (1, 1)}


@pytest.mark.parametrize("is_dark", [True, False])
def test_qr_code_is_dark_on_a_light_background(is_dark: bool):
    drawn = [[HALVES[symbol] for symbol in line] for line in qr_code(ADDRESS, is_dark=is_dark)]
    rows = [[pair[half] for pair in line] for line in drawn for half in (0, 1)]
    squares = [[(not block) if is_dark else bool(block) for block in row] for row in rows]
    expected = segno.make("HTTP://192.168.1.23:8000", micro=False).matrix
    size = len(expected)
    assert size == 21  # the smallest of all
    code = [row[BORDER : BORDER + size] for row in squares[BORDER : BORDER + size]]
    assert code == [[bool(square) for square in row] for row in expected]
    assert not any(any(row) for row in (*squares[:BORDER], squares[BORDER + size]))


def test_a_path_keeps_its_case():
    address = "https://example.edu/Raft/"
    assert qr_image(address) == segno.make(address, micro=False).png_data_uri(border=BORDER)


def test_an_address_is_shown_even_if_its_code_does_not_fit():
    address = f"https://example.edu/{'raft/' * 20}"
    lines = invitation_lines(address, 80, 23, can_draw=True, light=False)
    assert address in "".join(line.text.strip() for line in lines)
