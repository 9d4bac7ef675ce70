"""The playground's bridge: executes the commands of `player/sandbox.js`, and reports the state.

{"do": "advance", "value": 50}                   let 50 ms pass
{"do": "disk", "member": 2, "value": 500}        also the other names in `settings.VALUES`
{"do": "crash", "member": 2}                     also restart
{"do": "toggle", "member": 1, "value": 3}        cut or heal one link
{"do": "run", "words": "etcdctl put x 1"}        a line at the prompt; also complete
{"do": "undo"}
"""

from dataclasses import replace
from typing import Any

from learnetcd.errors import UserError
from learnetcd.stepping.playground.goals import GOALS
from learnetcd.stepping.playground.graph import client_graph
from learnetcd.stepping.playground.sandbox import Sandbox
from learnetcd.stepping.playground.settings import VALUES, MemberSettings, title
from learnetcd.stepping.prompt import completion
from learnetcd.stepping.prompt.tables import fit_tables
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.stage.frames import frame_from_world
from learnetcd.view_model.json_form import to_json
from learnetcd.views.widgets.prompt_bridge import MAX_LINES, line_state

GRAPH_MS = 10_000
WARM_UP_MS = 3000
"""How long a new sandbox runs before it is shown, so that its graph is not empty."""
END_OF_RUN = 2**62
"""A step that no run reaches."""
OLD_LINK = "In this older link, members keep working during an fsync. Start over to change that."


class PlaygroundBridge:
    """Connects a browser to a sandbox."""

    def __init__(self, sandbox: Sandbox, code: str = "") -> None:
        """Show a sandbox. `code` is the share code that it was opened from."""
        self.sandbox = sandbox
        self._share_code = code
        self._shared_settings = sandbox.settings
        """The settings for which the share code was computed."""
        self._history: list[str] = []
        self._completions: tuple[str, ...] = ()
        if not code:
            sandbox.advance(WARM_UP_MS)

    def execute(self, command: dict[str, Any]) -> dict[str, Any]:
        """Execute a command, and return the new state."""
        sandbox = self.sandbox
        notice = ""
        try:
            match command:
                case {"do": "advance", "value": int(ms)}:
                    sandbox.advance(ms)
                case {"do": "crash" | "restart" as verb, "member": int(member)}:
                    sandbox.act(f"{verb} S{member}")
                case {"do": "toggle", "member": int(member), "value": int(peer)}:
                    sandbox.toggle_link(member, peer)
                case {"do": "run", "words": str(line)}:
                    self._history = [*self._history[-MAX_LINES:], line]
                    sandbox.type(line)
                case {"do": "complete", "words": str(text)}:
                    tree = sandbox.shell.preview_files(sandbox.world)
                    self._completions = completion.complete(text, sandbox.world, tree)
                case {"do": "undo"}:
                    sandbox.undo()
                case {"do": str(name), "value": int(value)}:
                    sandbox.change(name, value, command.get("member", 0))
        except UserError as error:
            notice = str(error)
        return self.state() | {"notice": notice}

    def state(self) -> dict[str, Any]:
        """Return what the browser draws (`SandboxState` in `player/types.d.ts`).

        This empties the sandbox's list of sent messages, so that each is animated only once.
        """
        sandbox = self.sandbox
        world = sandbox.world
        settings = sandbox.settings
        self._update_share_code()
        frame = frame_from_world(world)
        members = tuple(replace(member, log=()) for member in frame.members)
        flights = list(sandbox.flights)
        sandbox.flights.clear()
        warning = "" if world.config(members[0].id).wait_for_disk else OLD_LINK
        return {
            "title": title(world),
            "code": self._share_code,
            "frame": to_json(replace(frame, members=members, messages=(), clients=())),
            "machines": [self._machine(member) for member in settings.members],
            "flights": to_json(flights),
            "timing": to_json(sandbox.timings.latest),
            "trouble": self._trouble(),
            "graph": to_json(client_graph(world, GRAPH_MS, sandbox.marks)),
            "goals": [{"text": goal.text, "is_reached": goal in sandbox.reached} for goal in GOALS],
            "explanation": sandbox.explanation,
            "values": VALUES,
            "sliders": {
                "loss": settings.loss_percent,
                "election": settings.election_ms,
                "members": len(members),
            },
            "can_undo": bool(sandbox.undo_stack),
            "warning": warning,
            "prompt": self._prompt_state(),
        }

    def _update_share_code(self) -> None:
        """Recompute the code in the page's link if the settings have changed."""
        settings = self.sandbox.settings
        if settings != self._shared_settings:
            self._share_code = self.sandbox.share_code()
            self._shared_settings = settings

    def _prompt_state(self) -> dict[str, Any]:
        shell = self.sandbox.shell
        lines = shell.transcript.up_to(END_OF_RUN)[-MAX_LINES:]
        return {
            "lines": [line_state(line) for line in fit_tables(lines)],
            "ps1": shell.ps1_at(END_OF_RUN),
            "history": self._history,
            "received": self.sandbox.lines_run,
            "completions": self._completions,
        }

    def _machine(self, member: MemberSettings) -> dict[str, Any]:
        """A member's settings, the entries that wait for its disk, and the end of its fsync."""
        world = self.sandbox.world
        queue = 0
        if member.is_up:
            log = world.member(member.id).raft.log
            queue = max(0, log.last_index - log.durable_index)
        sync = world.machine(member.id).sync
        busy_until_ms = sync.due if sync else 0
        return {**to_json(member), "queue": queue, "busy_until_ms": busy_until_ms}

    def _trouble(self) -> str:
        """Explain why no write can succeed now; empty if one can."""
        world = self.sandbox.world
        if world_queries.can_commit(world):
            return ""
        if world_queries.can_elect(world):
            return "No leader reaches a majority. Writes wait for an election."
        return "No majority is connected, so nothing commits. Restart a member, or heal a link."
