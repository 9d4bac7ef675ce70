"""The file of a stage exercise, which takes the same lines as the prompt.

    etcdctl put color red
    crash S1
    etcdctl get color

A file with only scene commands is a scene. Any other is typed, line by line, at the prompt of the
exercise's cluster, so it gives the same run as typing it there.
"""

import re
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.stepping.prompt import Prompt, can_run, is_scene_command
from learnetcd.stepping.session.run_tree import Origin, start_history
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.language.free_text import without_markup
from learnetcd.stepping.simulator.language.scene_file import LINE_SYMBOLS, Scene, parse
from learnetcd.stepping.simulator.language.scene_runner import with_broken_rule
from learnetcd.util.text import normalize_newlines, read_text
from learnetcd_lessons.checks.run import CommandFailedError, Run

TERMINAL = re.compile(r"[A-Z][\w -]*\$ |\^[CDZ]$")
"""A line for a named terminal, or a control key."""


def read_run(path: Path, hidden_rule: str = "") -> Run:
    """Run a learner's file or recording; raise `UserError` if that is impossible."""
    lines = normalize_newlines(read_text(path, "run")).split("\n")
    if path.suffix == ".recording" or not any(map(is_shell_line, lines)):
        return Run.read(path, hidden_rule)
    return run_lines(path.stem, lines, hidden_rule)


def run_lines(name: str, lines: list[str], hidden_rule: str = "") -> Run:
    """Run the lines of a file of commands."""
    first = next((number for number, line in enumerate(lines) if is_shell_line(line)), None)
    scene = parse(name, "\n".join(lines[:first]))
    if first is None:
        return Run.from_scene(scene, hidden_rule)
    if hidden_rule:
        scene = with_broken_rule(scene, hidden_rule)
    return _type_lines(scene, lines, scene_length=first)


def _type_lines(scene: Scene, lines: list[str], scene_length: int) -> Run:
    """Type a file's commands at the prompt. `scene` is parsed from its first lines."""
    body_numbers = {line.number for line in scene.body}
    session = Session(start_history(scene.setup, Origin.of(scene)))
    prompt = Prompt(session)
    stops = set[int]()
    failure = ""
    for number, line in enumerate(lines, 1):
        if number in body_numbers or number > scene_length:  # anything but the header
            stops.add(session.history.timeline.step)
            try:
                type_line(session, prompt, line.strip())
            except UserError as error:
                failure = f"Line {number}, {line.strip()!r}: {error}"
                break
    run = Run(scene.setup, session.history.timeline.decisions())
    run.stops |= stops
    run.printed = "\n".join(line.ps1 + line.text for line in prompt.lines())
    if failure:
        raise CommandFailedError(failure, run)
    return run


def is_shell_line(line: str) -> bool:
    """Whether a line is for the prompt's shell, rather than part of a scene."""
    line = without_markup(line.strip())
    if not line or line[0] in LINE_SYMBOLS:  # blank, or an annotation of the scene
        return False
    is_header_field = re.match(r"[\w-]+:", line)
    if is_header_field or is_scene_command(line):
        return False
    if re.fullmatch(r"put S\d \S+", line):  # unlike at the prompt, a write without a value
        return False
    if line.startswith("time ") and "etcdctl" not in line:  # a mistake in `time out S1`
        return False
    return bool(TERMINAL.match(line) or line.startswith("etcdctl ") or can_run(line))


def type_line(session: Session, prompt: Prompt, line: str) -> None:
    """Run one line, which may be the input of an unfinished command."""
    if not prompt.ps1.endswith("$ "):  # a command is waiting for more input
        prompt.run(line.removeprefix(">").strip())
    elif is_shell_line(line):
        prompt.run(without_markup(line))
    elif line and line[0] not in LINE_SYMBOLS:
        session.act(line)
