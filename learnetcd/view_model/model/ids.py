"""The IDs by which captions, selections and pictures refer to the same thing."""


def message_id(sender: int, receiver: int, number: int, copy: int) -> str:
    """The id of a message between two members."""
    return f"{sender}-{receiver}-{number}-{copy}"


def link_id(sender: int, receiver: int) -> str:
    """The element of the link between two members."""
    return f"link-{min(sender, receiver)}-{max(sender, receiver)}"
