"""The two levels of help of `learnetcd` and `learnetcd lesson`."""

import re

import pytest

from learnetcd.cli import build_parser, main
from learnetcd_lessons.cli import parser as lesson

PARSERS = {"": build_parser, "lesson": lesson.build_parser}


def output_of(line: str, capsys: pytest.CaptureFixture[str]) -> str:
    with pytest.raises(SystemExit) as stopped:
        main(line.split())
    assert stopped.value.code == 0
    return capsys.readouterr().out


def listed_commands(text: str) -> list[str]:
    return re.findall(r"(?m)^  (\w+)  ", text)


@pytest.mark.parametrize("command", PARSERS)
def test_help_fits_on_an_80_by_24_screen_with_the_prompt(command: str, capsys):
    lines = output_of(f"{command} --help", capsys).splitlines()
    assert len(lines) < 24
    assert max(map(len, lines)) < 80
    assert "--help-all" in lines[-1]


def test_the_main_uses_come_first_and_maintainers_tools_later(capsys):
    listed = listed_commands(output_of("--help", capsys))
    assert listed[:3] == ["tui", "lesson", "class"]
    assert {"check", "bench"}.isdisjoint(listed)
    assert "ctl" in listed


@pytest.mark.parametrize("command", PARSERS)
def test_help_all_lists_every_command_once(command: str, capsys):
    text = output_of(f"{command} --help-all", capsys)
    assert sorted(listed_commands(text)) == sorted(PARSERS[command]().commands.choices)
    assert max(map(len, text.splitlines())) < 80
