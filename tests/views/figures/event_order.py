"""Checks a sequence diagram, as it is drawn, against the order of events in its run."""

from collections import defaultdict

from learnetcd.stepping.stage import Stage
from learnetcd.view_model.model.occurrences import Change, Transit
from learnetcd.views.figures.whole_scene.scene import sequence_diagram, steps_ahead


def assert_diagram_keeps_the_order(stage: Stage) -> None:
    opening, steps = steps_ahead(stage)
    assert_keeps_the_order(sequence_diagram(opening, steps), steps)


def assert_keeps_the_order(diagram, steps) -> None:
    notes = {note.id: box.y for note, box in diagram.boxes.items()}
    # An arrow for many heartbeats has no single place in the run.
    arrows = {one.arrow.id: one.points for one in diagram.strokes if one.arrow.repeats == 1}
    heights = defaultdict(list)
    for item in (item for step in steps for item in step.beat.occurrences):
        match item:
            case Change() if item.id in notes:
                heights[item.party].append(notes[item.id])
            case Transit(phase="arrived") if item.id in arrows:
                heights[item.receiver].append(arrows[item.id][-1][1])
            case Transit(phase="sent") if item.id in arrows:
                (_, start), *_, (_, end) = arrows[item.id]
                assert max(heights[item.sender], default=0) <= start <= end, item
    for party, in_order_of_run in heights.items():
        assert in_order_of_run == sorted(in_order_of_run), party
