"""The picture of the README, an animated SVG: `make picture`.

It shows the first election and the first write of `learnetcd tui`, stepped by key in the real
application. The lines below the screen are written by hand. A test fails when the screen changes.
"""

import asyncio

from animation import AnimationFrame, animate

from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session
from learnetcd.views.controller.controller import Controller
from learnetcd_tui.app import Application
from tests.paths import ROOT

PICTURE = ROOT / "tui" / "first-election.svg"

ELECTION = [
    AnimationFrame("", "learnetcd tui starts paused, with three members.", seconds=3),
    AnimationFrame("→", "Each press shows one cause and its effect.", seconds=3),
    AnimationFrame("→", "The votes travel to the candidate.", seconds=3),
    AnimationFrame("→", "A majority elects the leader."),
    AnimationFrame("→", "A new leader first commits a no-op.", seconds=1.5),
    AnimationFrame("→", "A new leader first commits a no-op.", seconds=1.5),
    AnimationFrame("→", "The cluster is ready.", seconds=1.5),
    AnimationFrame("P", "Write a key.", seconds=1.5),
    AnimationFrame("↵", "The leader replicates the entry.", seconds=3),
    AnimationFrame(".", "Deliver one message at a time.", seconds=3),
    AnimationFrame(".", "Deliver one message at a time.", seconds=2),
    AnimationFrame(".", "Two of three commit it. The third ack is still on its way."),
    AnimationFrame("↑", "Select any row to light its causes.", seconds=6, presses=5),
    AnimationFrame("?", "Ask why, at any time.", seconds=6),
    AnimationFrame("?", "Ask again for the lines of code that ran.", seconds=6),
]

STILL_FRAME = 11
"""The scene for viewers that ask for less motion."""


def first_election() -> str:
    """The whole SVG."""
    application = Application(Controller(Session(new_cluster())), animates=False)
    return asyncio.run(animate(application, ELECTION, STILL_FRAME))


if __name__ == "__main__":
    PICTURE.write_text(first_election(), encoding="utf-8")
