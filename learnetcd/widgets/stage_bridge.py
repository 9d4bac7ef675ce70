"""The stage bridge: executes the commands of the stage in a browser, and gives it its script.

    {"do": "next"}                                        one beat further than the browser knows
    {"do": "seek", "step": 12}                            the browser has moved to this step
    {"do": "crash", "target": "member 2"}                 also restart, time_out, put, get and why
    {"do": "drop", "target": "message 1-2-7-0"}           also hold and deliver
    {"do": "toggle", "target": "link 1 3"}                cut or heal one link
    {"do": "show", "picture": "raft"}                     the same run and step in another picture
    {"do": "code", "words": "open"}                       send each beat's code, until "close"
    {"do": "predict", "words": "B"}
    {"do": "show_loss"}                                   record a run that loses an entry
    {"do": "undo"}                                        return to the run before the last change
    {"do": "run", "words": "etcdctl put x 1"}             a line at the prompt; also complete
    {"do": "hint"}                                        in an incident; also reveal and start_over
    {"do": "play", "words": "split"}                      open a scene, with its run ahead

It shares its controller with the Inspect view, so both show the same run at the same step.
"""

from __future__ import annotations

from dataclasses import asdict
from typing import Any

from learnetcd.controller import on_call
from learnetcd.controller.acts import what_if
from learnetcd.controller.controller import NEW_BRANCH, Controller
from learnetcd.controller.target import Target
from learnetcd.errors import UserError
from learnetcd.session.views import BranchView
from learnetcd.stage import Stage, scripts
from learnetcd.widgets.prompt_bridge import PromptBridge
from learnetcd.widgets.stage_script import build_film_script, build_poster, build_script

PRELOADED_BEATS = 8
"""The browser gets this many beats on each side, which it can play without waiting for Python."""

ACTIONS = (
    "crash",
    "restart",
    "time_out",
    "put",
    "get",
    "why",
    "deliver",
    "drop",
    "hold",
    "heal",
    "predict",
)
"""The commands that are actions of the controller."""


