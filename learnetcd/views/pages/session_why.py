"""Why, for a session, which can also explain a selection.

In the picture inside a member, the stages of its request come first, or else after the reason for
the lit box.
"""

from learnetcd.errors import UserError
from learnetcd.stepping.session.explain.subjects import Explanation
from learnetcd.views.controller.explanations import explain_target
from learnetcd.views.pages.page import Answer, Heading, Page
from learnetcd.views.pages.stages import add_stages, code_of_stage
from learnetcd.views.pages.subject import Subject
from learnetcd.views.pages.why import add_background, add_explanation, add_need, explain_beat

LASTING_KINDS = ("entry", "client", "message", "lease")
"""The fate of such a selection unfolds as the run moves, so Why keeps explaining it."""

UNEXPLAINED_KINDS = ("row", "record", "step", "stage")


def build(subject: Subject, page: Page) -> None:
    """The reason, followed by a row's causes."""
    page.starts_over = True
    if subject.box and subject.answer is None:
        add_explanation(_explain_beat(subject), page)
        if subject.beat.board and subject.beat.board.request:
            page.add(Heading("So far"))
            add_stages(subject, page)
        return
    if subject.answer is None:
        add_stages(subject, page)
    add_explanation(subject.answer or _explain_selection(subject) or _explain_beat(subject), page)
    if subject.answer is None and subject.selected is None:
        add_need(subject.beat, page)
    add_background(subject, page)


def _explain_beat(subject: Subject) -> Answer:
    box = subject.box
    return explain_beat(subject.beat, lambda: code_of_stage(subject, box) if box else subject.code)


def _explain_selection(subject: Subject) -> Explanation | None:
    controller = subject.controller
    selected = subject.selected
    if controller is None or selected is None or selected.kind in UNEXPLAINED_KINDS:
        return None
    if selected.kind not in LASTING_KINDS and controller.selected_at != subject.cluster.step:
        return None
    try:
        return explain_target(subject.session, selected)
    except UserError:  # it does not exist at this step, or the servers run elsewhere
        return None
