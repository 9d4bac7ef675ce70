"""The members, one per row: role, term, vote, timer, knowledge of its peers, and log.

    role        term   vote             index 1      2      3
 ▶S1 ◆ L leader    *term 2 *vote S1         x=1█   y=2▣   z=4·*
     heartbeat fires in 40 ms ━━╌╌╌╌         t1     t1     t2
     match→next S2:2→3 S3:2→3               ─────────┘ committed 2

Members are drawn as rows so that five of them fit and their logs can be compared column by column.
A star marks what changed in the last step. A partition appears as a wall between rows, with a
letter for each side. A proxy gets a row below the members (`proxy`).
"""

from __future__ import annotations

from string import ascii_uppercase

from learnetcd.figures.cluster_map import describe_partition
from learnetcd.figures.symbols import CRASHED, PAUSED, ROLES, VOTES, role_label, votes_text
from learnetcd.session.views import ClusterView, MemberView
from learnetcd_tui.canvas import Line, Target, fit, format_ms, width_of
from learnetcd_tui.panes.logs import LogWindow, draw_log
from learnetcd_tui.panes.proxy import HEIGHT as PROXY_HEIGHT
from learnetcd_tui.panes.proxy import draw_row as draw_proxy
from learnetcd_tui.picture import Picture

MAX_NAME_WIDTH = 10


def draw(picture: Picture, width: int, height: int) -> list[Line]:
    """Draw all rows, with gaps between them if there is room."""
    view = picture.view
    left = 38 if width < 86 else 44  # the columns before the logs
    selected = 0
    if picture.selected and picture.selected.kind == "entry":
        selected = picture.selected.index
    window = LogWindow(view, width - left - 2, picture.scroll.get("members", 0), selected)
    proxy_lines = draw_proxy(picture, view.proxy, left) if view.proxy is not None else []
    height -= len(proxy_lines)
    count = len(view.members)
    row_height = 3 if height >= 1 + 3 * count else 2
    has_gaps = height >= 1 + row_height * count + count - 1
    cut = "" if has_gaps else view.walls  # a wall needs a gap between rows
    lines = [draw_column_headings(left, picture.jumping, cut).append(window.draw_index_ruler())]
    for number, member in enumerate(view.members):
        if number and has_gaps:
            lines.append(draw_gap(view, view.members[number - 1], member, width))
        lines += draw_row(picture, member, window, left, row_height)
    return [*lines[:height], *proxy_lines]


def preferred_heights(members: int, has_proxy: bool = False) -> tuple[int, int, int]:
    """Return this pane's ideal height, its height without gaps, and its minimum height."""
    others = 1  # the column headings
    if has_proxy:
        others += PROXY_HEIGHT
    minimum = others + 2 * members
    without_gaps = others + 3 * members
    gaps = members - 1
    return without_gaps + gaps, without_gaps, minimum


def draw_column_headings(left: int, jumping: bool, cut: str) -> Line:
    """Draw the column headings; if the rows have no gaps, any partition is shown here."""
    line = Line("[m]", "title") if jumping else Line()
    if cut:
        line.add(fit(f" cut {cut}", 18 - line.width), "wall")
    else:
        line.pad_to(4).add("role", "dim")
    line.pad_to(19).add("term", "dim").pad_to(27).add("voted for", "dim")
    return line.pad_to(left - 6).add("  index ", "dim")


def draw_row(
    picture: Picture, member: MemberView, window: LogWindow, left: int, height: int
) -> list[Line]:
    """Draw a member in three lines, or in two on a small terminal."""
    values, terms, committed = draw_log(member, window, picture.selected)
    if height == 3:
        parts = [
            (draw_status_line(picture, member, left), values),
            (draw_timer_line(picture.view, member, left), terms),
            (draw_role_details(picture, member), committed),
        ]
    else:
        second = draw_timer_line(picture.view, member, left)
        if "candidate" in member.role:
            second = Line("    ").append(draw_votes(picture, member))
        elif member.peers:
            second = Line("    ").append(draw_peers(picture, member, short=True))
        parts = [(draw_status_line(picture, member, left), values), (second, terms)]
    rule = Line("┃", "key") if picture.member == member.id else Line("│", "rule")
    return [line.fit(left).append(rule).add(" ").append(log) for line, log in parts]


def draw_status_line(picture: Picture, member: MemberView, left: int) -> Line:
    """Draw the name, the role (as a shape, a letter and a word), the term and the vote."""
    shape, letter = ROLES[member.role]
    is_selected = picture.member == member.id
    target = Target("member", member=member.id)
    style = member.role.removeprefix("pre-")
    name = fit(member.name, min(width_of(member.name), MAX_NAME_WIDTH))
    if is_selected:
        line = Line("▶", "key", target).add(name, f"{style} chosen", target)
    else:
        line = Line(" ", "key", target).add(name, style, target)
    line.pad_to(max(4, line.width + 1))  # a real member may have a longer name
    # A name that is longer than an abbreviated member ID takes its extra columns from the role.
    room = 10 - max(0, width_of(name) - len("S8e9e"))
    line.add(f"{shape} {letter}", style, target)
    line.append(change_marker(member, "role")).cell(role_label(member), room, style, target)
    line.append(change_marker(member, "term"))
    line.cell(f"term {member.term}", 7, "strong", Target("term", member.id, index=member.term))
    line.append(change_marker(member, "vote"))
    vote = picture.name_of(member.vote) if member.vote else "none"
    vote_style = "strong" if member.vote else "dim"
    line.cell(vote, 7, vote_style, Target("vote", member=member.id))
    if side := partition_side(picture.view.walls, member.id):
        line.pad_to(left - 2).add(side, "wall")
    return line


