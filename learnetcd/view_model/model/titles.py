"""What the title of a run says: its default names, and the marks of unusual conditions."""

from learnetcd.view_model.labels import Label

PLAIN_TITLE = "A Raft cluster"
LIVE_TITLE = "A live cluster"

PAPER_RULES = "mostly the Raft paper"
"""No run has exactly the paper's rules: a rejected candidate always gives up, as in etcd."""


class RuleOff(Label):
    """The mark of a disabled rule."""

    effect: str
    """A sentence about what the members now do."""
    where: str
    """` at S2`, or nothing if it is disabled everywhere."""
