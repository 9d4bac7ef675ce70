"""The picture Inside for the tiny edition: the full edition's board, from recorded moments.

Modules, in reading order: `route` (the way that a request has taken), `parts` (what the member
and its peers hold), `board` (both together, for one beat).
"""

from learnetcd.stepping.tiny_cluster.inside.board import with_inside
from learnetcd.stepping.tiny_cluster.inside.route import is_answered, latest_request, steps_of

__all__ = ["is_answered", "latest_request", "steps_of", "with_inside"]
