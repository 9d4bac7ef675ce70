"""The run of one of the tiny edition's scenes, which a lecture shows caption by caption.

scenario: first-leader          its first caption
show: next                      the next one
" S2 asks for votes.            in the lecture's own words
"""

from dataclasses import replace
from functools import lru_cache
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.tiny_stepper.frontends.api.run import ProgramRun
from learnetcd.tiny_stepper.frontends.scenarios.scenario import Scenario
from learnetcd.tiny_stepper.frontends.scenarios.scene_run import play_only_on
from learnetcd.tiny_stepper.runs.round_beats import RoundBeats
from learnetcd.util.platforms import shell_command
from learnetcd.view_model.model import Beat
from learnetcd_lectures.edits.edited_run import NEXT, ShownRun
from learnetcd_lectures.evidence import with_evidence


class SceneRun(ShownRun):
    """Unlike an edit's run, it can be left for a detour."""

    live: ProgramRun

    def __init__(self, scene: Scenario, copy: Path | None, title: str) -> None:
        """Play the scene on a copy of the tiny edition, or else on ours."""
        played = _play_ours(scene) if copy is None else _play_copy(scene, copy)
        self.live = played.fork()  # the lecture may reword its captions
        self.live.return_to(played.bookmark())
        super().__init__(self.live.moments, title)
        self.picture = scene.picture

    def show(self, condition: str, caption: str, why: str) -> Beat:
        """Play up to the next caption."""
        if condition != NEXT:
            raise UserError(f"a scene is played with `show: {NEXT}`, once for each caption.")
        ahead = range(self.shown + 1, self.last + 1)
        self.shown = next(number for number in ahead if self._moments[number].written)
        moment = self._moments[self.shown]
        assert moment.written
        written = moment.written._replace(
            caption=caption or moment.written.caption, why=why or moment.written.why
        )
        self._moments[self.shown] = replace(moment, written=written)
        self.live.move_to(self.shown)
        return with_evidence(RoundBeats(self.live).view().beat)


def captions_of(scene: Scenario) -> list[str]:
    """A scene's captions, in order."""
    return [moment.written.caption for moment in _play_ours(scene).moments if moment.written]


@lru_cache(maxsize=32)
def _play_ours(scene: Scenario) -> ProgramRun:
    return play_only_on(None, scene)


def _play_copy(scene: Scenario, copy: Path) -> ProgramRun:
    try:
        return play_only_on(copy, scene)
    except UserError as error:
        command = shell_command("learnetcd", "tui", "--tiny", str(copy), "--scenario", scene.name)
        raise UserError(f"{error}\nTo see why, run `{command}`. Or omit --tiny.") from None
