"""Which line of `tiny/v2/` a step shows."""

from collections.abc import Sequence

from learnetcd.tiny_stepper.narration.step import Step
from learnetcd.tiny_stepper.simulator.loading.imports import file_name
from learnetcd.view_model.code import Call
from learnetcd.view_model.code.landmarks import Landmark

SYNC = (Landmark("propose_syncs", calls="submit"),)
REQUEST = (
    Landmark("handle_path", calls="submit"),
    Landmark("handle_path", calls="catch_up_with_log"),
    Landmark("handle_path", calls="render_listing"),
    Landmark("wait", calls="wait"),
)
RESPONSE = (
    Landmark("handle", calls="render_error"),
    Landmark("handle_path", calls="respond"),
)
APPLY = (
    Landmark("expire", calls="delete"),
    Landmark("put", calls="EtcdError"),
    Landmark("delete", calls="EtcdError"),
    Landmark("get", calls="EtcdError"),
    Landmark("missing", calls="EtcdError"),
    Landmark("apply", calls="join"),
    Landmark("put", assigns="nodes"),
    Landmark("put", calls="put"),
    Landmark("delete", calls="remove_contents"),
    Landmark("delete", calls="delete"),
)
"""The lines that each kind of step is about, best first."""


def tree_call(step: Step, calls: Sequence[Call]) -> tuple[Call, int] | None:
    """The call and the line that a step's caption is about, if that is in `v2/`."""
    if step.failures or step.new.directories is None:
        return None
    landmarks: Sequence[Landmark] = ()
    if step.proposes_sync:
        landmarks = SYNC
    elif step.cause in ("request", "response"):
        landmarks = REQUEST if step.cause == "request" else RESPONSE
    elif step.effect == "commit":
        landmarks = APPLY
    own = [call for call in reversed(calls) if file_name(call.path).startswith("v2/")]
    found = ((call, landmark.line_in(call)) for landmark in landmarks for call in own)
    return next(((call, line) for call, line in found if line), None)
