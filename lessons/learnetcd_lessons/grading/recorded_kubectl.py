"""The recorded `kubectl` on the learner's store, for chapter 20."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.stepping.kubectl.comparison import find_difference
from learnetcd.stepping.kubectl.implementation import load
from learnetcd.stepping.kubectl.recording import read_recording
from learnetcd.stepping.kubectl.replay import play
from learnetcd.stepping.kubectl.story import Narrator, heading
from learnetcd_lessons.content.chapter.programs import OWN_FOLDER

STEP_COMMAND = f"learnetcd tui --tiny {OWN_FOLDER} --scenario kubectl"


def replay_commands(program: Path, words: Sequence[str]) -> str:
    """Tell the commands that have any of the words, or all. They end at a wrong response."""
    recording, code = read_recording(), load(program)
    steps = [step for step in play(recording) if step.command]
    titles = {step.number: heading(step.command) for step in steps if step.command}
    for word in words:
        if not any(word in title for title in titles.values()):
            known = "\n".join(dict.fromkeys(titles.values()))
            raise UserError(f"No recorded command has {word!r} in it. They are:\n{known}")
    if words:
        steps = [step for step in steps if any(word in titles[step.number] for word in words)]
    difference = find_difference(recording, code)
    # Up to the first difference, the learner's store has responded exactly as ours.
    agreed = [step for step in steps if not difference or step.number < difference.found.number]
    narrator = Narrator()
    lines = [line for step in agreed for line in narrator.tell(step)]
    lines += narrator.count_folded()
    if len(agreed) < len(steps):
        lines += ["", "Your store gives a wrong response, so the replay ends here:", ""]
        lines += [str(difference), "", f"To step through it: {STEP_COMMAND}"]
    return "\n".join(lines).strip()
