"""Check what the views say about generated runs.

    python -m tests.stepping.stage.claims.search 1000 5000      1,000 runs, from the seed 5000

Every seventh run stays within plain Raft. Each seed also gives a run that is stepped with `.`, `→`
and `←`, whose diagram is compared with the public hooks, and one that is rewound and stepped again.
A fourth checks Inside and Code, with slow disks, slow links, and Tab at random moments.
A run with a false claim is saved for the TUI.
"""

import re
import sys
from collections import Counter
from contextlib import contextmanager
from pathlib import Path

from learnetcd.view_model.layout.diagram.history import History
from learnetcd.views.pages import Subject
from tests.stepping.stage.claims.audit import Audit, FalseClaimError
from tests.stepping.stage.claims.code import check_code, code_page
from tests.stepping.stage.claims.diagram import DiagramCheck, Witness
from tests.stepping.stage.claims.explorer import Explorer
from tests.stepping.stage.claims.inside import check_inside
from tests.stepping.stage.claims.reader import Reader
from tests.stepping.stage.claims.reasons import check_premises, check_reasons
from tests.stepping.stage.claims.record import Record
from tests.stepping.stage.claims.stepper import Stepper
from tests.stepping.stage.claims.story import check_causes, check_story
from tests.stepping.stage.claims.visitor import Visitor

NEWS = {
    "BecameLeader": "becomes the leader|wins",
    "EntryCommitted": "commits|becomes the leader",
    "VoteGranted": "votes? for|steps down",
    "SteppedDown": "steps down",
    "WatchNotified": "notifies|watch",
}
"""The caption of a single step with one of these events has some of its words."""


def audit_run(seed, folder, reader_class=Reader):
    """Return how many claims of each kind were checked, or raise `FalseClaimError`."""
    reader = reader_class(seed)
    audit = Audit(reader.stage)
    with saving_a_failure(reader, seed, folder):
        for _ in reader.play():
            audit.check()
        audit.check_finished_run()
    return audit.counts


def audit_stepping(seed, folder):
    """The same for the diagram and the single steps, in a run that mixes the keys."""
    reader = Stepper(seed)
    stage = reader.stage
    history = reader.session.history
    witness = Witness(history.timeline)
    audit = Audit(stage)
    with saving_a_failure(reader, seed, folder):
        for _ in reader.play():
            view = stage.view()
            witness.catch_up()
            if view.stops[0].step == 0:  # the stage forgets the start of a very long run
                diagram = History(stage, view).diagram(0, selected_step=0)
                DiagramCheck(diagram, witness, audit.expect).check(reader.singled_out)
            if reader.has_stepped:
                check_single_step(stage, view.beat, witness, audit.expect)
            elif not view.beat.board:
                check_story(view.beat, witness, audit.expect)
    return audit.counts


def audit_replay(stage, max_presses):
    """The same for a recorded run, which is stepped with `.` from where it is."""
    stage.show("raft")
    session = stage.session
    witness = Witness(session.history.timeline)
    audit = Audit(stage)
    beats = []
    while session.steps_ahead and len(beats) < max_presses:
        session.forward()
        witness.catch_up()
        beats.append(stage.view().beat)
        check_story(beats[-1], witness, audit.expect)
        check_causes(beats[-1], witness, audit.expect)
    check_reasons(session.history, beats, audit.expect)
    return audit.counts


def audit_rewound(seed, folder):
    """The same for a run that was played with `→`, and is then stepped again from its start."""
    reader = reader_for(seed)(seed)
    with saving_a_failure(reader, seed, folder):
        for _ in reader.play():
            pass
        reader.stage.seek(0)
        return audit_replay(reader.stage, max_presses=100)


def audit_visit(seed, folder):
    """The same for Inside, Code and the captions' causes, after each key of a visitor."""
    visitor = Visitor(seed)
    timeline = visitor.session.history.timeline
    audit = Audit(visitor.stage)
    witness = Witness(timeline)
    shown = None
    with saving_a_failure(visitor, seed, folder):
        for _ in visitor.play():
            subject = Subject.of(visitor.controller)
            beat = subject.beat
            followed = witness.decisions
            witness.catch_up()
            if witness.decisions[: len(followed)] != followed:  # the visitor has gone back
                audit.record = Record(timeline.setup)
            audit.record.follow(timeline, beat.last)
            page = code_page(subject)
            previous, shown = shown, (beat.last, beat.caption, page.heading, page.blocks)
            if visitor.key == "tab":
                audit.expect("Tab keeps the moment", shown == previous, previous[:3], shown[:3])
            is_selected = not visitor.controller.follows_leader
            check_inside(beat, audit.record, audit.expect, is_selected=is_selected)
            if shown != previous:
                check_code(subject, page, audit.expect)
                check_words(visitor, beat, witness, audit.expect)
    return audit.counts


def check_words(visitor, beat, witness, expect):
    history = visitor.session.history
    if beat.board or visitor.controller.boxes.captioned:
        check_premises(history.timeline, beat, expect)  # a box has reasons of its own
    else:
        check_reasons(history, [beat], expect)
        check_story(beat, witness, expect)


def check_single_step(stage, beat, witness, expect):
    happened = [one for step in range(beat.first, beat.last + 1) for one in witness.by_step[step]]
    names = {event.name for event in happened}
    delivered = [event.message for event in happened if event.name == "MessageDelivered"]
    expect("one message in a step", len(delivered) <= 1, beat.caption)
    for message in delivered:
        expect("step names its sender", message.sender.name in beat.caption, beat.caption)
        expect("step has a reason", beat.why, beat.caption)
        expect("step has code", any(line.ran for line in stage.code(beat).lines), beat.caption)
    if beat.board or names & {"InvariantViolated", "MembershipChanged", "MemberCrashed"}:
        return
    for name, words in NEWS.items():
        if name in names:
            expect("step names its effect", re.search(words, beat.caption), name, beat.caption)
    check_story(beat, witness, expect)
    check_causes(beat, witness, expect)
    check_reasons(stage.session.history, [beat], expect)


@contextmanager
def saving_a_failure(reader, seed, folder):
    try:
        yield
    except Exception as error:
        folder.mkdir(parents=True, exist_ok=True)
        path = folder / f"claims-{seed}.run"
        reader.session.save(path)
        error.add_note(f"seed {seed}: learnetcd tui --recording {path}")
        raise


def reader_for(seed):
    return Explorer if seed % 7 else Reader


def main(runs, first_seed):
    counts = Counter()
    failures = 0
    for seed in range(first_seed, first_seed + runs):
        try:
            counts += audit_run(seed, Path("build/claims"), reader_for(seed))
            counts += audit_stepping(seed, Path("build/claims"))
            counts += audit_rewound(seed, Path("build/claims"))
            counts += audit_visit(seed, Path("build/claims"))
        except FalseClaimError as error:
            failures += 1
            print(*error.__notes__, *error.args, sep="; ", flush=True)
    for kind, count in sorted(counts.items()):
        print(f"{count:10,} {kind}")
    print(f"{runs - failures:,} of {runs:,} runs were clean, with {counts.total():,} claims.")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main(*map(int, sys.argv[1:])))
