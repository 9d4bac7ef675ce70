"""The whole stage: a title, the picture, the caption, a scrubber and the keys."""

from __future__ import annotations

from string import ascii_uppercase
from typing import TYPE_CHECKING

from learnetcd.stage import Frame, StageView
from learnetcd.stage.sentence import Noun, Sentence
from learnetcd_tui.canvas import Line, Target, fill, width_of, wrap
from learnetcd_tui.panes.explain import STYLES as REASON_STYLES
from learnetcd_tui.panes.footer import prompt_line
from learnetcd_tui.stage.board import draw_board, draw_cluster_badge
from learnetcd_tui.stage.code import draw_code
from learnetcd_tui.stage.grid import Grid, clip_text
from learnetcd_tui.stage.keys import ETCDCTL, HELP, film_keys, footer_keys, selection_keys
from learnetcd_tui.stage.logs import METER_ROWS, draw_panel
from learnetcd_tui.stage.network import draw_network
from learnetcd_tui.stage.state import StageState, duration_s

if TYPE_CHECKING:
    from learnetcd_tui.picture import Picture

MARGIN = 2
TEXT_ROWS = 6
"""The rows between the picture and the keys. Only a question or a long answer takes more."""

MIN_SCRUBBER_HEIGHT = 20
"""A stage with fewer rows has no scrubber."""

MIN_PICTURE_ROWS = 7
MAX_TEXT_WIDTH = 130
MIN_NETWORK_ROWS = 12

MIN_SPLIT_WIDTH = 100
"""A narrower stage has no room for the picture beside the code."""

NOUN_STYLES = {
    "plain": "strong",
    "member": "here",
    "leader": "leader-fill",
    "vote": "vote-fill",
    "entry": "entry-fill",
    "committed": "commit-fill",
    "fault": "bad",
}


