"""The recorded `kubectl` on the learner's store, for chapter 20 and for the course's ending."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.tiny_judge.implementation import load
from learnetcd.tiny_stepper.kubectl.comparison import find_difference
from learnetcd.tiny_stepper.kubectl.recording import read_recording
from learnetcd.tiny_stepper.kubectl.replay import play
from learnetcd.tiny_stepper.kubectl.run import KubectlRun
from learnetcd.tiny_stepper.kubectl.story import Narrator, describe, heading
from learnetcd.views.widgets.stage_page import render_page
from learnetcd.views.widgets.stage_script import build_film_script
from learnetcd_lessons.content.chapter.programs import OWN_FOLDER

STEP_COMMAND = f"learnetcd tui --tiny {OWN_FOLDER} --scenario kubectl"


def replay_commands(program: Path, words: Sequence[str]) -> str:
    """Tell the commands that have any of the words. They end at a wrong response."""
    recording, code = read_recording(), load(program)
    steps = [step for step in play(recording) if step.command]
    titles = {step.number: heading(step.command) for step in steps if step.command}
    for word in words:
        if not any(word in title for title in titles.values()):
            known = "\n".join(dict.fromkeys(titles.values()))
            raise UserError(f"No recorded command has {word!r} in it. They are:\n{known}")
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


def render_kubectl_page(program: Path) -> str:
    """Build a web page that steps through the recording, with the lines that each request ran."""
    run = KubectlRun(read_recording(), load(program))
    beats = []
    for number, beat in enumerate(run.beats()):
        command = f"{run.seek(number).title}  {run.purpose}".rstrip()
        calls = run.calls()
        why = f"{command} — {describe(run.step).detail}"
        if run.is_at_difference and (difference := run.difference):
            expected, found = difference.symptom
            why = f"Expected: {expected}. Yours: {found}. {difference.reason} {difference.blame}"
        beats.append(replace(beat, why=why, code=calls[0] if calls else None))
        poll = next((call for call in calls[1:] if call.function.endswith("poll")), None)
        if poll and run.step.outcome.events and not run.is_at_difference:
            why = "The store's watcher reports that change to kube-apiserver."
            beats.append(replace(beat, why=why, code=poll, label="", board_before=beat.board))
    script = build_film_script(f"kubectl on {OWN_FOLDER}", beats)
    start = len(beats) - 1 if run.difference else 0
    return render_page(script | {"is_guided": True, "number": start}, light=False)
