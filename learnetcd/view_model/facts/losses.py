"""What both editions say when a request is lost, or a member has forgotten what is committed."""

from dataclasses import replace

from learnetcd.util.text import describe_entries
from learnetcd.view_model.labels import Label
from learnetcd.view_model.model import Beat
from learnetcd.view_model.model.sentence import Sentence


def describe_forgotten_commits(indexes: range, committed: int = 0) -> str:
    """The caption of a restart, after the member's name. The cluster has `committed` so far."""
    has_missed = committed > indexes[-1]
    if has_missed:
        indexes = range(indexes[0], committed + 1)
    entries = describe_entries(indexes[0], indexes[-1]).capitalize()
    if len(indexes) == 2:
        entries = f"Entries {indexes[0]} and {indexes[1]}"
    if has_missed:
        return f" restarts. {entries} are committed, but it has yet to learn that."
    verb = "is" if len(indexes) == 1 else "are"
    return f" restarts. {entries} {verb} still committed, but it must relearn that."


def with_losses(beat: Beat, *, is_told: bool = False) -> Beat:
    """Report the requests that a beat loses, unless its caption `is_told`, and give the cause.

    The cause is given again when the client stops waiting.
    """
    earlier = {need.client: need for need in beat.before.needs if need.is_lost}
    reasons = []
    lost = []
    for client in beat.after.clients:
        need = beat.after.need_of(client)
        if need and need.is_lost and client.id not in earlier:
            lost.append(Label(client.request).without_options)
            reasons.append(need.explain(client.request))
        elif client.state == "unknown" and client.id in earlier:
            reasons.append(earlier[client.id].explain(client.request))
    if not reasons:
        return beat
    caption = beat.caption
    if lost and not is_told:
        subject = lost[0]
        if len(lost) == 2:
            subject = Label(lost[0], " and ", lost[1])
        elif len(lost) > 2:
            subject = Label(lost[0], f" and {len(lost) - 1} others")
        caption = Sentence(
            caption, " Nobody tells the client that ", subject, " can never succeed."
        )
    # In one paragraph, what is said of the entry that commits would seem to be about the lost one.
    return replace(beat, caption=caption, why=f"{beat.why}\n{reasons[-1]}".strip())
