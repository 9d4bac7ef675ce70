"""Checks what is drawn beside a computed caption, in either edition.

`expect(kind, is_true, *details)` receives each claim, as in `Audit.expect`.
"""

import math
import re

from learnetcd.view_model.layout.diagram.history import History
from learnetcd.view_model.model.occurrences import Change, Transit
from learnetcd.views.figures.images.message_sprites import message_sprites
from learnetcd.views.figures.images.stage_layout import lay_out
from learnetcd.views.figures.images.stage_still import WIDE, picture
from learnetcd_tui.painters.diagram.cards import draw_cards
from learnetcd_tui.painters.diagram.drawing import Viewport
from learnetcd_tui.painters.diagram.lanes import Lanes
from learnetcd_tui.painters.state import StageState

WIDTH = 200
"""Enough for every word on a card."""


def check_screen(run, expect):
    view = run.view()
    beat = view.beat
    if beat.board or beat.first > beat.last:
        return
    check_tallies(beat, expect)
    check_votes(beat.after, expect)
    check_client(beat, expect)
    check_rejections(beat, expect)
    check_countdown(beat, expect)
    check_drawn_timers(beat, expect)
    check_order_on_links(beat, expect)
    check_pending_rows(StageState(view, History(run, view)), expect)


def card_texts(frame):
    """The text on each member's card in the terminal."""
    lanes = Lanes(WIDTH, ("client",), tuple(member.id for member in frame.members))
    lines = [line.text for line in draw_cards(frame, [], lanes, selected=0)]
    for member in frame.members:
        left = lanes.left(member.id)
        yield member, "\n".join(line[left : left + lanes.pitch] for line in lines)


def writes_in(text):
    return set(re.findall(r"\b[xyk]=\w+", text))


def check_tallies(beat, expect):
    if beat.kind == "violation":
        return
    frame = beat.after
    members = {member.id: member for member in frame.members}
    transits = [item for item in beat.occurrences if isinstance(item, Transit)]
    parties = {party for transit in transits for party in transit.link}
    parties.update(beat.focus, (one.party for one in beat.occurrences if isinstance(one, Change)))
    for meter in frame.meters:
        owner = members[meter.owner]
        details = beat.caption, meter.heading, meter.text
        if meter.kind == "votes" and meter.id not in beat.subjects:
            candidates = {members[voter].voted_for for voter in beat.focus if voter in members}
            takes_part = owner.id in parties | candidates or f"member-{owner.id}" in beat.subjects
            expect("a bystander has no tally", takes_part or owner.name in beat.caption, *details)
            is_news = meter not in beat.before.meters or "vote" in beat.caption
            expect("an old election has no tally", is_news or not meter.reached, *details)
        if meter.kind == "commit" and "cannot commit" in meter.text:
            is_contradicted = re.search(r"is committed|\bcommits\b", beat.caption)
            expect("a tally agrees with a commit", not is_contradicted, *details)


def check_votes(frame, expect):
    headings = " ".join(meter.heading for meter in frame.tally if meter.kind == "votes")
    terms = set(map(int, re.findall(r"in term (\d+)", headings)))
    open_terms = {member.term for member in frame.members if member.role == "candidate"}
    for member, text in card_texts(frame):
        if headings and "voted" in text:
            is_rival = member.term in open_terms and member.voted_for != frame.tally[0].owner
            expect(
                "a vote is of the tally's term", member.term in terms or is_rival, text, headings
            )
        if not headings and member.role == "candidate" and not member.was_leader:
            expect("a candidate's vote stays visible", "voted" in text, text)


def check_client(beat, expect):
    client = beat.after.client
    if client is None:
        has_response = any(flight.message.kind == "response" for flight in beat.flights)
        expect("a response has a card", not has_response, beat.caption)
        return
    details = beat.caption, client
    if f"client-{client.id}" in beat.subjects or client not in beat.before.clients:
        return
    is_own = writes_in(client.request) & writes_in(beat.caption)
    if client.state not in ("waiting", "watching"):
        tiles = (member.tile_at(beat.subject_index) for member in beat.after.members)
        expect("an old response is gone", is_own or any(tiles), *details)
    if len(writes_in(beat.caption)) == 1 and beat.kind in ("stored", "commit", "fsync"):
        texts = {tile.text for member in beat.after.members for tile in member.log}
        is_shown = writes_in(beat.caption) <= texts and client.state != "watching"
        is_among_several = re.search(r"up to|entries|writes\b", beat.caption)
        expect(
            "a card has the caption's write", is_own or is_among_several or not is_shown, *details
        )


