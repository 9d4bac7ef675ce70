"""The role diagram: follower, candidate and leader, and the reason for each transition.

The diagram is drawn from the table that the members themselves use (`TRANSITIONS` in
`learnetcd/etcd/raft/roles.py`), so it always agrees with the code. Given a cluster view, it also
lists the members in each role.

Source: Raft Figure 4; Thesis §9.6 for pre-vote.
"""

from learnetcd.etcd.raft.roles import FIRST_ROLE, TRANSITIONS
from learnetcd.stepping.session.views import ClusterView
from learnetcd.views.figures.canvas.figure import Figure
from learnetcd.views.figures.canvas.graph import Graph, GraphArrow, GraphBox

PRE_CANDIDATE = "pre-candidate"
START = "start"


def draw_role_diagram(cluster: ClusterView | None = None, *, pre_vote: bool = False) -> Figure:
    """Draw the roles, including pre-candidate only if `pre_vote` is true."""
    roles = dict.fromkeys(role for role, _ in TRANSITIONS if pre_vote or role != PRE_CANDIDATE)
    arrows = [
        GraphArrow(before, after, when)
        for (before, after), when in TRANSITIONS.items()
        if {before, after} <= set(roles)
    ]
    return Graph(
        title="A member's roles",
        description=" ".join(
            f"From {arrow.tail} to {arrow.head} when {arrow.label}." for arrow in arrows
        ),
        boxes=(
            GraphBox(START, ("starts up",), color="dim"),
            *(_build_role_box(role, cluster) for role in roles),
        ),
        arrows=(GraphArrow(START, FIRST_ROLE), *arrows),
    ).figure()


def _build_role_box(role: str, cluster: ClusterView | None) -> GraphBox:
    """Build the box for a role, listing the members in it."""
    members = [member for member in cluster.members if member.role == role] if cluster else []
    names = " ".join(f"{member.name}:t{member.term}" for member in members)
    color = "candidate" if role == PRE_CANDIDATE else role
    lines = (role, names) if names else (role,)
    return GraphBox(role, lines, color=color, strong=bool(members))
