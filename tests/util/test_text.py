"""Text: the same however it was saved, and harmless however it was written."""

from pathlib import Path

import pytest

from learnetcd.errors import UserError
from learnetcd.util.text import (
    bytes_to_text,
    printable,
    read_text,
    returns_printable,
    text_to_bytes,
)
from tests.support.paths import VECTORS


@pytest.mark.parametrize(
    "saved",
    [b"a\n\xc3\xa4\n", b"\xef\xbb\xbfa\n\xc3\xa4\n", b"a\r\n\xc3\xa4\r\n", b"a\r\xc3\xa4\r"],
    ids=["clean", "byte-order mark", "Windows", "old Mac"],
)
def test_a_text_is_the_same_however_an_editor_saved_it(tmp_path: Path, saved: bytes):
    (tmp_path / "x").write_bytes(saved)
    assert read_text(tmp_path / "x", "scene") == "a\nä\n"


@pytest.mark.parametrize(
    ("data", "line"),
    [
        ("claim: A.\n".encode("utf-16"), 1),
        ("one\nzwölf\n".encode("latin-1"), 2),
        ("ä\n".encode() * 500_000 + b"\xff", 500_001),
        ("one\nä".encode()[:-1], 2),
    ],
    ids=["UTF-16", "code page", "in a later chunk", "truncated"],
)
def test_invalid_utf_8_is_rejected_with_its_line(tmp_path: Path, data: bytes, line: int):
    (tmp_path / "x").write_bytes(data)
    with pytest.raises(UserError, match=rf"x is not valid UTF-8 \(line {line}\).* as UTF-8"):
        read_text(tmp_path / "x", "scene")


def test_a_folder_is_rejected(tmp_path: Path):
    with pytest.raises(UserError, match="is a folder"):
        read_text(tmp_path, "scene")


def test_control_characters_are_escaped():
    assert printable("\x1b[2J\x1b]0;mine\x07 a\nb\x9b1m") == r"\x1b[2J\x1b]0;mine\x07 a\nb\x9b1m"
    assert printable("Grüße, 世界 🎉") == "Grüße, 世界 🎉"


def test_the_decorator_escapes_a_functions_result():
    @returns_printable
    def greeting(name: str) -> str:
        return f"Hello {name}"

    assert greeting("\x1b[m") == r"Hello \x1b[m"


def test_arbitrary_bytes_round_trip_through_text():
    data = bytes(range(256))
    assert text_to_bytes(bytes_to_text(data)) == data
    assert bytes_to_text("é".encode()) == "é"


@pytest.mark.parametrize(
    "name",
    ["wal/0000000000000000-0000000000000000.wal", "snap/0000000000000003-0000000000000017.snap"],
)
def test_a_binary_file_is_rejected(name):
    with pytest.raises(UserError, match="is not valid UTF-8"):
        read_text(VECTORS / "cluster/a/member" / name, "recording")
