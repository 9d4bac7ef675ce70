"""Repeats: the messages that tell their receivers nothing new.

    S1 ── x=2 ──────────▶ S2
    S1 ── commit x=1 ───▶ S2
    S1 ◀───────── ack x=2 S2
    S1 ◀───────── ack x=2 S2      a repeat: a follower responds to every AppendEntries

When requests overlap, most messages are of this kind, and they bury the few that matter.
"""

from collections.abc import Iterator, Sequence

from learnetcd.view_model.layout.diagram.causes import is_routine, with_causes
from learnetcd.view_model.model.occurrences import Change, Occurrence, Party, Transit


def repeated_messages(occurrences: Sequence[Occurrence]) -> set[str]:
    """The IDs of the probes and the repeated reports on which nothing else depends."""
    repeats = set(_redundant_messages(occurrences))
    effects = (item.id for item in occurrences if item.id not in repeats and not is_routine(item))
    return repeats - with_causes(occurrences, effects)


def _redundant_messages(occurrences: Sequence[Occurrence]) -> Iterator[str]:
    # A message that is lost or held has told nobody, so the next one is no repetition.
    transits = (item for item in occurrences if isinstance(item, Transit))
    undelivered = {item.id for item in transits if item.phase in ("lost", "held")}
    told: set[tuple[tuple[Party, Party], int]] = set()
    for item in occurrences:
        match item:
            case Change(kind="elected" | "started"):
                told.clear()
            case Transit(phase="sent") if item.content.purpose == "probe":
                yield item.id
            case Transit(phase="sent") if item.kind == "ack" or item.content.purpose == "commit":
                report = item.link, item.content.log_index
                if report in told:
                    yield item.id
                elif item.content.log_index and item.id not in undelivered:
                    told.add(report)
