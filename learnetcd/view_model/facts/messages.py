"""Messages as they are drawn, in both editions."""

from dataclasses import replace

from learnetcd.view_model.labels.entries import brief_label, message_label
from learnetcd.view_model.model import CLIENT, Client, Message
from learnetcd.view_model.model.message_labels import DOT

MAX_CLIENTS = 20
"""A frame has at most this many requests. If it is full, more may be waiting."""

LOST_POSITION = 0.3
"""Where a delivered and a lost message are drawn on their link, on which the sender is at 0."""

LOST_AT = 0.5
"""Where on its link a lost message disappears, unless it is already past that point."""


def as_heartbeat_reply(message: Message) -> Message:
    """Draw an acknowledgment as the reply to a heartbeat."""
    return replace(message, kind="heartbeat-reply", label=DOT, purpose="")


def client_message(client: Client, kind: str) -> Message:
    """A client's "request", or the "response" to it."""
    name = f"{kind}-{client.id}"
    if kind == "request":
        label = message_label(client.request)
        return Message(name, "request", CLIENT, client.member, label, client.request)
    return Message(
        name, "response", client.member, CLIENT, brief_label(client.response), client.response
    )
