"""The file in which a cluster of stepped members keeps its addresses."""

import pytest

from learnetcd.errors import UserError
from learnetcd.etcd.server.stepped.held_folder import ADDRESSES, Address, read_addresses

LINE = "m1 http://127.0.0.1:2379 http://127.0.0.1:2380\n"


def test_blank_lines_are_ignored(tmp_path):
    (tmp_path / ADDRESSES).write_text(f"\n{LINE}\n")
    assert read_addresses(tmp_path) == [Address(*LINE.split())]


def test_a_damaged_line_is_named(tmp_path):
    (tmp_path / ADDRESSES).write_text(f"{LINE}\nm2\n")
    with pytest.raises(UserError, match="Line 3 of"):
        read_addresses(tmp_path)