def change_marker(member: MemberView, field: str) -> Line:
    """Draw a star if this field changed in the last step, or a space otherwise."""
    return Line("*", "changed") if field in member.changed else Line(" ")


def draw_timer_line(view: ClusterView, member: MemberView, left: int) -> Line:
    """Draw the next timer to fire. All bars share one scale, so the shortest fires first."""
    line = Line("    ")
    timer = member.timer
    if not member.alive:
        return line.add(CRASHED, "dim")
    if member.paused:
        return line.add(PAUSED, "warn")
    if timer is None:
        return line.add("no timer", "dim")
    target = Target("timer", member=member.id)
    longest = max(other.timer.full_ms for other in view.members if other.timer)
    length = left - 33  # the bar gets what the margins and the two labels leave
    filled = min(length, round(length * timer.fires_in_ms / max(1, longest)))
    line.cell(timer.kind, 10, "dim", target)
    line.cell(f"fires in {format_ms(timer.fires_in_ms)}", 18, "timer", target)
    return line.add("━" * filled, "timer", target).add("╌" * (length - filled), "rule", target)


def draw_role_details(picture: Picture, member: MemberView) -> Line:
    """Draw a candidate's votes, a leader's followers or a follower's leader."""
    line = Line("    ")
    if not member.alive:
        return line.add(f"disk: {member.after_crash()}", "dim")
    if member.role in ("candidate", "pre-candidate"):
        return line.append(draw_votes(picture, member))
    if member.peers:
        return line.append(draw_peers(picture, member, short=len(member.peers) > 2))
    line = Line("   ").append(change_marker(member, "leader"))
    if member.leader:
        line.add(f"follows {picture.name_of(member.leader)}", "dim")
    else:
        line.add("no known leader", "dim")
    return line.append(draw_anomalies(member))


def draw_votes(picture: Picture, member: MemberView) -> Line:
    """Draw the votes received so far, and who cast them."""
    line = Line(f"{votes_text(member)}:", "candidate", Target("vote", member.id))
    for voter, vote in member.votes:
        if vote is None and len(member.votes) > 3:
            continue  # no room for members that haven't responded
        style = "vote" if vote else "dim"
        line.add(f" {picture.name_of(voter)} {VOTES[vote]}", style)
    return line


def draw_peers(picture: Picture, member: MemberView, short: bool) -> Line:
    """Draw the leader's match index and next index for each follower.

    With many followers, the next index is shown only if it isn't the match index plus one.
    """
    heading = "match" if short else "match→next"
    line = Line(heading, "dim")
    for peer in member.peers:
        text = f" {picture.name_of(peer.member)}:{peer.match_index}"
        if not short or peer.next_index != peer.match_index + 1:
            text += f"→{peer.next_index}"
        line.add(text, "follower")
        if peer.paused:
            line.add("‖", "warn")
        if peer.mode == "snapshot":
            line.add("≡", "warn")
    return line


def draw_anomalies(member: MemberView) -> Line:
    """Draw anything unusual: clock skew, student code, unsynced records or a snapshot."""
    line = Line()
    if member.clock_rate != 1000:  # in thousandths of real time
        speed = member.clock_rate / 1000
        line.add(f"  clock ×{speed:g}", "warn")
    if member.own_parts:
        line.add(f"  yours: {' '.join(member.own_parts)}", "warn")
    if member.unsynced_records:
        line.add(f"  {member.unsynced_records} unsynced", "warn")
    if member.snapshot_index:
        line.add(f"  snapshot to {member.snapshot_index}", "dim")
    return line


# --- partitions ---------------------------------------------------------------------------------


def draw_gap(view: ClusterView, above: MemberView, below: MemberView, width: int) -> Line:
    """Draw the gap between two rows, as a wall if a partition separates them."""
    text = f" cut {view.walls} "
    sides = {partition_side(view.walls, above.id), partition_side(view.walls, below.id)}
    if len(sides) == 1 or "" in sides:  # a member in no group is not cut off
        # Cuts that form no groups, such as one-way cuts, are listed in the first gap.
        cuts = "" if "|" in view.walls else describe_partition(view)
        if not cuts or above is not view.members[0]:
            return Line(" " * width)
        text = f" cut {cuts} "
    return Line("═" * 4 + text + "═" * (width - 4 - len(text)), "wall")


def partition_side(walls: str, member: int) -> str:
    """Return a member's side of a partition (A or B for `1|23`), or "" if there is none."""
    if "|" not in walls:
        return ""
    for letter, group in zip(ascii_uppercase, walls.split("|"), strict=False):
        if str(member) in group:
            return letter
    return ""
