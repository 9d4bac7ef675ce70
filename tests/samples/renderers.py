"""The words that every renderer must show for a frame, and the few that one may leave out."""

import html
import re
from collections import Counter

from learnetcd.view_model.labels import fit_label
from learnetcd.view_model.model import badges
from learnetcd.views.figures.images.stage_still import WIDE, draw_beat
from learnetcd_tui.painters.meters import draw_meter
from tests.stepping.stage.claims.screen import WIDTH, card_texts

OMISSIONS = {
    # Its sequence diagram has the messages, and `claims/diagram.py` checks that.
    # Its tally has room for a whole phrase about each pending reply.
    # Its stores are beside its logs, and `tui/test_stores.py` checks those.
    "terminal": {"message", "remark", "pending", "store"},
    "still": {"redundant tag"},
    "player": {"redundant tag"},
}
MIN_LABEL_CELLS = 6


def facts(frame):
    """Yield the kind of each fact, and the wordings of which one must appear."""
    for member in frame.members:
        yield "status", (member.status,)
        if frame.shows_terms and member.has_started:
            yield "term", member.term_wordings[:1]
    for row in frame.stores.rows if frame.stores else ():
        if row.notes:
            yield "store", row.notes[-1:]
    for tag in frame.tags:
        yield "redundant tag" if tag.is_redundant else "tag", tag.wordings
    for meter in frame.tally:
        yield "tally", (meter.text, *meter.wordings)
        for pending in badges.pending_slots(frame, meter):
            yield "pending", (pending.reason,)
    for message in frame.drawn_messages:
        text = badges.text_of(frame, message)
        if text.label:
            widths = range(MIN_LABEL_CELLS, MIN_LABEL_CELLS + len(text.label))
            yield "message", tuple(fit_label(text.label, width, frame.labels) for width in widths)
        if text.remark:
            yield "remark", (" ".join(text.remark),)


def missing_facts(renderer, frame, words):
    """The facts that occur less often among a renderer's words than in the frame."""
    return [
        (renderer, kind, wordings[-1])
        for (kind, wordings), count in Counter(facts(frame)).items()
        if kind not in OMISSIONS[renderer]
        and len(re.findall("|".join(map(re.escape, wordings)), words)) < count
    ]


def ring_beats(beats):
    return [beat for beat in beats if not (beat.board or beat.after.log_grid)]


def still_words(beat, width=WIDE):
    svg, _ = draw_beat(beat, width)
    return html.unescape(" ".join(re.findall(r">([^<]+)</text>", svg)))


def terminal_words(frame):
    tallies = [draw_meter(meter, frame, WIDTH).text for meter in frame.tally]
    return " ".join([*(text for _, text in card_texts(frame)), *tallies])


def assert_still_and_terminal_agree(beats):
    for beat in ring_beats(beats):
        missing = missing_facts("still", beat.after, still_words(beat))
        missing += missing_facts("terminal", beat.after, terminal_words(beat.after))
        assert missing == [], (beat.caption, missing)
