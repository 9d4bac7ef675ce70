"""The keys of a widget's `shown` that only programs read. The browser draws from `stage`."""

from __future__ import annotations

from typing import Any, get_args

from learnetcd.view_model.run import Run, Topic
from learnetcd.views.controller.controller import Controller
from learnetcd.views.figures.exported.cluster_text import title_of


def session_summary(controller: Controller, script: dict[str, Any]) -> dict[str, object]:
    """What a session's player shows. An incident reveals none of this."""
    if controller.on_call:
        return {}
    tab = script["pane"]["name"] if script["pane"] else ""
    caption = controller.stage.view().beat.caption
    return {
        "title": f"Cluster: {title_of(controller.session.view())}",
        "said": f"{caption} {controller.notice}".strip(),
        "running": controller.running or controller.is_loading,
        "prompts": bool(script["picker"] or tab),
        "opened": tab,
        "keys": script["keys"],
    }


def run_summary(run: Run) -> dict[str, object]:
    """The possible actions, and the lines about each member's store, disk and tasks."""
    members = run.view().beat.after.members
    details = {
        topic: [list(run.details(topic, member.id)) for member in members]
        for topic in get_args(Topic)
    }
    fields = ("verb", "text", "member", "message", "question", "default")
    actions = [
        {"id": action.id} | {name: getattr(action, name) for name in fields}
        for action in run.actions()
    ]
    return {"actions": actions, "details": details}
