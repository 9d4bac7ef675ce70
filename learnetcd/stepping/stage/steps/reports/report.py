"""The report of one step, to which its occurrences are added in order."""

from collections.abc import Iterable

from learnetcd.stepping.stage.steps.spans import Span
from learnetcd.stepping.stage.steps.step import Step
from learnetcd.view_model.model.occurrences import Change, ChangeKind, Occurrence, Party, Tally

MAX_NAMED_ENTRIES = 64
"""Of a longer range of entries, only the last ones can be found as causes."""

DROPS = ("dropped-read", "dropped-request")
"""Dropping a request causes none of the later occurrences in its step."""


class Report:
    """The occurrences of a step so far."""

    def __init__(self, step: Step, span: Span) -> None:
        self.step = step
        self.span = span
        self.occurrences: list[Occurrence] = []
        self.latest: tuple[str, ...] = ()
        """The cause of whatever happens next in this step. A timer or a fault has none."""

    def add_change(
        self,
        kind: ChangeKind,
        party: Party,
        text: str = "",
        *,
        indexes: range = range(0),
        causes: Iterable[str] = (),
        names: Iterable[str] = (),
        term: int = 0,
        tallies: Iterable[Tally] = (),
        by_lease: bool = False,
        entries: Iterable[str] = (),
        request: int | None = None,
        is_faked: bool = False,
    ) -> None:
        """Add a change that follows from the latest occurrence, and from any further causes."""
        change = Change(
            id=f"change-{self.step.number}-{len(self.occurrences)}",
            step=self.step.number,
            at_ms=self.step.at_ms,
            kind=kind,
            party=party,
            object=text,
            indexes=indexes,
            causes=(*self.latest, *causes),
            names=tuple(names),
            term=term,
            tallies=tuple(tallies),
            by_lease=by_lease,
            entries=tuple(entries),
            request=request,
            is_faked=is_faked,
        )
        self.occurrences.append(change)
        if isinstance(party, int) and kind not in DROPS:
            self.latest = (change.id,)


def entry_names(fact: str, member: int, indexes: range) -> list[str]:
    """The names for what a member has done to some entries, such as `saved-1-5`."""
    return [f"{fact}-{member}-{index}" for index in indexes[-MAX_NAMED_ENTRIES:]]
