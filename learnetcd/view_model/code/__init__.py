"""The code beside the picture: the function that mattered, the lines that ran, a few values.

    with record([tiny.raft.__file__]) as calls:
        raft.step(message)
    view = view_of(most_relevant(calls), "S1")

The code runs under a tracer, so it needs no annotations, and the view cannot differ from what ran.

Modules, in reading order: `view` (what a pane draws), `tracer` (records calls), `values` (reads the
values in a statement without running it again), `abridging` (what a pane leaves out),
`task_outline` (the calls of one step, by task), `landmarks` (finding a statement in a student's
code).
"""

from learnetcd.view_model.code.tracer import Call, call_of, record
from learnetcd.view_model.code.view import CodeLine, CodeView, most_relevant, view_of

__all__ = ["Call", "CodeLine", "CodeView", "call_of", "most_relevant", "record", "view_of"]
