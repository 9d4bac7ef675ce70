"""The no-op on a detour.

Many scenes leave out the no-op that a new leader appends, to keep their logs short. After a crash
during a write, that write would then never commit, which is not what etcd does. The stage
shows the no-op as a single beat (`stage/captions/no_op.py`).
"""

from dataclasses import replace

from learnetcd.stepping.session import table_runs
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.decisions import ChangeSettings

COMMIT_RULE = "§5.4.2"
"""A scene that cites this section, as Figure 8 does, shows what happens without the no-op."""


def enable_no_op(session: Session, rehearsed: Session) -> None:
    """Turn the no-op on, if the run has left the `rehearsed` one for good.

    Call this just before a step. The decision then belongs to that step's beat, so Back never stops
    at it.
    """
    history = session.history
    if not history.storyboard.is_lecture:  # "What if" has started another cluster
        history.storyboard = replace(history.storyboard, is_lecture=True, shows_stores=False)
    timeline = history.timeline
    world = timeline.world
    is_on = all(world.config(member).empty_entry for member in world.member_ids)
    if is_on or session.steps_ahead or _keeps_setup(session):
        return
    scripted = rehearsed.history.timeline.decisions()
    if timeline.decisions_between(0, timeline.step) != scripted[: timeline.step]:
        session.execute([ChangeSettings("empty_entry=on")])


def _keeps_setup(session: Session) -> bool:
    """Whether the run lacks the no-op on purpose."""
    timeline = session.history.timeline
    if table_runs.table_of(timeline) or "empty_entry" in dict(timeline.setup.knobs):
        return True
    scene = session.history.origin.scene
    return scene is not None and COMMIT_RULE in scene.citation
