"""The recorded `kubectl` on the learner's store, for chapter 20 and for the course's ending."""

from collections.abc import Sequence
from dataclasses import replace
from itertools import groupby
from pathlib import Path
from textwrap import wrap

from learnetcd.errors import UserError, unknown_name_error
from learnetcd.tiny_judge.implementation import load
from learnetcd.tiny_stepper.frontends.kubectl.comparison import find_difference
from learnetcd.tiny_stepper.frontends.kubectl.outage.run import OutageRun, open_story, transcript
from learnetcd.tiny_stepper.frontends.kubectl.outage.story import Topic
from learnetcd.tiny_stepper.frontends.kubectl.recording import OUTAGE, read_recording
from learnetcd.tiny_stepper.frontends.kubectl.replay import play
from learnetcd.tiny_stepper.frontends.kubectl.run import KubectlRun
from learnetcd.tiny_stepper.frontends.kubectl.story import Narrator, heading
from learnetcd.tiny_stepper.frontends.kubectl.vocabulary import Vocabulary
from learnetcd.view_model.model import Beat
from learnetcd.views.widgets.cell_film import CellFilm, film_of
from learnetcd.views.widgets.stage_page import render_page
from learnetcd.views.widgets.stage_script import build_film_script
from learnetcd_lessons.content.endings import STEP_COMMAND
from learnetcd_lessons.grading import my_etcd

PAGE_TITLE = "A recorded Kubernetes, replayed on my etcd"
INTRODUCTION = (
    "I wrote {own} of its {total} key methods in the learnetcd course. "
    "Press Next to replay a real cluster's requests, and to see the lines that they run."
)
WRONG = "Your store gives a wrong response, so the replay ends here:"
OUTAGE_PARTS: dict[str, Topic] = {
    "leader": "wait",
    "quorum": "quorum lost",
    "restore": "restore",
    "repair": "repair",
}
"""The topic with which each part begins."""
KEY_TOPICS: dict[str, Topic] = {
    "leader": "late write",
    "quorum": "failure",
    "restore": "stale list",
    "repair": "repair",
}
"""That of the step at which each part's picture opens."""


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
        lines += ["", WRONG, ""]
        lines += [str(difference), "", f"To step through it: {STEP_COMMAND}"]
    return "\n".join(lines).strip()


def replay_outage(program: Path, part: str) -> tuple[str, CellFilm | None]:
    """Tell and draw one part of the recorded outage, unless the store responds wrongly to it."""
    if part not in OUTAGE_PARTS:
        raise unknown_name_error("part of the outage", part, OUTAGE_PARTS)
    run = open_story(read_recording(OUTAGE), load(program))
    if not isinstance(run, OutageRun):
        return f"{WRONG}\n\n{run.difference}\n\nTo step through it: {STEP_COMMAND}-outage", None
    topics = [scene.news.topic for scene in run.scenes]
    starts = [topics.index(topic) for topic in OUTAGE_PARTS.values()]
    position = list(OUTAGE_PARTS).index(part)
    steps = slice(starts[position], [*starts, None][position + 1])
    lines = []
    for _, group in groupby(run.scenes[steps], lambda scene: id(scene.step.command)):
        own = list(group)
        lines.append(transcript(own[-1]))
        lines += (f"    {scene.news.text}" for scene in own)
        if own[-1].news.topic != "request":
            lines += (f"    {line}" for line in wrap(own[-1].news.reason, 90))
    opening = topics[steps].index(KEY_TOPICS[part])
    return "\n".join(lines), film_of(run.view().title, run.beats_with_commands()[steps], opening)


def render_kubectl_page(program: Path) -> str:
    """Build a web page that steps through the recording, with the lines that each request ran."""
    run = KubectlRun(read_recording(), load(program))
    vocabulary = Vocabulary()
    beats = []
    for number, beat in enumerate(run.beats()):
        command = f"{run.seek(number).title}  {run.subtitle}".rstrip()
        calls = run.calls()
        detail, _, _ = vocabulary.explain(run.step).partition("\n")
        why = f"{command} — {detail}"
        if run.is_at_difference and (difference := run.difference):
            expected, found = difference.symptom
            why = f"Expected: {expected}. Yours: {found}. {difference.reason} {difference.blame}"
        beats.append(replace(beat, why=why, code=calls[0] if calls else None))
        poll = next((call for call in calls[1:] if call.function.endswith("poll")), None)
        if poll and run.step.outcome.events and not run.is_at_difference:
            why = "The store's watcher reports that change to kube-apiserver."
            beats.append(replace(beat, why=why, code=poll, label="", board_before=beat.board))
    script = build_film_script(PAGE_TITLE, _introduced(beats, program))
    start = len(beats) if run.difference else 0
    return render_page(script | {"is_guided": True, "number": start}, light=False)


def _introduced(beats: list[Beat], program: Path) -> list[Beat]:
    """Begin with a step that says what the page is, and name the author of each step's method."""
    statuses = my_etcd.statuses(program)
    own = [
        (f"{method.module}.py", method.qualified_name.rpartition(".")[2])
        for id_, method in my_etcd.methods().items()
        if statuses[id_] in my_etcd.OWN_STATUSES
    ]
    credited = []
    for beat in beats:
        code = beat.code
        if code:
            is_own = any(code.path.endswith(file) and code.function == name for file, name in own)
            code = replace(code, member="my code" if is_own else "learnetcd's code")
        credited.append(replace(beat, code=code))
    caption = "Kubernetes keeps its objects in etcd. This small etcd is mine."
    why = INTRODUCTION.format(own=len(own), total=len(statuses))
    return [replace(credited[0], caption=caption, why=why, label=""), *credited]
