"""Why, for a message in a run that cannot be forked to predict its effect.

Such a run may execute a student's code, so the text says what Raft requires of the receiver.
"""

from textwrap import shorten

from learnetcd.tiny_stepper.drawing.frames.drawing import NOUNS
from learnetcd.view_model.facts.message_rules import RULES
from learnetcd.view_model.labels import Label
from learnetcd.view_model.layout.diagram.backdrop import Backdrop
from learnetcd.view_model.model import Frame, Message
from learnetcd.view_model.model.reason import NO_REASON
from learnetcd.views.pages.page import Answer

MAX_FIELDS_LENGTH = 90


def describe_message(message: Message, frame: Frame) -> Answer:
    """Say what a message is, which rule applies to it, and what its fields are."""
    sender = frame.name(message.sender)
    receiver = frame.name(message.receiver)
    title = f"{sender} is sending {NOUNS.get(message.kind, 'a message')} to {receiver}."
    if message.kind == "entry":
        title = Label(
            f"{sender} is sending ", message.label, f" to {receiver}, in an AppendEntries."
        )
    elif message.kind == "other":
        title = Label(f"{sender} is sending a message to {receiver}: ", message.label, ".")
    reason = RULES.get(message.kind, NO_REASON)
    fields = shorten(message.detail, MAX_FIELDS_LENGTH, placeholder=" …")
    outlook = (" ", f"Once it arrives, Code shows what {receiver} does with it.", "")
    if not Backdrop.of(frame).can_deliver(message.sender, message.receiver):
        outlook = ("-", f"it cannot reach {receiver} at present", "")
    return Answer(title, ((" ", reason.rule, reason.citation), outlook, (" ", fields, "")))
