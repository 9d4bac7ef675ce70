"""The "Watch it run" element below a code listing, which shows the code running in a cluster.

It plays a few *beats* (captioned groups of steps), each of which takes a different path through the
code. They are found by replaying the chapter's scenes with a tracer, so they cannot be out of date.
"""

import re
from collections.abc import Iterator
from dataclasses import replace
from functools import lru_cache
from importlib import import_module
from itertools import islice
from typing import NamedTuple

from learnetcd.etcd.tracing import Rule, member_name
from learnetcd.stepping.code_view.conditions import find_check
from learnetcd.stepping.stage import Stage
from learnetcd.tiny_stepper.runs.round_beats import RoundBeats
from learnetcd.util.source_lookup import find_module_file
from learnetcd.view_model.code import CodeView, record, view_of
from learnetcd.view_model.model import Beat
from learnetcd.view_model.run import Beats
from learnetcd.views.figures.svg import element
from learnetcd.views.widgets.stage_script import build_film_script, heading
from learnetcd_book import frames
from learnetcd_book.tiny_scenes import played_scene
from learnetcd_lessons.content.chapter import Chapter, chapter_by_number
from learnetcd_lessons.terminal.pages import played

PACKAGES = ("learnetcd.etcd.raft.", "learnetcd.etcd.store_v2.", "learnetcd.etcd.store_v3.")
TINY = "learnetcd.tiny."
RULE_IS_OFF = re.compile(r"^rule \S+ off|^setup:.*broken", re.MULTILINE)
MAX_SCENES = 2
"""Of the first scenes that run the code, the one that takes the most paths is shown."""
MAX_BEATS = 3
MAX_SEARCHED_STEPS = 40
"""How many steps of each beat are searched. A longer beat is mostly heartbeats."""


class _Run(NamedTuple):
    """A scene, and its beats that run the listed code."""

    stage: Beats
    beats: list[Beat]


def run_element(chapter: Chapter, symbol: str) -> str:
    """Return the element for `theme/book.js`, or "" if no scene of the chapter runs this code."""
    if not symbol.startswith((TINY, *PACKAGES)):
        return ""
    find_runs = _tiny_runs_of if symbol.startswith(TINY) else _runs_of
    runs = list(islice(find_runs(chapter, symbol), MAX_SCENES))
    if not runs:
        return ""
    stage, beats = max(runs, key=lambda run: len(run.beats))
    view = stage.view()
    film = build_film_script(heading(view.title), beats) | {"layers": view.layers, "counts_from": 1}
    summary = element("summary", "Watch it run")
    return element("details", summary, class_="listing-run", data_script=frames.pack_run(film))


def _tiny_runs_of(chapter: Chapter, symbol: str) -> Iterator[_Run]:
    """Yield the unedited scenes of the tiny edition whose Code shows this method."""
    module, _, method = symbol.partition(":")
    path = module.removeprefix(TINY).replace(".", "/") + ".py"
    for scene in map(chapter.tiny_scene, chapter.referenced_scenes()):
        if scene and not scene.edit:
            stage = RoundBeats(played_scene(scene))
            by_path: dict[object, Beat] = {}
            for beat in stage.beats(first=1):
                if beat.code and (beat.code.path, beat.code.method) == (path, method):
                    by_path.setdefault(path_through(beat.code), beat)
            if by_path:
                yield _Run(stage, list(by_path.values())[:MAX_BEATS])


def _runs_of(chapter: Chapter, symbol: str) -> Iterator[_Run]:
    """Yield the full edition's scenes that run this code. Those that disable a rule come last."""

    def disables_a_rule(name: str) -> bool:
        return RULE_IS_OFF.search(chapter.scene_text(name)) is not None

    shown = [name for name in chapter.referenced_scenes() if not chapter.tiny_scene(name)]
    unique_names = dict.fromkeys([*shown, *chapter.scene_names()])
    for name in sorted(unique_names, key=disables_a_rule):
        stage = stage_of(chapter.number, name)
        if beats := beats_that_run(stage, symbol):
            yield _Run(stage, beats)


@lru_cache(maxsize=8)
def stage_of(chapter: int, scene: str) -> Stage:
    """Play a chapter's scene, and return a stage that is rewound to its start."""
    return Stage(played(chapter_by_number(chapter).scene(scene)))


def beats_that_run(stage: Stage, symbol: str) -> list[Beat]:
    """Return a beat for each path taken through a function or a rule, with the code attached."""
    module, _, name = symbol.partition(":")
    definition = getattr(import_module(module), name, None)
    if isinstance(definition, Rule):  # a rule is data, so trace the function that evaluates it
        module, _, name = definition.source.partition(":")
    _, _, function = name.rpartition(".")
    by_path: dict[object, Beat] = {}
    for beat in stage.beats(first=1):
        for code in _trace_beat(stage, beat, module, function, isinstance(definition, Rule)):
            by_path.setdefault(path_through(code), replace(beat, code=code))
    return list(by_path.values())[:MAX_BEATS]


def _trace_beat(
    stage: Stage, beat: Beat, module: str, function: str, needs_verdict: bool
) -> Iterator[CodeView]:
    """Replay a beat, and yield the calls of a function by the members that its caption names."""
    timeline = stage.session.full().history.timeline
    world = timeline.world_at(beat.first - 1)
    file = find_module_file(module)
    named = set(re.findall(r"S\d", beat.caption))
    last = min(beat.last, beat.first + MAX_SEARCHED_STEPS)
    for step in range(beat.first, last + 1):
        with record([file], function, find_check) as calls:
            world.decide(timeline.decision(step))
        if needs_verdict:
            calls = [call for call in calls if call.checks]
        if not calls:
            continue
        members = {member_name(member) for member, _ in timeline.events(step)}
        if len(members) != 1:
            continue  # we cannot tell which member made the calls
        (caller,) = members
        if not named or caller in named:
            for call in calls:
                yield view_of(call, caller)


def path_through(code: CodeView) -> tuple[object, ...]:
    """Return a key that identifies a path: which lines ran, and how their conditions came out."""
    outcomes = []
    for line in code.lines:
        was_false = line.value.endswith("False")
        clause_results = [holds for holds, _ in line.clauses]
        outcomes.append((line.ran, was_false, *clause_results))
    return tuple(outcomes)
