"""Controllers of the tiny edition, played by rounds."""

from learnetcd.tiny_stepper.runs.run import open_run
from learnetcd_tui.players.tiny_controller import TinyController
from tests.tiny_stepper.copies import act, is_about, play_until


def captions_until(controller, topic, *nouns):
    beats = []
    while not beats or not is_about(beats[-1], topic, *nouns):
        assert len(beats) < 30, [beat.caption for beat in beats]
        controller.next()
        beats.append(controller.view().beat)
    return [beat.caption for beat in beats]


def idle(folder=None, **options):
    run = open_run(folder, **options)
    play_until(run, "idle")
    return TinyController(run)


def after_write(controller, member="S1"):
    act(controller.run, f"Write to {member}", "x=1")
    captions_until(controller, "response")
    return controller


def after_healed_partition():
    """S1 has an entry to discard, and is about to hear from S2, which has a write to commit."""
    controller = idle()
    act(controller.run, "Isolate S1")
    act(controller.run, "Write to S1", "x=1")
    captions_until(controller, "commit-learned")
    act(controller.run, f"Write to {controller.run.moment.leader}", "y=2")
    captions_until(controller, "append", "y=2")
    act(controller.run, "Heal the network")
    return controller
