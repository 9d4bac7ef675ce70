"""The playground's bridge: a cluster in a browser, plus its sliders and its graph.

{"slider": "fsync_ms", "value": 200}        the reader has moved a slider
bridge.display_state()["playground"]        the settings, and a load test with its explanation
"""

from __future__ import annotations

from dataclasses import asdict
from typing import Any

from learnetcd.playground.explanation import explain
from learnetcd.playground.load_test import DURATION_MS, run_load_test
from learnetcd.playground.sliders import Settings, move_slider
from learnetcd.session.session import Session
from learnetcd.simulator import world_queries
from learnetcd.widgets.browser_bridge import BrowserBridge


class PlaygroundBridge(BrowserBridge):
    """Connects a browser to a playground's cluster."""

    def __init__(self, session: Session) -> None:
        """Show a session from `open_cluster` or `open_shared_cluster`."""
        super().__init__(session)
        self.stage.prompt.is_open = True
        self._situation: object = None
        self._panel: dict[str, object] = {}

    def handle_message(self, message: dict[str, Any]) -> bool:
        """Handle a slider, or anything that another cluster handles."""
        match message:
            case {"slider": str(name), "value": int(value)}:
                session = self.controller.session.full()
                if (changed := move_slider(session, name, value)) is not session:
                    self.controller.set_session(changed)
                self.controller.notice = ""
                return True
            case _:
                return super().handle_message(message)

    def display_state(self) -> dict[str, object]:
        """Return what the browser needs to display the cluster and the panel beside it."""
        return super().display_state() | {"playground": self.panel()}

    def panel(self) -> dict[str, object]:
        """The settings and the graph, which changes only with settings, faults and the leader."""
        world = self.controller.session.full().history.timeline.world
        settings, leader = Settings.of(world), world_queries.leader_of_latest_term(world)
        running = [
            (member, world.machine(member).disk_ms, world.member(member).raft.configuration)
            for member in world.alive_ids
            if not world.paused(member)
        ]
        situation = (settings, leader, running, world.cuts)
        if situation != self._situation:
            result = run_load_test(world)
            self._situation = situation
            self._panel = asdict(result) | {
                "settings": asdict(settings),
                "duration_ms": DURATION_MS,
                "median_ms": result.median_ms,
                "explanation": explain(world, result),
            }
        return self._panel