class StageBridge:
    """The stage of a controller's session."""

    def __init__(self, controller: Controller, opening: int = 0) -> None:
        """Follow a controller, even after it opens another session."""
        self.controller = controller
        controller.stage = Stage(controller.session, opening)
        self.prompt = PromptBridge(controller)
        self.offers_next_scene = False
        """Whether the user opened a library scene, rather than a lesson or an exercise."""
        self.contrast: dict[str, str] | None = None
        """For a failed exercise: the `moment` at which `yours` differs from the `reference`."""
        self.shows_poster = False
        """Whether the stage previews the scene's key moment, until the reader's first action."""
        self._has_explanation = False
        self._shows_code = False
        session = controller.session
        self._greeting = "" if session.is_live or session.missing else controller.notice
        """A simulated run's first notice, hidden because it repeats the title and caption."""

    @property
    def stage(self) -> Stage:
        """The stage of the current session."""
        return self.controller.stage

    def execute(self, command: dict[str, Any]) -> None:
        """Execute a command, or explain in the notice why it can't be executed."""
        controller = self.controller
        if command.get("do") == "complete":  # typing leaves the run and its notice alone
            self.prompt.complete(str(command.get("words", "")))
            return
        controller.pause()
        self.shows_poster = False
        controller.notice = ""
        self._has_explanation = False
        try:
            self._dispatch(command)
        except UserError as error:
            controller.notice = str(error)

    def _dispatch(self, command: dict[str, Any]) -> None:
        controller = self.controller
        match command:
            case {"do": str(action)} if controller.on_call and action in on_call.ACTIONS:
                controller.on_call.do(action)
            case {"do": "next"}:
                self._next()
            case {"do": "seek", "step": int(step)}:
                controller.do("seek", str(step))
            case {"do": "run", "words": str(line)}:
                self.prompt.run(line)
            case {"do": "save", "words": str(text)}:
                self.prompt.save(text)
            case {"do": "play", "words": str(scene)}:
                self._play_scene(scene)
            case {"do": "undo"} if branch := self._diverged_branch():
                controller.do("branch", branch.parent)
                controller.do("seek", str(branch.parts_at))
            case {"do": "show_loss"}:
                if command.get("words") != "selected":  # any entry may be lost
                    controller.selected = None
                controller.do("show_loss")
            case {"do": "show", "picture": str(picture)}:
                self.stage.show(picture)
            case {"do": "code", "words": str(state)}:
                self._shows_code = state == "open"
            case {"do": "toggle", "target": str(target)}:
                if not controller.warn_if_simulated_past("cut"):
                    _, *members = target.split()  # as in "link 1 3"
                    self.stage.toggle_link(*map(int, members))
            case {"do": str(action)} if action in ACTIONS:
                if "target" in command and action != "heal":
                    controller.select(self._parse_target(command["target"]))
                controller.do(action, command.get("words", ""))
                self._has_explanation = action == "why" and not controller.was_rejected

    def script(self) -> dict[str, Any]:
        """What the stage shows now."""
        controller = self.controller
        if controller.on_call:
            return self._incident_script(controller.on_call)
        scene = controller.session.view().scene if self.offers_next_scene else ""
        explained = controller.explained_target if self._has_explanation else None
        return build_script(self.stage, PRELOADED_BEATS) | {
            "interactive": True,
            "has_script": self._has_unplayed_script(),
            "following": scripts.next_scene(scene),
            "contrast": self.contrast,
            "poster": self._poster(),
            "code": self._code(),
            "goals": [asdict(goal) for goal in self.stage.goals()],
            "prompt": self._prompt_state(),
            "notice": self._notice(),
            "can_undo": self._diverged_branch() is not None,
            "answer": self._explanation(),
            "offers_loss": what_if.offers_loss(controller, explained),
            "question": self._question(),
        }

    def _poster(self) -> dict[str, Any] | None:
        return build_poster(self.stage) if self.shows_poster else None

    def _code(self) -> dict[str, Any] | None:
        if not self._shows_code:
            return None
        beat = self.stage.view().beat
        return {"step": beat.last, "view": asdict(self.stage.code(beat))}

    def _prompt_state(self) -> dict[str, Any] | None:
        return self.prompt.state() if self.controller.prompt.is_available else None

    def _notice(self) -> str:
        notice = self.controller.notice
        if notice in (self._greeting, NEW_BRANCH):  # the Undo button announces a new branch
            return ""
        return notice

    def _explanation(self) -> dict[str, Any] | None:
        explanation = self.controller.explanation
        if explanation and self._has_explanation:
            return asdict(explanation)
        return None

    def _question(self) -> dict[str, Any] | None:
        card = self.controller.card
        if card is None:
            return None
        return {"text": card.question, "options": card.options, "verdict": card.verdict}

    def _incident_script(self, attempt: on_call.OnCall) -> dict[str, Any]:
        """What an on-call exercise shows: a prompt, and the cluster only once it is revealed."""
        view = attempt.view()
        notice = self.controller.notice
        if notice == self._greeting:
            notice = ""
        film = _incident_film(attempt, view.is_solved) if view.is_revealed else None
        prompt = self.prompt.state()
        prompt["lines"].insert(0, {"kind": "hint", "text": view.welcome})
        if not view.can_undo:  # suggest a first command, which does not reveal the cause
            prompt |= {"commands": [view.first_command], "is_next_ready": True}
        return {
            "incident": asdict(view) | {"film": film},
            "interactive": True,
            "prompt": prompt,
            "notice": notice,
        }

    def _diverged_branch(self) -> BranchView | None:
        """The current branch, if it has replaced the future of another one."""
        branches = self.controller.session.branches()
        return next((branch for branch in branches if branch.current and branch.parent), None)

    def _next(self) -> None:
        """Play the next beat or, at the end of the run, the transcript's next command."""
        controller = self.controller
        if self._has_unplayed_script():
            self._play_scene("")  # the current scene
        is_at_end = controller.prompt.is_available and not controller.session.full().steps_ahead
        if is_at_end and self.prompt.run_next_command():
            return
        controller.do("next_beat")

    def _has_unplayed_script(self) -> bool:
        """Whether a library scene has commands to play, but only its opening beat so far."""
        if not self.offers_next_scene or not self.controller.session.script():
            return False
        return len(self.stage.view().stops) == 1

    def _play_scene(self, scene: str) -> None:
        self.controller.do("play", scene)
        if not self.controller.was_rejected:
            self.controller.notice = ""

    def _parse_target(self, text: str) -> Target:
        if not text.startswith("message "):
            return parse_click_target(text)
        packet = self.stage.packet(text.removeprefix("message "))
        return Target.of_packet(packet)


def _incident_film(attempt: on_call.OnCall, is_solved: bool) -> dict[str, Any]:
    """Build an incident's film. A repair opens at its first beat, anything else at its last."""
    beats = attempt.film()
    title = "Your repair" if is_solved else "Inside the cluster"
    opening_beat = 0 if is_solved else len(beats) - 1
    return build_film_script(title, beats) | {"number": opening_beat, "counts_from": 1}


def parse_click_target(text: str) -> Target:
    """Parse the name of a clicked object: `entry 1 3`, `message 1 2 7`, `branch main`."""
    kind, _, rest = text.partition(" ")
    if kind == "branch":
        return Target("branch", name=rest)
    numbers = [int(number) for number in rest.split()]
    match kind, numbers:
        case "event", [member, number, ordinal, step]:
            return Target("event", index=step, event=(member, number, ordinal))
        case "message", [sender, receiver, number]:
            return Target("message", link=(sender, receiver), index=number)
        case (("entry" | "revision" | "lease"), [member, index]):
            return Target(kind, member=member, index=index)
        case (("client" | "choice" | "step" | "term"), [index]):
            return Target(kind, index=index)
        case (("member" | "vote" | "timer"), [member]):
            return Target(kind, member=member)
        case _:
            raise UserError(f"Nothing is named {text!r}.")
