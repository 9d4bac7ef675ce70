"""The picture Inside for the tiny edition: the full edition's board, from recorded moments.

Modules, in reading order: `route` (the way that a request has taken), `recovery` (the same for a
restart or a snapshot), `parts` (what the member and its peers hold), `board` (all together, for one
beat), `terms` (what its boxes mean), `memory` (the picture Memory).
"""

from learnetcd.tiny_stepper.narration.inside.board import with_inside
from learnetcd.tiny_stepper.narration.inside.route import is_answered, latest_request, steps_of
from learnetcd.tiny_stepper.narration.inside.terms import explain_box, explain_word

__all__ = [
    "explain_box",
    "explain_word",
    "is_answered",
    "latest_request",
    "steps_of",
    "with_inside",
]
