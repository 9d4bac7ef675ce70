"""Test a method in whole members, with a scene that becomes the film of its mistake."""

from typing import Never

from learnetcd.tiny_stepper.frontends.api.run import ProgramRun
from learnetcd.tiny_stepper.frontends.scenarios.driver import Driver, ScenarioFailedError
from learnetcd.tiny_stepper.frontends.scenarios.scenario import Scenario
from learnetcd.tiny_stepper.frontends.scenarios.trial import Trial
from learnetcd.tiny_stepper.runs.round_beats import RoundBeats
from learnetcd.tiny_stepper.simulator.loading.sources import Sources
from learnetcd_lessons.grading.methods.mistake import Mistake


def film_mistake(test: Scenario, sources: Sources) -> Mistake | None:
    """Play a scene, and return its film if it fails."""
    run = ProgramRun(test.configure(sources), 1, test.title)
    run.draw()
    outcome, reason, _ = Trial(test, run).finish()
    run.close()
    return None if outcome == "passed" else Mistake(reason, test.title, RoundBeats(run).beats())


def fail(driver: Driver, caption: str, why: str, about: str) -> Never:
    """End a scene with the caption that shows the mistake. Code shows the function `about`."""
    driver.say(caption, why=why, about=about, is_key=True)
    raise ScenarioFailedError(f"{caption} {why}")
