"""The clients: each request, the response that its client received, and its actual outcome.

    c1 put z=4 → S1   … pending
                        stored on 1 of 3

After a timeout, a client can't know whether its write took effect, so "unknown" is a distinct
outcome. It remains "unknown" even when the cluster's state, shown next to it, settles the question.
"""

from __future__ import annotations

from learnetcd.figures import symbols
from learnetcd.session.views import ClientView
from learnetcd_tui.canvas import Line, Target, fit, last_lines, wrap
from learnetcd_tui.picture import Picture

STYLES = {
    "pending": "entry",
    "done": "good",
    "refused": "warn",
    "unknown": "warn",
    "watching": "entry",
    "told": "good",
    "ended": "warn",
}


def draw(picture: Picture, width: int, height: int) -> list[Line]:
    """Draw the most recent requests, oldest first, or those around the selected one."""
    if not picture.view.clients:
        return [
            Line(" no requests yet:", "dim"),
            Line(" P puts a key, G gets one", "dim"),
        ]
    clients = picture.view.clients
    back = min(picture.scroll.get("clients", 0), len(clients) - 1)
    targets = [Target("client", index=client.id) for client in clients]
    selected = targets.index(picture.selected) if picture.selected in targets else None
    return last_lines(
        len(clients) - back,
        lambda index: draw_client(clients[index], width, picture.selected),
        height,
        selected,
    )


def draw_client(client: ClientView, width: int, selected: Target | None) -> list[Line]:
    """Draw a request on one line if it fits, or on several otherwise."""
    target = Target("client", index=client.id)
    style = STYLES.get(client.outcome, "")
    request = f" c{client.id} {client.text.replace('->', '→')}"
    response = symbols.client_response_text(client)
    actual_outcome = f"actually: {client.truth}" if client.truth else ""
    base = "chosen" if target == selected else ""
    if width >= 70:
        line = Line(fit(request, 26), base, target).add(fit(response, 22) + " ", style, target)
        return [line.add(fit(actual_outcome, width - line.width), "dim", target)]
    line = Line(request, base, target)
    if line.width + len(response) + 2 <= width:
        lines = [line.right(response + " ", width, style, target)]
    else:
        lines = [line, Line(f"    {response}", style, target)]
    return lines + [Line(f"    {row}", "dim", target) for row in wrap(actual_outcome, width - 5)]
