"""A scene is one story: the session shows the same run as the tests."""

import pytest

from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.language.library import load_scene, scenes
from learnetcd.stepping.simulator.language.scene_runner import SceneRunner, play

ONE_OF_EACH_TOPIC = sorted({info.topic: info.name for info in scenes()}.values())


@pytest.mark.parametrize("name", [*ONE_OF_EACH_TOPIC, "fig8", "cut-leader", "apply-after-sync"])
def test_a_session_plays_the_run_that_was_tested(name):
    scene = load_scene(name)
    runner, session = (
        SceneRunner(scene.setup),
        Session.open(name, api="scene"),
    )
    for command in scene.start:
        runner.execute(command, scene.grain)
    assert session.digest() == runner.world.digest()
    for command in scene.commands:
        runner.execute(command, scene.grain)
        session.act(command.text, command.client)
    assert session.digest() == runner.world.digest()
    assert runner.decisions == play(scene).decisions
