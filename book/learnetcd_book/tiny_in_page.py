"""A scene of the tiny edition in a web page, on the methods that the reader has solved there."""

from pathlib import Path
from tempfile import TemporaryDirectory

from learnetcd.errors import UserError
from learnetcd.tiny_stepper.frontends.scenarios.catalog import scenes
from learnetcd.tiny_stepper.runs.round_beats import RoundBeats
from learnetcd.views.widgets.run_bridge import RunBridge
from learnetcd_book import exercises_in_page
from learnetcd_lessons.grading import my_etcd
from learnetcd_lessons.grading.own_scenes import play_own_scene


class SceneInPage:
    """A played scene, which takes over from the page's recording."""

    def __init__(self, name: str) -> None:
        if name not in scenes():
            raise UserError(f"This version of the site has no scene {name}. Reload the page.")
        # The reader's folder gets no `my_etcd`, which would conflict with that of a terminal.
        with TemporaryDirectory() as parent:
            if answers := exercises_in_page.solved_methods():
                my_etcd.build(Path(parent), answers)
            self._run = play_own_scene(scenes()[name], Path(parent))
        self.bridge = RunBridge(self._run)

    def go_to(self, beat: int, picture: str) -> None:
        """Go to a beat by its number, because the reader's code may take other steps to it."""
        self.bridge.execute({"do": "show", "picture": picture})
        RoundBeats(self._run).seek(beat)

    def state(self) -> dict[str, object]:
        """What the page shows. Only a run of the full edition has a share code."""
        return {"shown": self.bridge.display_state() | {"step": self._run.number}}
