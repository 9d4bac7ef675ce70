"""Each scene in a chapter opens with a question, is short, and ends on a written caption.

`test_shipped_runs.py` applies this lint to the runs that it builds.
"""

from collections.abc import Iterator

from learnetcd.stepping.simulator.language.library import INCIDENTS
from learnetcd.stepping.simulator.language.scene_file import Scene, parse
from learnetcd.stepping.stage import Stage
from learnetcd.view_model.model import MAX_CAPTION_WORDS
from learnetcd_lessons.content import lesson
from learnetcd_lessons.content.chapter import Chapter, chapters
from learnetcd_lessons.terminal.pages import played
from tests.samples.shipped import RUNS

MAX_BEATS = 13
"""Not counting the opening."""

LONGER = {"one-write": 24}
"""This starter scene follows its first writes message by message."""


def run_name(chapter: Chapter, scene: str) -> str:
    return f"chapter {chapter.number}: {scene}" if scene in chapter.scene_names() else scene


SHOWN = {
    run_name(chapter, part.scene): chapter.scene(part.scene)
    for chapter in chapters()
    for part in lesson.parse(chapter.full_text())
    if isinstance(part, lesson.ScenePart) and not chapter.tiny_scene(part.scene)
    if part.scene not in INCIDENTS  # these have no beats
}
"""By their names in `tests.samples.shipped.RUNS`."""


def problems(scene: Scene, stage: Stage) -> Iterator[str]:
    storyboard, beats = stage.session.history.storyboard, stage.beats()
    shown = [beat.caption for beat in beats]
    written = [caption.text for caption in storyboard.captions]
    yield from storyboard.warnings
    for caption in storyboard.captions:
        for beat in (beat for beat in beats if beat.last == caption.last):
            owners = beat.board.rows if beat.board else beat.after.members
            notes = [getattr(note, "text", note) for owner in owners for note in owner.notes]
            yield from (f"No label: {t}" for _, t in caption.labels if t and t not in notes)
    if not scene.question:
        yield "It has no question."
    if len(beats) - 1 > LONGER.get(scene.name, MAX_BEATS):
        yield f"It has {len(beats) - 1} beats."
    if shown[-1] not in written:
        yield f"It ends on a computed caption: {shown[-1]}"
    yield from (f"Not shown: {text}" for text in written if text not in shown)
    yield from (f"Too long: {text}" for text in shown if len(text.split()) > MAX_CAPTION_WORDS)


def test_every_scene_in_a_chapter_is_a_shipped_run():
    assert SHOWN.keys() - RUNS.keys() == set()


def test_the_lint_finds_each_kind_of_problem():
    text = f'claim: A claim.\n\nelect S1\n" {"word " * 17}\nrun until S1 leads\n" Lost.\n'
    scene = parse("mine", text + "crash S2\nrestart S2\n" * 7)
    found = problems(scene, Stage(played(scene)))
    assert [" ".join(problem.split()[:3]) for problem in found] == [
        "The caption in",
        "It has no",
        "It has 15",
        "It ends on",
        "Too long: word",
    ]
