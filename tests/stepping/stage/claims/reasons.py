"""Checks the words of beats: their premises hold, and each reason concerns its caption.

`expect(kind, is_true, *details)` receives each claim, as in `Audit.expect`. An author's own
captions and notes are not checked, but a reason that the stage adds to such a caption is.
"""

import re
from collections.abc import Callable
from typing import NamedTuple

from tests.stepping.stage.claims.frames import assert_claim
from tests.stepping.stage.claims.moment import Moment
from tests.stepping.stage.claims.premises import find_premises
from tests.stepping.stage.claims.relevance import concern_of


class Words(NamedTuple):
    """The fields of a beat that this check reads."""

    first: int
    last: int
    caption: str
    why: str
    topic: str


class Claim(NamedTuple):
    beat: Words
    test: Callable
    arguments: list


def check_reasons(history, beats, expect=assert_claim):
    """Check beats of one run, from any pictures and in any order."""
    written = {(one.last, one.text): one for one in history.storyboard.captions}
    claims = []
    for beat in beats:
        script = written.get((beat.last, beat.caption))
        if beat.first > beat.last or (script and script.why):
            continue
        text = beat.why if script else f"{beat.caption}\n{beat.why}"
        claims += [Claim(beat, *premise) for premise in find_premises(text)]
        if not beat.why or beat.topic in ("violation", "detail"):  # these quote their cause
            continue
        concern = concern_of(beat.why)
        is_relevant = concern and (script or re.search(concern.caption, beat.caption, re.I))
        expect("reason concerns its caption", is_relevant, beat.last, beat.caption, beat.why)
        if concern and concern.causes:
            claims.append(Claim(beat, has_its_cause, concern.causes.split()))
    for claim, is_true in _judge(history.timeline, claims):
        beat = claim.beat
        expect(f"premise {claim.test.__name__}", is_true, beat.last, beat.caption, beat.why)


def check_premises(timeline, beat, expect):
    """Check only the statements in one beat's words, which may be those of a lit box."""
    premises = find_premises(f"{beat.caption}\n{beat.why}") if beat.first <= beat.last else ()
    for claim, is_true in _judge(timeline, [Claim(beat, *premise) for premise in premises]):
        expect(f"premise {claim.test.__name__}", is_true, beat.caption, beat.why)


def unexplained_captions(history, beats):
    """The written captions without a reason. Give each a `#` note, or `why:` in a lecture."""
    written = {(one.last, one.text) for one in history.storyboard.captions}
    return [beat.caption for beat in beats if (beat.last, beat.caption) in written and not beat.why]


def has_its_cause(now, *names):
    return any(map(now.has, names))


def _judge(timeline, claims):
    """Replay a run once, and yield each claim with whether it held at any step of its beat."""
    waiting = sorted(claims, key=lambda claim: claim.beat.first, reverse=True)
    current = []
    now = Moment(timeline.world_at(0))
    while waiting or current:
        while waiting and waiting[-1].beat.first <= now.world.step + 1:
            current.append(waiting.pop())
        undecided = []
        for claim in current:
            is_true = claim.test(now, *claim.arguments)
            if is_true or now.world.step == claim.beat.last:
                yield claim, is_true
            else:
                undecided.append(claim)
        current = undecided
        if waiting or current:
            now.advance(timeline.decision(now.world.step + 1))
