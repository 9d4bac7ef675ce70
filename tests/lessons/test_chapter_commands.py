"""Every command that a chapter mentions exists, with all of its flags.

`tests/oracle/test_lessons.py` runs the terminal sessions. The commands in the prose are mostly
interactive, and their own tests run them; here they are only parsed.
"""

import re
import shlex
from collections.abc import Iterator

import pytest

from learnetcd.cli import build_parser, main
from learnetcd.cli.commands import COMMANDS
from learnetcd.etcd.server.options.setting_sources import from_command_line
from learnetcd_lessons.cli import parser as lesson_command
from learnetcd_lessons.content import claims, lesson
from learnetcd_lessons.content.chapter import chapters

TEXTS = {chapter.slug: chapter.full_text() for chapter in chapters()} | {"claims": claims.text()}
COMMAND = r"(?:learnetcd|etcdctl|etcdutl) "
REMOVED = re.compile(r"ETCDCTL_API|--enable-v2|etcdctl snapshot (?:restore|status)")
"""What etcd 3.6 no longer has."""


def mentioned_commands(text: str) -> Iterator[str]:
    for part in lesson.parse(text):
        if isinstance(part, lesson.Prose):
            prose = part.text.replace("\\\n", " ")
            yield from re.findall(rf"(?<!`)`({COMMAND}[^`]+)`", prose)
            for block in re.findall(r"^```\w*\n(.*?)^```", prose, re.M | re.S):
                yield from re.findall(rf"^{COMMAND}.*", block, re.M)


def is_accepted(line: str) -> bool:
    args = shlex.split(line.removeprefix("learnetcd "), comments=True)
    try:
        match args:
            case ["etcdctl" | "etcdutl" | "ctl", *_]:
                return main([*args, "--help"]) == 0
            case ["serve", *flags]:
                from_command_line(flags)
            case ["lesson", word, *_] if not word.isdigit():
                lesson_command.build_parser().parse_args(args[1:])
            case [name, *_] if any(c.parses_own_args and c.name == name for c in COMMANDS):
                pass
            case _:
                build_parser().parse_args(args)
    except SystemExit as error:
        return error.code == 0
    return True


@pytest.mark.parametrize("slug", TEXTS)
def test_the_commands_in_the_prose_are_accepted(slug: str):
    assert [line for line in mentioned_commands(TEXTS[slug]) if not is_accepted(line)] == []


def test_unknown_commands_and_flags_are_detected():
    text = "Run `learnetcd check model\n--brokn x`, `etcdctl get --rv=1` or `etcdutl put`.\n\n"
    lines = [*mentioned_commands(f"{text}```\nlearnetcd lesson combine\n```")]
    assert [is_accepted(line) for line in lines] == [False] * 4


@pytest.mark.parametrize("slug", TEXTS)
def test_no_chapter_uses_what_etcd_has_removed(slug: str):
    assert REMOVED.findall(TEXTS[slug]) == []
