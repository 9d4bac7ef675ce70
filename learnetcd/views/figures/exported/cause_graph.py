"""The causal graph: the steps that led to an event, starting from the first action.

    step 1  S2 times out  -->  step 3  S1 asked  -->  step 4  S1 votes  -->  step 5  S2 leads
                          -->  step 6  S3 asked  -->  step 7  S3 votes  ......^

A solid line connects a step to one that it caused, such as a send to its delivery or a write to its
sync. A dashed line connects a vote or an acknowledgment to the step in which a quorum was reached.

Source: `learnetcd/stepping/session/explain/origins.py`, which finds the steps; Lamport 1978 for
"happened before".
"""

from collections.abc import Sequence

from learnetcd.errors import UserError
from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.session.views import CauseView
from learnetcd.views.figures.canvas.figure import Figure
from learnetcd.views.figures.canvas.graph import Graph, GraphArrow, GraphBox, wrap_text

MAX_LINES = 5
"""The maximum number of lines in a step's box; the text form is never truncated."""


def draw_cause_graph(causes: Sequence[CauseView]) -> Figure:
    """Draw what led to the last of these steps."""
    if not causes:
        raise UserError("There is nothing to draw yet. Take a step first.")
    steps = {cause.step for cause in causes}
    arrows = [
        GraphArrow(str(cause.follows), str(cause.step), cause.how)
        for cause in causes
        if cause.follows in steps
    ]
    for cause in causes:
        arrows += [
            GraphArrow(str(counted), str(cause.step), "counted", dashed=True)
            for counted in cause.counts
            if counted in steps
        ]
    last = causes[-1]
    return Graph(
        title=f"What led to step {last.step}",
        description=" Then: ".join(cause.sentences[0] for cause in causes),
        boxes=tuple(_cause_box(cause, is_last=cause is last) for cause in causes),
        arrows=tuple(arrows),
    ).figure()


def _cause_box(cause: CauseView, is_last: bool) -> GraphBox:
    where = member_name(cause.member) if cause.member else "the environment"
    lines = [line for sentence in cause.sentences for line in wrap_text(sentence)]
    if len(lines) > MAX_LINES:
        lines = [*lines[: MAX_LINES - 1], lines[MAX_LINES - 1] + " …"]
    head = f"step {cause.step}, {cause.at_ms} ms, {where}"
    if is_last:
        color = "leader"
    elif cause.follows == 0:  # an outside action, which no step caused
        color = "candidate"
    else:
        color = "follower"
    return GraphBox(
        str(cause.step), (head, *lines), " ".join(cause.sentences), color, strong=is_last
    )
