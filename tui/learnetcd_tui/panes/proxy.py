"""The proxy's row, below the members: its endpoints, those it avoids, and its pending requests.

     P  proxy :23790 tries S2 S1         │ PUT /v2/keys/msg → S2
        skips S3                         │ GET /v2/keys/x → S2

A proxy has no term or log. Instead, its row shows the requests that are waiting for a response and
the members to which they were forwarded.
"""

from __future__ import annotations

from learnetcd.session.views import ProxyView
from learnetcd_tui.canvas import Line, Target
from learnetcd_tui.picture import Picture

HEIGHT = 2
TARGET = Target("proxy")


def draw_row(picture: Picture, proxy: ProxyView, left: int) -> list[Line]:
    """Draw both lines; `left` is the number of columns before the logs."""
    style = "chosen" if picture.selected == TARGET else "follower"
    first = Line(" ").add("P", style, TARGET).pad_to(4)
    port = proxy.url.rpartition(":")[2]
    first.add(f"proxy :{port}", "follower", TARGET).add(" ")
    if proxy.endpoints:
        first.add("tries ", "dim", TARGET).add(" ".join(proxy.endpoints), "strong", TARGET)
    else:
        first.add("has no endpoints", "warn", TARGET)
    second = Line("    ")
    if proxy.avoided:
        names = " ".join(name for name, _ in proxy.avoided)
        second.add("skips ", "dim", TARGET).add(names, "warn", TARGET)
    else:
        second.add("skips none", "dim", TARGET)
    return [
        line.fit(left).add("│", "rule").add(" ").append(pending)
        for line, pending in zip((first, second), draw_pending_requests(proxy), strict=True)
    ]


def draw_pending_requests(proxy: ProxyView) -> tuple[Line, Line]:
    """Draw the oldest pending request on one line, and the rest on another."""
    if not proxy.under_way:
        return Line("no requests in progress", "dim", TARGET), Line()
    first, second = Line(), Line()
    for line, (request, member) in zip((first, second), proxy.under_way, strict=False):
        line.add(request, "candidate", TARGET)
        if member:
            line.add(f" → {member}", "strong", TARGET)
    hidden = len(proxy.under_way) - HEIGHT
    if hidden > 0:
        second.add(f" and {hidden} more", "dim", TARGET)
    return first, second
