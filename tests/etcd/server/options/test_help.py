"""The help of `learnetcd serve`."""

import re

import pytest

from learnetcd.etcd.server.options.configuration import read_settings
from learnetcd.etcd.server.options.flags import FLAGS, FlagSupport
from learnetcd.etcd.server.options.help import help_text


def test_help_lists_every_flag_once_in_the_right_section():
    text = help_text()
    flags_text = text[text.index("General") :]
    for flag in FLAGS:
        mentioned = re.findall(rf"(?m)--{flag.name}(?:,| '|$)", flags_text)
        assert len(mentioned) == 1, flag.name
    honoured, rest = flags_text.split("Accepted with a warning")
    for flag in FLAGS:
        assert (f"--{flag.name} '{flag.default}'" in honoured) == (
            flag.support is FlagSupport.HONOURED
        )
        assert flag.help in (honoured if flag.support is FlagSupport.HONOURED else rest)


@pytest.mark.parametrize("line", re.findall("(?m)^  learnetcd serve.*$", help_text()))
def test_every_help_example_parses(line: str):
    [_, _, *args] = line.strip().split("  ")[0].split()
    read_settings(args, {}, lambda path: "")


def test_the_help_fits_a_terminal():
    assert max(map(len, help_text().splitlines())) <= 100
