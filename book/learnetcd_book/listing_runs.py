"""From code to run: below a listing of Raft or a store, some beats in which that code runs.

They are found by replaying the chapter's scenes under the tracer, so they cannot be out of date.
"""

from __future__ import annotations

import re
from dataclasses import replace
from functools import lru_cache
from importlib import import_module
from itertools import islice

from learnetcd.code_view import CodeView, record, view_of
from learnetcd.core.tracing import Rule, member_name
from learnetcd.figures.svg import element
from learnetcd.source_lookup import find_module_file
from learnetcd.stage import Beat, Stage
from learnetcd.widgets.stage_script import build_film_script, heading
from learnetcd_book import frames
from learnetcd_lessons.content.chapter import Chapter, chapter_by_number
from learnetcd_lessons.terminal.pages import played

PACKAGES = ("learnetcd.core.raft.", "learnetcd.core.store.", "learnetcd.core.mvcc.")
RULE_IS_OFF = re.compile(r"^rule \S+ off|^setup:.*broken", re.MULTILINE)
MAX_SCENES = 2
"""Of the first scenes that run the code, the one that takes the most paths is shown."""
MAX_BEATS = 3
MAX_SEARCHED_STEPS = 40
"""In each beat. A longer one is mostly heartbeats."""


def run_element(chapter: Chapter, symbol: str) -> str:
    """A folded stage (`theme/book.js`), or "" if no scene of the chapter runs this code."""
    if not symbol.startswith(PACKAGES):
        return ""
    names = dict.fromkeys([*chapter.referenced_scenes(), *chapter.scene_names()])
    ordered = sorted(names, key=lambda name: bool(RULE_IS_OFF.search(chapter.scene_text(name))))
    stages = (stage_of(chapter.number, name) for name in ordered)
    runs = ((stage, beats) for stage in stages if (beats := beats_that_run(stage, symbol)))
    if not (best := max(islice(runs, MAX_SCENES), key=lambda run: len(run[1]), default=None)):
        return ""
    view, beats = best[0].view(), best[1]
    film = build_film_script(heading(view.title), beats) | {"layers": view.layers, "counts_from": 1}
    summary = element("summary", "Watch it run")
    return element("details", summary, class_="listing-run", data_script=frames.pack_run(film))


@lru_cache(maxsize=8)
def stage_of(chapter: int, scene: str) -> Stage:
    """A chapter's scene, with its whole run ahead."""
    return Stage(played(chapter_by_number(chapter).scene(scene)))


def beats_that_run(stage: Stage, symbol: str) -> list[Beat]:
    """For each path through a function or a rule, a beat that takes it, with the code."""
    module, _, name = symbol.partition(":")
    if isinstance(rule := getattr(import_module(module), name, None), Rule):
        module, _, name = rule.source.partition(":")
    timeline, file = stage.session.full().history.timeline, find_module_file(module)
    by_path: dict[object, Beat] = {}
    for beat in stage.beats(1):
        world, named = timeline.world_at(beat.first - 1), {*re.findall(r"S\d", beat.caption)}
        for step in range(beat.first, min(beat.last, beat.first + MAX_SEARCHED_STEPS) + 1):
            with record([file], only=name.rpartition(".")[2]) as calls:
                world.decide(timeline.decision(step))
            calls = [call for call in calls if call.verdicts or not isinstance(rule, Rule)]
            members = {member_name(id_) for id_, _ in timeline.events(step)} if calls else set()
            if len(members) == 1 and (not named or members <= named):
                for code in (view_of(call, *members) for call in calls):
                    by_path.setdefault(path_through(code), replace(beat, code=code))
    return [*by_path.values()][:MAX_BEATS]


def path_through(code: CodeView) -> tuple[object, ...]:
    """Which lines ran, and how their conditions and clauses came out."""
    return tuple(
        (line.ran, line.value.endswith("False"), *(holds for holds, _ in line.clauses))
        for line in code.lines
    )
