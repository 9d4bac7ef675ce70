"""The labels of entries and messages that both editions have."""

from learnetcd.view_model.labels.label import Label

NO_OP = Label("no-op", verb="no-op")


def is_no_op(label: str) -> bool:
    """Whether a label is that of an empty entry, whatever its words are."""
    return isinstance(label, Label) and label.verb == NO_OP.verb


def brief_label(request: str) -> Label:
    """The label of a request without its details: `put x=1`, `grant lease 7`, `txn`."""
    label = Label(request)
    return Label("txn", verb="txn") if label.verb == "txn" else label.without_options


def message_label(request: str) -> Label:
    """The same on a message, where a put looks like the entry that it will become: `x=1`."""
    label = brief_label(request)
    if label.verb == "put":
        return Label(*label.parts[1:], verb="put")
    # What can be abbreviated to nothing, such as a namespace, is left out.
    return Label(*(part for part in label.parts if part.short != ""), verb=label.verb)
