"""The title of a run, and the scene to watch after it."""

from functools import cache

from learnetcd.stepping.simulator.language import library
from learnetcd.view_model.model.titles import LIVE_TITLE, PLAIN_TITLE

STARTER_SCENES = ("first-leader", "one-write", "split", "cut-leader", "fig8")
"""In the order in which a beginner watches them."""


@cache
def title(scene: str, *, is_live: bool = False, heading: str = "") -> str:
    """The title of a run: that of its library scene, or else the heading or the scene's name."""
    if is_live:
        return LIVE_TITLE
    if scene in library.scene_names():
        loaded = library.load_scene(scene)
        return loaded.stage_title or loaded.title
    return heading or scene or PLAIN_TITLE


def next_scene(scene: str) -> str:
    """The scene to watch next: the next starter scene, or else the next one in the library."""
    names = STARTER_SCENES if scene in STARTER_SCENES[:-1] else library.scene_names()
    if scene not in names[:-1]:
        return ""  # it is the last one, or the user's own
    return names[names.index(scene) + 1]
