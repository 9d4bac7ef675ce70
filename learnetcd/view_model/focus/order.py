"""The rules that decide what is shown beside a caption, in the order in which they apply."""

from collections.abc import Callable, Collection

from learnetcd.view_model.focus.entry_names import with_entry_names
from learnetcd.view_model.focus.relevance import (
    with_client_at_stake,
    with_mentioned_client,
    with_named_client,
    with_relevant_client,
    with_relevant_keys,
    with_relevant_meters,
    without_clutter,
)
from learnetcd.view_model.focus.subjects import Focus, with_subject_entry, with_subjects
from learnetcd.view_model.model import Beat

Rule = Callable[[Beat, Focus], Beat]

RULES: tuple[Rule, ...] = (
    # Whatever the caption names must be in the picture before its words can point there.
    with_named_client,
    with_subject_entry,
    with_mentioned_client,
    with_subjects,
    # The client's card follows the tally, so the tally is chosen first.
    with_relevant_meters,
    with_relevant_client,
    with_client_at_stake,
    with_relevant_keys,
    without_clutter,
    lambda beat, _: with_entry_names(beat),
)

TINY_RULES = (with_subject_entry, with_relevant_meters, with_relevant_client, with_relevant_keys)
"""The tiny edition finds its own subjects, and names entries once it has its occurrences."""


def with_focus(beat: Beat, focus: Focus, only: Collection[Rule] = RULES) -> Beat:
    """Apply the rules to a beat of the cluster's picture."""
    for rule in RULES:
        if rule in only:
            beat = rule(beat, focus)
    return beat
