"""Draws two branches side by side: what happens first, what the clients were told, and the logs."""

from learnetcd.util.text import count
from learnetcd.view_model.layout.diagram.backdrop import Backdrop
from learnetcd.view_model.model import Client
from learnetcd.views.pages.branches import BranchOutcome, Difference
from learnetcd_tui.canvas import Line, prose, side_by_side
from learnetcd_tui.painters.caption import draw_sentence
from learnetcd_tui.painters.diagram.cards import CLIENT_STYLES
from learnetcd_tui.painters.grid import clip_text
from learnetcd_tui.painters.logs import draw_entries

MAX_CLIENTS = 3
GAP = 2


def comparison_text(difference: Difference, width: int) -> list[Line]:
    """The left branch is the current one. Whatever differs at the end stands out."""
    left, right = difference.outcomes
    column = (width + GAP) // 2
    lines = prose(difference.fork, width)
    first = _parts(left, right, f"{left.name} (you are here)", column - GAP)
    second = _parts(right, left, right.name, column - GAP)
    for pair in zip(first, second, strict=True):
        lines += [Line(), *side_by_side(*pair, column)]
    return lines


def _parts(
    outcome: BranchOutcome, other: BranchOutcome, title: str, width: int
) -> list[list[Line]]:
    start = prose(title, width, "key")
    for caption in outcome.captions:
        start += draw_sentence(caption, width)
    parts = [start, _draw_end(outcome, other, width)]
    if outcome.clients or other.clients:
        parts.insert(1, _draw_clients(outcome, other, width))
    return parts


def _draw_end(outcome: BranchOutcome, other: BranchOutcome, width: int) -> list[Line]:
    end = outcome.end
    leaders = [member for member in end.members if member.role == "leader"]
    facts = [f"{leader.name} leads term {leader.term}" for leader in leaders] or ["no leader"]
    facts += [f"{member.name} {member.status}" for member in end.members if not member.up]
    facts += filter(None, (Backdrop.of(end).describe_network(), *end.marks))
    lines = [Line(f"At its end ({end.now_ms / 1000:.2f} s)", "title")]
    if end.violation:
        lines += prose(f"✗ {end.violation}", width, "wall")
    elif other.end.violation:
        lines.append(Line("✓ violates nothing", "good"))
    if end.last_index:
        entries = _entries(outcome).items() - _entries(other).items()
        lines += draw_entries(end, {element for element, _ in entries}, width)
    return lines + prose("; ".join(facts), width)


def _entries(outcome: BranchOutcome) -> dict[str, tuple[int, str]]:
    return {
        f"entry-{member.id}-{tile.index}": (tile.term, tile.text)
        for member in outcome.end.members
        for tile in member.log
    }


def _draw_clients(outcome: BranchOutcome, other: BranchOutcome, width: int) -> list[Line]:
    """If there are too many requests, those that differ come first."""
    shown = sorted(outcome.clients, key=lambda client: client in other.clients)[:MAX_CLIENTS]
    lines = [Line("What the clients were told", "title")]
    requests = [client.request for client in shown]
    for client in sorted(shown, key=lambda client: client.id):
        line = Line(clip_text(client.request, width * 3 // 5, requests)).add("  ")
        lines.append(line.add(clip_text(client.status, width - line.width), _style(client, other)))
    if hidden := len(outcome.clients) - len(shown):
        lines.append(Line(f"and {count(hidden, 'other request')}", "dim"))
    return lines if shown else [*lines, Line("no requests", "dim")]


def _style(client: Client, other: BranchOutcome) -> str:
    return "dim" if client in other.clients else CLIENT_STYLES.get(client.state, "strong")
