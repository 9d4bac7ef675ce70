"""The whole stage: a title, the picture, the caption, a scrubber and the keys.

    header      the title, any goals, and marks such as a disabled rule
    picture     the cluster, a board or code, in the rows that the other parts leave
    caption     the beat's sentence, and a hint, an explanation or a question
    scrubber    a clickable track of all beats
    footer      the keys

An open console takes the place of everything below the sentence. The parameter `picture` is not the
drawing, but the `Picture` that holds the state of the whole TUI.
"""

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
from learnetcd_tui.stage.keys import (
    ETCDCTL,
    HELP,
    MENU,
    KeyHint,
    film_keys,
    footer_keys,
    selection_keys,
)
from learnetcd_tui.stage.log_grid import draw_log_grid
from learnetcd_tui.stage.logs import METER_ROWS, MIN_WIDE_WIDTH, draw_logs, draw_panel
from learnetcd_tui.stage.network import draw_network
from learnetcd_tui.stage.state import StageState, duration_s

if TYPE_CHECKING:
    from learnetcd_tui.picture import Picture

MARGIN = 2
TEXT_ROWS = 6
"""The rows between the picture and the keys. Only a question or a long answer takes more."""

MIN_SCRUBBER_HEIGHT = 20
"""A stage with fewer rows has no scrubber."""

MIN_ROOMY_HEIGHT = 30
"""From this height on, a blank row follows the header."""

TITLE_ROWS = 1
SCRUBBER_ROWS = 2
FOOTER_ROWS = 1
MIN_CONSOLE_ROWS = 3
MIN_PICTURE_ROWS = 7
MAX_TEXT_WIDTH = 130
MIN_NETWORK_ROWS = 12
MIN_RING_ROWS = 17
MAX_COLUMNS_PER_BEAT = 8
CORNER_KEY_WIDTH = 12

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
    text_width = _text_width(width)
    header = _draw_header(picture, state, width, height)
    if state.console:
        from learnetcd_tui.stage.console import draw_console  # lazy: it needs `ctl`

        text = _draw_brief_caption(picture, state, text_width)
        usual_rows = height * 3 // 10
        max_rows = max(MIN_CONSOLE_ROWS, height - len(header) - len(text) - MIN_PICTURE_ROWS)
        footer = draw_console(state.console, width, usual_rows, max_rows)
    else:
        max_rows = height - len(header) - MIN_PICTURE_ROWS - FOOTER_ROWS
        text = _draw_caption(picture, state, text_width, height)[:max_rows]
        footer = [_draw_footer(picture, state, width)]
    drawing = draw_picture(state, width, height - len(header) - len(text) - len(footer))
    return [*header, *drawing, *_centered(text, text_width, width), *footer]


def draw_film(state: StageState, width: int, height: int) -> list[Line]:
    """All rows of the stage for a run that can only be watched."""
    text_width = _text_width(width)
    text = [
        *_draw_film_caption(state, text_width, height),
        *_draw_scrubber(state.view, text_width, hides_future=False),
        draw_key_hints("", film_keys(state), text_width),
    ]
    drawing = draw_picture(state, width, max(MIN_PICTURE_ROWS, height - TITLE_ROWS - len(text)))
    return [_draw_film_title(state.view), *drawing, *_centered(text, text_width, width)]


def _text_width(width: int) -> int:
    return min(width - 2 * MARGIN, MAX_TEXT_WIDTH)