def check_rejections(beat, expect):
    """Only an outdated leader is told of an old term, and only a current one of a mismatch."""
    terms = {member.id: member.term for member in beat.before.members}
    later_terms = {member.id: member.term for member in beat.after.members}
    for sent in beat.occurrences:
        if not (isinstance(sent, Transit) and sent.phase == "sent" and "✗" in sent.label):
            continue
        if sent.kind == "crossed-ballot":
            expect("label of a denied vote", re.fullmatch("✗ no (pre-)?vote", sent.label), sent)
        elif sent.label == "✗ old term":
            expect("label of an old term", later_terms[sent.sender] > 1, sent)
        elif isinstance(sent.receiver, int):
            is_current = later_terms[sent.receiver] >= terms[sent.sender]
            expect("label of a mismatch", sent.label.startswith("✗ rejected") and is_current, sent)


def check_countdown(beat, expect):
    """A timer that nothing resets runs with the clock, and its election starts when it said."""
    arrivals = (one for one in beat.occurrences if isinstance(one, Transit))
    receivers = {one.receiver for one in arrivals if one.phase == "arrived"}
    after = {member.id: member for member in beat.after.members}
    for member in beat.before.members:
        if member.timer_ms is None or member.paused or member.id in receivers:
            continue
        due_ms = beat.before.now_ms + member.timer_ms
        own = [
            one for one in beat.occurrences if isinstance(one, Change) and one.party == member.id
        ]
        has_waited = beat.after.now_ms > beat.before.now_ms
        if own and own[0].kind == "timed-out" and has_waited:
            expect("an election starts on time", own[0].at_ms == due_ms, beat.caption, due_ms)
        elif not own and has_waited and after[member.id].timeout_ms == member.timeout_ms:
            left_ms = max(0, due_ms - beat.after.now_ms)
            expect("a timer runs down", after[member.id].timer_ms == left_ms, beat.caption, member)


def check_drawn_timers(beat, expect):
    """Some views draw a timer from its fraction, and others from its milliseconds."""
    for frame in (frame for hop in beat.hops for frame in hop):
        for member in frame.members:
            if member.timer is not None:
                left_ms = round(member.timer * member.timeout_ms)
                expect("a timer has one value", left_ms == member.timer_ms, beat.caption, member)
    frame = beat.after
    timed = [member for member in frame.members if member.timer_ms]
    for member, text in card_texts(frame):
        if member in timed:
            ((number, unit),) = re.findall(r"([\d.]+)(m?s)", text)
            drawn_ms = float(number) * (1000 if unit == "s" else 1)
            expect("a card has the timer", abs(drawn_ms - member.timer_ms) <= 51, text, member)
    svg = picture(frame, lay_out([frame], WIDE), beat.subjects)
    arcs = re.findall(r'rotate\(-90\)" stroke-dasharray="([\d.]+) ([\d.]+)"', svg)
    for member, (length, circumference) in zip(timed, arcs, strict=True):
        drawn = float(length) / float(circumference)
        share = min(1, member.timer_ms / frame.timer_scale_ms)
        expect("a ring has the timer", abs(drawn - share) < 0.01, drawn, member)


def check_order_on_links(beat, expect):
    frame = beat.after
    layout = lay_out([frame], WIDE)
    places = message_sprites(frame, layout, beat.subjects)
    distances = {}
    for message in frame.messages:
        if message.label and message.id in places:
            left = math.dist(
                places[message.id].at.center, layout.positions[message.receiver].center
            )
            link = message.sender, message.receiver
            if link in distances:
                expect("a link keeps its order", distances[link] < left, beat.caption, message)
            distances[link] = left


def check_pending_rows(state, expect):
    """In a low terminal, no earlier message is shown while one of this step is hidden."""
    beat = state.view.beat
    pending = state.history.diagram(5).pending
    visible = Viewport(state, 5)._pending[1:]
    earlier = [row for row in visible if not (is_new(row, beat) or is_subject(row, beat))]
    if earlier:
        own = links_in(row for row in pending if is_new(row, beat))
        expect("this step is hidden last", own <= links_in(visible), beat.caption)


def links_in(rows):
    """The messages of a link can share an arrow."""
    return {(arrow.sender, arrow.receiver) for row in rows for arrow in row.arrows}


def is_new(row, beat):
    return any(arrow.step >= beat.first for arrow in row.arrows)


def is_subject(row, beat):
    return any(f"message-{mark.id}" in beat.subjects for mark in row.marks)
