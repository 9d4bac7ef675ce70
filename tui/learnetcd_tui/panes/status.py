"""The status line above the keys: the current step, the selection and the latest notice.

A long notice continues in the footer and, if necessary, takes lines from the panes above.
"""

from __future__ import annotations

from dataclasses import replace

from learnetcd.figures.symbols import client_response_text
from learnetcd.session.views import ClientView
from learnetcd_tui.canvas import Line, Target, width_of, wrap
from learnetcd_tui.layout import TWO_COLUMN_WIDTH
from learnetcd_tui.panes.clients import STYLES
from learnetcd_tui.picture import Picture


def draw(picture: Picture, width: int, height: int) -> list[Line]:
    """Draw the position and the notice, and between them the details that fit."""
    line = draw_position(picture)
    details = Line()
    notice, *overflow = notice_rows(picture, width) or [""]
    if picture.watched and line.width + width_of(f"   {picture.watched}   {notice}") < width:
        line.add(f"   {picture.watched}", "strong")
    if picture.speed:
        details.add(f"   {picture.speed}", "dim")
    if picture.selected:
        details.add(f"   ? {describe_target(picture, picture.selected)}", "dim")
    if line.width + details.width + 3 + width_of(notice) < width:
        line.append(details)
    if notice:
        line.add("   ").add(notice, "key")
    elif picture.view.clients and width < TWO_COLUMN_WIDTH:  # the clients pane isn't visible
        add_latest_request(line, picture.view.clients[-1], width)
    return [line, *(Line(f" {row}", "key") for row in overflow[: height - 1])]


def draw_position(picture: Picture) -> Line:
    """Running or paused, and at which step."""
    view = picture.view
    line = Line(" RUNNING ", "focus") if picture.running else Line(" paused ", "dim")
    line.add(f" step {view.step}", "strong")
    if view.length > view.step:
        line.add(f" of {view.length}", "dim")
    if picture.loading_progress:
        line.add(f"  {picture.loading_progress}", "focus")
    return line


def notice_rows(picture: Picture, width: int) -> list[str]:
    """Wrap the notice over the rest of this line and as many more lines as it needs."""
    rows = wrap(picture.notice, width - draw_position(picture).width - 4)
    return [*rows[:1], *wrap(" ".join(rows[1:]), width - 2)]


def extra_notice_rows(picture: Picture, width: int) -> int:
    """Return how many lines the notice needs beyond the two that are always available."""
    return max(0, len(notice_rows(picture, width)) - 2)


def add_latest_request(line: Line, client: ClientView, width: int) -> None:
    """Add the most recent request and its outcome."""
    request = f"c{client.id} {client.text} ".replace("->", "→")
    target = Target("client", index=client.id)
    style = STYLES.get(client.outcome, "")
    response = client_response_text(client)
    if line.width + width_of(f"{request}{response} ") >= width:
        response = client_response_text(replace(client, result=""))
    line.right(f"{request}{response} ", width, style, target)


def describe_target(picture: Picture, target: Target) -> str:
    """Describe the selected target."""
    match target.kind:
        case "entry":
            return f"entry {target.index} at {picture.name_of(target.member)}"
        case "message":
            sender, receiver = map(picture.name_of, target.link)
            return f"message {sender}→{receiver}"
        case "client":
            return f"client c{target.index}"
        case "event":
            return f"what happened at step {target.index}"
        case "record":
            return f"record {target.index} of {picture.name_of(target.member)}"
        case "term" | "revision" | "lease":
            return f"{target.kind} {target.index}"
        case "proxy":
            return "the proxy"
        case _:
            name = picture.name_of(target.member)
            return name if target.kind == "member" else f"{name}'s {target.kind}"