def _centered(lines: list[Line], block_width: int, width: int) -> list[Line]:
    indent = " " * ((width - block_width) // 2)
    return [Line(indent).append(line) for line in lines]


# --- the header -----------------------------------------------------------------------------------


def _draw_film_title(view: StageView) -> Line:
    if violation := view.beat.after.violation:
        return Line(" ").add(f" ✗ {violation} ", "bad")
    return Line(" learnetcd  ", "dim").add(view.title, "strong")


def _draw_header(picture: Picture, state: StageState, width: int, height: int) -> list[Line]:
    """The title and the goals. The marks share the title's row if that has room for them."""
    corner = _draw_corner(state, width)
    title = _draw_title(picture, state, width - corner.width)
    rows = _draw_goal_rows(state, width)
    marks = _draw_marks(state)
    if height >= MIN_ROOMY_HEIGHT:
        rows.append(marks.fit(width))
    elif title.width + marks.width + corner.width < width:
        title.append(marks)
    elif marks.width:
        rows.append(marks.fit(width))
    return [title.pad_to(width - corner.width).append(corner), *rows]


def _draw_marks(state: StageState) -> Line:
    beat = state.view.beat
    line = Line()
    if state.selected_member and (beat.board or state.shows_code):  # it may have no box to mark
        line.add(" ").add(f"▸{beat.after.name(state.selected_member)}◂", "focus")
    for mark in beat.after.marks:
        line.add(f" [{mark}]", "warn")
    return line


def _draw_title(picture: Picture, state: StageState, width: int) -> Line:
    violation = state.view.beat.after.violation
    badge = f"   {picture.cluster_mode.value}" if picture.cluster_mode.value else ""
    prefix = " " if violation else " learnetcd  "
    line = Line(prefix, "dim")
    room = width - line.width - len(badge) - 2
    if violation:
        line.add(clip_text(f" ✗ {violation} ", room), "bad")
    elif _has_goals_as_title(state):
        line.append(_draw_goals(state, room))
    elif not (state.hides_future or picture.card):  # a scene's title may be the answer
        line.add(clip_text(state.view.title, room), "strong")
    return line.add(badge, "warn")


def _draw_corner(state: StageState, width: int) -> Line:
    """The right end of the title row: a few keys and, above a board, the members' roles."""
    beat = state.view.beat
    keys = [MENU, HELP]
    title = "" if state.hides_future else state.view.title
    text_width = width_of(title) + _draw_marks(state).width
    spare = width - text_width - 36  # the rest is for the name and those two keys
    if not beat.after.violation and not _has_goals_as_title(state):
        if beat.board:
            spare -= draw_cluster_badge(beat.after).width
        if spare >= CORNER_KEY_WIDTH:
            keys.insert(1, ("I", "I", "inspect"))
        if spare >= 2 * CORNER_KEY_WIDTH and state.has_prompt and not state.hides_future:
            keys.insert(1, ETCDCTL)
    hints = draw_key_hints("", keys, width).add(" ")
    if beat.board or beat.after.log_grid:
        return draw_cluster_badge(beat.after).add("   ").append(hints)
    return hints


def _draw_goal_rows(state: StageState, width: int) -> list[Line]:
    """The rows below the title: the goals, unless the title shows them, and any notes on them."""
    notes = [Line(clip_text(f" {goal.why}", width), "warn") for goal in state.goals if goal.why]
    if not state.goals or _has_goals_as_title(state):
        return notes
    return [_draw_goals(state, width), *notes]


def _has_goals_as_title(state: StageState) -> bool:
    """A lesson hides the title and leaves the picture few rows, so the goals take that place."""
    return bool(state.goals) and state.hides_future and not state.view.beat.after.violation


def _draw_goals(state: StageState, width: int) -> Line:
    """One row: all goals if they fit, and otherwise the first one that is still open."""
    goals = state.goals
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
    return line


# --- the picture ----------------------------------------------------------------------------------


def draw_picture(state: StageState, width: int, height: int) -> list[Line]:
    """The picture, and any code: beside the members and logs, or else in their place."""
    beat = state.view.beat
    if state.shows_code or beat.code:
        if width < MIN_SPLIT_WIDTH:
            return _draw_code_below_members(state, width, height)
        return _draw_code_beside_cluster(state, width, height)
    if beat.board:
        return _draw_centered_board(state, width, height)
    if logs := state.frame.log_grid:
        if state.shows_why and beat.verdicts:
            logs = beat.verdicts
        return draw_log_grid(logs, width, height, beat.subjects, state.selected_member)
    return _draw_cluster(state, width, height)


def _draw_code_below_members(state: StageState, width: int, height: int) -> list[Line]:
    code = draw_code(state.view.beat.code, width - 1, height - 1, state.code_scroll)
    return fill([_draw_members_in_a_row(state.frame), *code], height)


def _draw_members_in_a_row(frame: Frame) -> Line:
    line = Line()
    for member in frame.members:
        style = member.role if member.role in ("leader", "candidate") else "follower"
        line.add(" ").add(f"{member.name} {member.status}, term {member.term}", style).add("  ")
    return line


def _draw_code_beside_cluster(state: StageState, width: int, height: int) -> list[Line]:
    cluster_width = min(width * 2 // 5, 56)
    cluster = _draw_narrow_cluster(state, cluster_width, height)
    code = draw_code(state.view.beat.code, width - cluster_width - 4, height, state.code_scroll)
    return [
        Line(" ").append(left).pad_to(cluster_width + 2).add("│", "rule").append(right)
        for left, right in zip(fill(cluster, height), fill(code, height), strict=False)
    ]


def _draw_narrow_cluster(state: StageState, width: int, height: int) -> list[Line]:
    """The members, and below them their logs if there is room."""
    panel_height = 1 + len(state.frame.members) + METER_ROWS  # the first row has the indexes
    network_height = height - panel_height
    if network_height < MIN_NETWORK_ROWS:
        return draw_network(state, width, height)
    return draw_network(state, width, network_height) + draw_panel(state, width, panel_height)


def _draw_centered_board(state: StageState, width: int, height: int) -> list[Line]:
    beat = state.view.beat
    assert beat.board is not None
    board_width = min(width - 2, MAX_TEXT_WIDTH)
    progress = 1.0
    if state.elapsed_s is not None:
        progress = state.elapsed_s / (duration_s(beat) or 1)  # a beat without arrows takes no time
    lines = draw_board(beat.board, board_width, height, beat.board_before, progress, beat.subjects)
    return _centered(lines, board_width, width)


def _draw_cluster(state: StageState, width: int, height: int) -> list[Line]:
    """The members and their logs, which go below them on a large stage, to have its whole width."""
    members = len(state.frame.members)
    rows_per_log = min(2, (height - MIN_RING_ROWS - 2) // members)
    logs_width = _text_width(width)
    if rows_per_log < 1 or logs_width < MIN_WIDE_WIDTH:
        return _draw_ring_and_panel(state, width, height, with_logs=True)
    logs_height = 1 + rows_per_log * members
    lines = _draw_ring_and_panel(state, width, height - logs_height - 1, with_logs=False)
    if "logs" in state.view.layers:
        logs = draw_logs(state.frame, state.view.beat.subjects, logs_width, logs_height)
        lines += [Line(), *_centered(logs, logs_width, width)]
    return fill(lines, height)


def _draw_ring_and_panel(
    state: StageState, width: int, height: int, *, with_logs: bool
) -> list[Line]:
    panel_width = max(20, min(width * 3 // 8 - 1, 64))
    network_width = width - panel_width - 4
    network = draw_network(state, network_width, height)
    panel = fill(draw_panel(state, panel_width, height, with_logs=with_logs), height)
    return [
        Line(" ").append(left).add("   ").append(right)
        for left, right in zip(network, panel, strict=False)
    ]


# --- the caption ----------------------------------------------------------------------------------


def _draw_brief_caption(picture: Picture, state: StageState, width: int) -> list[Line]:
    """A notice, or else the sentence: in two rows, so that the picture does not jump."""
    lines = _draw_text(picture.notice, width, "warn") or draw_sentence(state, width)
    return [*lines, Line()][:2]


def _draw_film_caption(state: StageState, width: int, height: int) -> list[Line]:
    lines = draw_sentence(state, width)
    if state.shows_why:
        lines += _draw_text(state.view.beat.why, width, "")
    max_rows = max(1, height - TITLE_ROWS - MIN_PICTURE_ROWS - SCRUBBER_ROWS - FOOTER_ROWS)
    usual_rows = height // 12 if state.shows_code else height // 4
    return _padded(lines[:max_rows], min(TEXT_ROWS - 1, usual_rows))


def _draw_caption(picture: Picture, state: StageState, width: int, height: int) -> list[Line]:
    """The sentence, the one thing that matters most right now, and the scrubber if it fits."""
    lines = draw_sentence(state, width)
    details = _draw_details(picture, state, width)
    if details is None:
        lines += _draw_guidance(picture, state, width)
    else:
        lines += details
    if height < MIN_SCRUBBER_HEIGHT:
        min_rows = 2 if state.view.beat.board else 3
        return _padded(lines, min_rows)
    if len(lines) < TEXT_ROWS:  # the blank row gives way before the picture does
        lines.insert(0, Line())
    rows_above_scrubber = TEXT_ROWS - SCRUBBER_ROWS
    if details is None and len(lines) <= rows_above_scrubber:
        scrubber = _draw_scrubber(state.view, width, hides_future=state.hides_future)
        return _padded(lines, rows_above_scrubber) + scrubber
    return _padded(lines, TEXT_ROWS)


def _draw_details(picture: Picture, state: StageState, width: int) -> list[Line] | None:
    """The open explanation or question, or None if there is neither."""
    if picture.focus == "explain" and picture.explanation:
        lines = _draw_text(picture.explanation.title, width, "title")
        for symbol, sentence, _ in picture.explanation.lines:
            lines += _draw_text(f"{symbol} {sentence}", width, REASON_STYLES.get(symbol, ""))
        return lines
    if state.shows_why:
        beat = state.view.beat
        why = f"{beat.why} [{beat.citation}]" if beat.citation else beat.why
        return _draw_text(why or "This step has no further explanation.", width, "")
    if picture.card:
        return _draw_question(picture, width)
    return None


def _draw_guidance(picture: Picture, state: StageState, width: int) -> list[Line]:
    """A notice and the keys for the selection, or else a hint."""
    lines = _draw_text(picture.notice, width, "warn")
    if state.selected:
        lines.append(draw_key_hints(*selection_keys(state), width))
    return lines or _draw_text(state.hint, width, "key")


def draw_sentence(state: StageState, width: int) -> list[Line]:
    """The beat's sentence. Its nouns look like their objects, which includes being selected."""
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


def _draw_question(picture: Picture, width: int) -> list[Line]:
    card = picture.card
    assert card is not None
    lines = _draw_text(card.question, width, "title")
    if card.verdict:
        style = "good" if card.is_correct else "wall"
        return lines + _draw_text(f"{card.verdict} ({card.score})", width, style)
    lines.append(Line())
    for letter, option in zip(ascii_uppercase, card.options, strict=False):
        if lines[-1].width and lines[-1].width + width_of(option) + 2 > width:
            lines.append(Line())
        target = Target("answer", name=letter)
        lines[-1].add(letter, "key", target).add(f" {option}", "", target).add("    ")
    return [*lines, Line("Press a letter to answer, or Esc to skip.", "dim")]


def _draw_text(text: str, width: int, style: str) -> list[Line]:
    return [Line(row, style) for part in text.split("\n") for row in wrap(part, width)]


def _padded(lines: list[Line], min_rows: int) -> list[Line]:
    return lines + [Line()] * (min_rows - len(lines))


# --- the scrubber and the footer ------------------------------------------------------------------


def _draw_scrubber(view: StageView, width: int, *, hides_future: bool) -> list[Line]:
    """Draw a clickable track of all beats, with their labels below it."""
    last = len(view.stops) - 1
    if last == 0:
        return [Line(), Line()]
    count = f"  {view.number} of {last}"
    length = min(width - len(f"  {last} of {last}"), MAX_COLUMNS_PER_BEAT * last + 1)
    grid = Grid(width, SCRUBBER_ROWS)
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


def _draw_footer(picture: Picture, state: StageState, width: int) -> Line:
    """An open prompt, or else the keys, aligned with the caption."""
    indent = (width - _text_width(width)) // 2
    if picture.prompt is not None:
        indent -= 1  # a prompt begins with a space
        return Line(" " * indent).append(prompt_line(*picture.prompt, width - indent))
    keys = footer_keys(state)
    is_hint_covered = state.shows_why or state.selected or picture.focus == "explain"
    if state.is_detour and (is_hint_covered or picture.notice not in ("", state.hint)):
        keys.insert(2, ("backspace", "Backspace", "return"))
    if not state.can_play:
        keys = [
            (name, label, text) for name, label, text in keys if name not in ("space", "full_stop")
        ]
    return Line(" " * indent).append(draw_key_hints("", keys, width - indent))


def draw_key_hints(heading: str, keys: list[KeyHint], width: int) -> Line:
    """Clickable keys. If they do not all fit, those before the last one give way."""
    keys = list(keys)

    def total_width(gap: int) -> int:
        return len(heading) + sum(len(f"{label} {text}") + gap for _, label, text in keys) - gap

    while len(keys) > 1 and total_width(2) > width:
        del keys[-2]
    gap = 3 if total_width(3) <= width else 2
    line = Line(heading, "strong")
    for index, (name, label, description) in enumerate(keys):
        target = Target("press", name=name)
        if index > 0:
            line.add(" " * gap)
        line.add(label, "key", target).add(f" {description}", "", target)
    return line
