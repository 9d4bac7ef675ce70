"""The story: one sentence per event, with the newest at the bottom.

    S2 starts an election for term 1: its timer expired.         Raft §5.2
  * S1 votes for S2 in term 1: it has not voted in term 1.       Raft §5.2, §5.4.1

A star marks the sentences from the last step. Each sentence cites the part of the paper that it
illustrates, while the source pane shows the corresponding code. If the last step's sentences don't
fit, citations are dropped first and then asides (such as a timer reset or a disk sync), so that
when a vote is granted, the vote itself is always visible.
"""

from __future__ import annotations

from collections.abc import Sequence

from learnetcd.figures.symbols import without_asides
from learnetcd.session.views import Narration
from learnetcd_tui.canvas import Line, Target, fit, last_lines, width_of, wrap
from learnetcd_tui.picture import Picture

INTRODUCTION = (
    "Nothing has happened yet: the cluster is paused.",
    "Press n to run to the next change, . to take one step, or space to run.",
    "The shortest timer bar expires first. Who will start an election?",
)


def draw(picture: Picture, width: int, height: int) -> list[Line]:
    """Draw as many recent sentences as fit, including all the new ones if possible.

    If the selected sentence is further up, the story is scrolled to it.
    """
    if not picture.narration and picture.view.step == 0:
        return [Line(f"  {line}", "") for text in INTRODUCTION for line in wrap(text, width - 3)]
    back = min(picture.scroll.get("story", 0), len(picture.narration) - 1)
    narrations = picture.narration[: len(picture.narration) - back]
    lines: list[Line] = []
    # Leave out more and more, until the last step's sentences fit.
    for has_citations, has_asides in ((True, True), (False, True), (False, False)):
        visible = narrations if has_asides else without_asides(narrations)
        lines, new_height = draw_recent_sentences(visible, picture, width, height, has_citations)
        if new_height <= height:
            break
    targets = [click_target(narration) for narration in narrations]
    is_visible = any(line.spans[0].target == picture.selected for line in lines[-height:])
    if picture.selected not in targets or is_visible:
        return lines[-height:]

    def draw_at(index: int) -> list[Line]:
        is_new = narrations[index].step > picture.since
        return draw_sentence(narrations[index], is_new, width, picture.selected)

    return last_lines(len(narrations), draw_at, height, targets.index(picture.selected))


def click_target(narration: Narration) -> Target:
    """Return a sentence's click target."""
    return Target("event", index=narration.step, event=narration.event_id)


def draw_recent_sentences(
    narrations: Sequence[Narration], picture: Picture, width: int, height: int, has_citations: bool
) -> tuple[list[Line], int]:
    """Return enough recent sentences to fill `height`, and the number of new lines."""
    lines: list[Line] = []
    new_lines = 0
    for narration in reversed(narrations):
        is_new = narration.step > picture.since
        sentence_lines = draw_sentence(narration, is_new, width, picture.selected, has_citations)
        lines = sentence_lines + lines
        if is_new:
            new_lines += len(sentence_lines)
        if len(lines) > height:
            break
    return lines, new_lines


def draw_sentence(
    narration: Narration,
    is_new: bool,
    width: int,
    selected: Target | None,
    has_citation: bool = True,
) -> list[Line]:
    """Draw a sentence, with its citation at the right edge or below it."""
    target = click_target(narration)
    citation = narration.citation
    has_room = width >= 64 and width_of(citation) <= width // 3
    citation_width = width_of(citation) + 2 if citation and has_room else 0
    rows = wrap(narration.text, width - 4 - citation_width)
    style = _sentence_style(narration, is_new)
    if target == selected:
        style += " chosen"
    lines = []
    for number, row in enumerate(rows):
        margin = " * " if is_new and number == 0 else "   "
        lines.append(Line(margin, "changed", target).add(row, style, target))
    if not citation:
        return lines
    if citation_width:
        lines[0].right(citation + " ", width, "dim", target)
    elif lines[-1].width + width_of(citation) + 3 <= width:
        lines[-1].add(f" [{citation}]", "comment", target)
    elif is_new and has_citation:
        lines.append(Line(fit(f"   [{citation}]", width - 1), "comment", target))
    return lines


def _sentence_style(narration: Narration, is_new: bool) -> str:
    if narration.text.startswith("VIOLATED"):
        return "bad"
    if narration.landmark:
        return "strong"
    return "" if is_new else "dim"