def draw(picture: Picture, width: int, height: int) -> list[Line]:
    """All rows of the stage."""
    state = picture.stage
    if state is None:
        return []
    if state.on_call:
        from learnetcd_tui.stage.on_call import draw_on_call  # lazy: it needs `ctl`

        return draw_on_call(picture, state, width, height)
    room = min(width - 2 * MARGIN, MAX_TEXT_WIDTH)
    goals = [] if _has_goals_as_title(state) else _draw_goals(state, width)
    goals += [Line(clip_text(f" {goal.why}", width), "warn") for goal in state.goals if goal.why]
    top = [_draw_title(picture, state, width), *goals]
    if height >= 30:
        top.append(Line())
    if state.console:
        from learnetcd_tui.stage.console import draw_console  # lazy: it needs `ctl`

        text = _rows(picture.notice, room, "warn") or draw_sentence(state, room)
        text = [*text, Line()][:2]  # two rows, so that the picture does not jump
        free = max(3, height - len(top) - len(text) - MIN_PICTURE_ROWS)
        bottom = draw_console(state.console, width, height * 3 // 10, free)
    else:
        text = _draw_caption(picture, state, room, height)
        text = text[: height - 2 - MIN_PICTURE_ROWS - len(goals)]
        bottom = [_draw_footer(picture, state, width, (width - room) // 2 - 1)]
    rows = height - len(top) - len(text) - len(bottom)
    return [*top, *draw_picture(state, width, rows), *_centered(text, room, width), *bottom]


def draw_film(state: StageState, width: int, height: int) -> list[Line]:
    """All rows of the stage for a run that can only be watched."""
    beat = state.view.beat
    room = min(width - 2 * MARGIN, MAX_TEXT_WIDTH)
    title = Line(" learnetcd  ", "dim").add(state.view.title, "strong")
    if beat.after.violation:
        title = Line(" ").add(f" ✗ {beat.after.violation} ", "bad")
    text = draw_sentence(state, room)
    if state.shows_why:
        text += _rows(beat.why, room, "")
    text = text[: max(1, height - 4 - MIN_PICTURE_ROWS)]
    text_rows = height // 12 if state.shows_code else height // 4
    text += [Line()] * (min(TEXT_ROWS - 1, text_rows) - len(text))
    text += _draw_progress_track(state.view, room, hides_future=False)
    text.append(draw_key_hints("", film_keys(state), room))
    rows = max(MIN_PICTURE_ROWS, height - 1 - len(text))
    return [title, *draw_picture(state, width, rows), *_centered(text, room, width)]


def _centered(lines: list[Line], block_width: int, width: int) -> list[Line]:
    indent = " " * ((width - block_width) // 2)
    return [Line(indent).append(line) for line in lines]


def _draw_title(picture: Picture, state: StageState, width: int) -> Line:
    violation = state.view.beat.after.violation
    keys = [("I", "I", "inspect"), HELP]
    has_room = width_of(state.view.title) + 50 <= width and not (state.view.beat.board or violation)
    if state.has_prompt and has_room and not state.hides_future:
        keys.insert(0, ETCDCTL)
    corner = draw_key_hints("", keys, width).add(" ")
    if state.view.beat.board:
        corner = draw_cluster_badge(state.view.beat.after).add("   ").append(corner)
    badge = f"   {picture.cluster_mode.value}" if picture.cluster_mode.value else ""
    prefix = " " if violation else " learnetcd  "
    line = Line(prefix, "dim")
    room = width - line.width - corner.width - len(badge) - 2
    if violation:
        line.add(clip_text(f" ✗ {violation} ", room), "bad")
    elif _has_goals_as_title(state):
        line.append(*_draw_goals(state, room))
    elif not (state.hides_future or picture.card):  # a scene's title may be the answer
        line.add(clip_text(state.view.title, room), "strong")
    line.add(badge, "warn").pad_to(width - corner.width)
    return line.append(corner)


def _has_goals_as_title(state: StageState) -> bool:
    """A lesson hides the title and leaves the picture few rows, so the goals take that place."""
    return bool(state.goals) and state.hides_future and not state.view.beat.after.violation


def _draw_goals(state: StageState, width: int) -> list[Line]:
    """One row: all goals if they fit, and otherwise the first one that is still open."""
    goals = state.goals
    if not goals:
        return []
    open_goals = [goal for goal in goals if not goal.is_reached]
    if not open_goals:
        label = "Done"
    elif len(goals) == 1:
        label = "Goal"
    else:
        label = "Try it"
    full_width = len(f" {label}") + sum(len("   ✓ ") + width_of(goal.text) for goal in goals)
    if full_width > width and len(goals) > 1:
        reached = len(goals) - len(open_goals)
        label += f" ({reached} of {len(goals)})"
        current = open_goals[0] if open_goals else goals[-1]
        goals = (current,)
    label_style = "dim" if open_goals else "good"
    line = Line(f" {label}", label_style)
    for goal in goals:
        room = width - line.width
        if goal.is_reached:
            line.add(clip_text(f"   ✓ {goal.text}", room), "good")
        else:
            line.add(clip_text(f"   ○ {goal.text}", room))
    return [line]


def draw_picture(state: StageState, width: int, height: int) -> list[Line]:
    """The picture, and any code: beside the members and logs, or else in their place."""
    if not (state.shows_code or state.view.beat.code):
        return _draw_cluster(state, width, height)
    frame = state.frame
    logs_height = len(frame.members) + 1 + METER_ROWS
    if width < MIN_SPLIT_WIDTH:
        strip = [_draw_members_in_a_row(frame)]
        code = strip + draw_code(state.view.beat.code, width - 1, height - 1, state.code_scroll)
        return fill(code, height)
    side = min(width * 2 // 5, 56)
    if height - logs_height >= MIN_NETWORK_ROWS:
        left = draw_network(state, side, height - logs_height)
        left += draw_panel(state, side, logs_height)
    else:
        left = draw_network(state, side, height)
    code = draw_code(state.view.beat.code, width - side - 4, height, state.code_scroll)
    rows = zip(fill(left, height), fill(code, height), strict=False)
    return [Line(" ").append(a).pad_to(side + 2).add("│", "rule").append(b) for a, b in rows]


def _draw_members_in_a_row(frame: Frame) -> Line:
    line = Line()
    for member in frame.members:
        style = member.role if member.role in ("leader", "candidate") else "follower"
        line.add(" ").add(f"{member.name} {member.status}, term {member.term}", style).add("  ")
    return line


def _draw_cluster(state: StageState, width: int, height: int) -> list[Line]:
    beat = state.view.beat
    if beat.board:
        room = min(width - 2, MAX_TEXT_WIDTH)
        progress = 1.0
        if state.elapsed_s is not None:
            progress = state.elapsed_s / (duration_s(beat) or 1)
        lines = draw_board(beat.board, room, height, beat.board_before, progress, beat.subjects)
        return _centered(lines, room, width)
    panel_width = max(20, min(width * 3 // 8 - 1, 64))
    network_width = width - panel_width - 4
    network = draw_network(state, network_width, height)
    panel = fill(draw_panel(state, panel_width, height), height)
    return [
        Line(" ").append(left).add("   ").append(right)
        for left, right in zip(network, panel, strict=False)
    ]


def _draw_caption(picture: Picture, state: StageState, width: int, height: int) -> list[Line]:
    """The caption, and below it the one thing that matters most right now."""
    beat = state.view.beat
    is_short = height < MIN_SCRUBBER_HEIGHT
    lines = draw_sentence(state, width)
    if is_short:
        rows = 2 if beat.board else 3
    else:
        rows = TEXT_ROWS
        lines.insert(0, Line())
    if picture.focus == "explain" and picture.explanation:
        lines += _rows(picture.explanation.title, width, "title")
        for symbol, sentence, _ in picture.explanation.lines:
            lines += _rows(f"{symbol} {sentence}", width, REASON_STYLES.get(symbol, ""))
    elif state.shows_why:
        why = f"{beat.why} [{beat.citation}]" if beat.citation else beat.why
        lines += _rows(why, width, "")
    elif picture.card:
        lines += _draw_question(picture, width)
    else:
        lines += _draw_guidance(picture, state, width)
        if not is_short and len(lines) <= rows - 2:
            lines += [Line()] * (rows - 2 - len(lines))
            lines += _draw_progress_track(state.view, width, hides_future=state.hides_future)
    if len(lines) > rows and not is_short:
        del lines[0]  # the blank row gives way before the picture does
    return lines + [Line()] * (rows - len(lines))


def _draw_guidance(picture: Picture, state: StageState, width: int) -> list[Line]:
    """A notice, or else the keys for the selection, or else a hint."""
    if picture.notice:
        return _rows(picture.notice, width, "warn")
    if state.selected:
        return [draw_key_hints(*selection_keys(state), width)]
    if state.hint:
        return _rows(state.hint, width, "key")
    return []


def draw_sentence(state: StageState, width: int) -> list[Line]:
    """The caption. Its nouns look like their objects, which includes being selected."""
    caption = Sentence(state.view.beat.caption)
    selected = state.selected
    lines = []
    selected_elements = (f"member-{selected.member}",) if selected else None
    rows = (row for part in caption.split("\n") for row in wrap(part, width))
    prose_style = "" if caption.elements else "strong"
    for parts in caption.split_into(rows):
        line = Line()
        for part in parts:
            if not isinstance(part, Noun):
                line.add(part, prose_style)
            elif part.elements == selected_elements:
                line.add(part.text, "focus")
            else:
                line.add(part.text, NOUN_STYLES[part.look])
        lines.append(line)
    return lines


def _rows(text: str, width: int, style: str) -> list[Line]:
    return [Line(row, style) for part in text.split("\n") for row in wrap(part, width)]


def _draw_question(picture: Picture, width: int) -> list[Line]:
    card = picture.card
    assert card is not None
    lines = _rows(card.question, width, "title")
    if card.verdict:
        style = "good" if card.is_correct else "wall"
        return lines + _rows(f"{card.verdict} ({card.score})", width, style)
    lines.append(Line())
    for letter, option in zip(ascii_uppercase, card.options, strict=False):
        if lines[-1].width and lines[-1].width + width_of(option) + 2 > width:
            lines.append(Line())
        target = Target("answer", name=letter)
        lines[-1].add(letter, "key", target).add(f" {option}", "", target).add("    ")
    return [*lines, Line("Press a letter to answer, or Esc to skip.", "dim")]


def _draw_progress_track(view: StageView, width: int, *, hides_future: bool) -> list[Line]:
    """Draw the scrubber: a clickable track of all beats, with their labels below it."""
    last = len(view.stops) - 1
    if last == 0:
        return [Line(), Line()]
    count = f"  {view.number} of {last}"
    length = min(width - len(f"  {last} of {last}"), 8 * last + 1)
    grid = Grid(width, 2)
    columns = [round(number * (length - 1) / last) for number in range(last + 1)]
    for x in range(length):
        target = Target("beat", index=round(x * last / (length - 1)))
        if x <= columns[view.number]:
            grid.put(x, 0, "━", "link", target)
        else:
            grid.put(x, 0, "─", "rule", target)
    _draw_stops(grid, view, columns, hides_future=hides_future)
    grid.put(columns[view.number], 0, "◉", "key")
    grid.put(length, 0, count, "dim")
    return grid.lines()


def _draw_stops(grid: Grid, view: StageView, columns: list[int], *, hides_future: bool) -> None:
    """Mark each labeled beat. Where labels collide, the one nearest to the current beat wins."""
    width = grid.width
    taken: list[range] = []
    for number in sorted(range(len(view.stops)), key=lambda number: abs(number - view.number)):
        label = view.stops[number].label
        target = Target("beat", index=number)
        if not label or (hides_future and number > view.number):
            continue
        mark = "●" if number <= view.number else "○"
        grid.put(columns[number], 0, mark, "link", target)
        x = max(0, min(columns[number] - width_of(label) // 2, width - width_of(label)))
        cells = range(x - 1, x + width_of(label) + 1)
        if any(cells.start < other.stop and other.start < cells.stop for other in taken):
            continue
        taken.append(cells)
        if number > view.number:  # a bare "S1 crashes" would read as if S1 were down
            label = f"({label})"
            x = max(0, min(cells.start, width - len(cells)))
        grid.put(x, 1, label, "dim", target)


def _draw_footer(picture: Picture, state: StageState, width: int, indent: int) -> Line:
    if picture.prompt is not None:
        return Line(" " * indent).append(prompt_line(*picture.prompt, width - indent))
    keys = footer_keys(state, picture.member)
    is_hint_covered = state.shows_why or state.selected or picture.focus == "explain"
    if state.is_detour and (is_hint_covered or picture.notice not in ("", state.hint)):
        keys.insert(2, ("backspace", "Backspace", "return"))
    if not state.can_play:
        keys = [(name, label, text) for name, label, text in keys if name != "space"]
    return Line(" " * (indent + 1)).append(draw_key_hints("", keys, width - indent - 1))


def draw_key_hints(heading: str, keys: list[tuple[str, str, str]], width: int) -> Line:
    """Clickable keys. If they do not all fit, those before the last one give way."""
    keys = list(keys)

    def total_width(gap: int) -> int:
        return len(heading) + sum(len(f"{label} {text}") + gap for _, label, text in keys) - gap

    while len(keys) > 1 and total_width(1) > width:
        del keys[-2]
    gap = next((gap for gap in (3, 2) if total_width(gap) <= width), 1)
    line = Line(heading, "strong")
    for index, (name, label, description) in enumerate(keys):
        target = Target("press", name=name)
        if index > 0:
            line.add(" " * gap)
        line.add(label, "key", target).add(f" {description}", "", target)
    return line
