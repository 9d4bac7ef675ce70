"""Play a scene on a student's copy, or on the tiny edition if a caption would be untrue of that."""

from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.tiny_stepper.frontends.api.run import ProgramRun
from learnetcd.tiny_stepper.frontends.scenarios.scenario import Scenario
from learnetcd.tiny_stepper.frontends.scenarios.trial import Trial
from learnetcd.tiny_stepper.simulator.loading.sources import read_sources

ON_YOURS = "{title} (on your etcd)"
ON_OURS = "{title} (on our etcd)"
DIFFERS = (
    "This goes differently on your etcd. To see how: learnetcd tui --tiny {copy} --scenario {name}"
)


def play_scene(scene: Scenario, copy: Path | None = None) -> ProgramRun:
    """Return a scene's run at its first caption. The title says whose code has run."""
    if copy:
        with suppress(UserError):
            return _play(scene, copy, ON_YOURS)
    run = _play(scene, None, ON_OURS)
    if copy:
        assert run.moment.written
        note = DIFFERS.format(copy=copy.name, name=scene.name)
        run.moments[run.number] = replace(
            run.moment, written=run.moment.written._replace(note=note)
        )
    return run


def play_only_on(copy: Path | None, scene: Scenario) -> ProgramRun:
    """The same, but raise `UserError` if a caption would be untrue of the copy."""
    return _play(scene, copy, ON_YOURS if copy else ON_OURS)


def _play(scene: Scenario, copy: Path | None, title: str) -> ProgramRun:
    sources = read_sources(
        copy, snapshot_count=scene.snapshot_count, size=scene.size, v3=scene.v3, layers=scene.layers
    )
    run = ProgramRun(scene.configure(sources), 1, title.format(title=scene.title))
    run.draw()
    outcome, reason, _ = Trial(scene, run).finish()
    run.close()  # a notebook has many scenes, and most readers leave few of them
    if outcome != "passed":
        raise UserError(f"The scene {scene.name} cannot be played. {reason}")
    run.move_to(next(number for number, moment in enumerate(run.moments) if moment.written))
    return run
