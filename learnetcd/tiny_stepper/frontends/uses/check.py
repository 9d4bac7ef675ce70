"""`check_client`: searches for the faults that break a system, and tells what it has found."""

from collections.abc import Iterator, Mapping
from functools import cached_property
from math import inf
from pathlib import Path
from textwrap import indent
from typing import TYPE_CHECKING

from learnetcd.errors import UserError
from learnetcd.hooks import arguments, notebook
from learnetcd.recipes.system.definition import Names, read_system, system_of
from learnetcd.recipes.system.history import missed_writes
from learnetcd.recipes.system.mistakes import quote
from learnetcd.tiny_stepper.frontends.uses.search import RUNS, FaultSearch
from learnetcd.util.text import count, user_path

if TYPE_CHECKING:
    from learnetcd.views.widgets.cell_film import CellFilm

MAX_LINES = 12
LINES_BEFORE_FAULT = 2
MAX_WRITES = 6
STILL_DEAD = "If the final guarantee cannot hold without {name}, let it ask `fault_of({name!r})`."


class ClientReport:
    """The result of a search. It prints as the story, and a notebook shows its timeline too."""

    def __init__(self, search: FaultSearch) -> None:
        self._search = search

    @property
    def held(self) -> bool:
        """Whether the guarantees have held in every run."""
        return self._search.result.verdict.held is not False

    def __bool__(self) -> bool:
        return self.held

    def __repr__(self) -> str:
        search = self._search
        system, verdict = search.system, search.result.verdict
        if self.held:
            return f"KEPT in {count(search.runs, 'run')}: {system.promise()}."
        faults = len(search.result.plan)
        cause = f"{count(faults, 'fault')} {'is' if faults == 1 else 'are'} enough"
        lines = [f"BROKEN: {verdict.guarantee}."]
        lines.append(f"{cause if faults else 'It takes no fault'} (run {search.found_in}):\n")
        lines += [indent("\n".join(self._story()), "  "), f"\n{verdict.observed}."]
        if verdict.place and (text := quote(verdict.place, system.texts)):
            lines.append(f"  line {verdict.place.line}: {text}")
        lines += [STILL_DEAD.format(name=name) for name in self._needed_programs()]
        return "\n".join(lines)

    def _story(self) -> Iterator[str]:
        """All faults, what has led up to the first, the writes during them, and the end."""
        events = [event for event in self._search.result.events[1:] if not event.is_routine]
        victims = {event.actor for event in events if event.fault}
        events = [event for event in events if event.kind != "notice" or event.actor in victims]
        faults = [at for at, event in enumerate(events) if event.fault or event.kind == "expiry"]
        start = max(0, faults[0] - LINES_BEFORE_FAULT) if faults else 0
        shown = {*faults, *range(start, faults[0] if faults else 0)}
        shown.update(range(max(start, len(events) - max(3, MAX_LINES - len(shown))), len(events)))
        shown.update(missed_writes(events)[-MAX_WRITES:])
        for at, event in enumerate(events):
            if at in shown:
                line = f" (line {event.place.line})" if event.place else ""
                yield f"{event.time_s:4.1f} s  {event.text}{line}."
            elif at == 0 or at - 1 in shown:
                yield "        ..."

    def _needed_programs(self) -> list[str]:
        """Those that are dead for good, in a system that has not thought of that."""
        result, system = self._search.result, self._search.system
        if not result.verdict.is_final or "fault_of" in "".join(system.texts.values()):
            return []
        return [one.target for one in result.plan if one.verb == "kill" and one.lasts_s == inf]

    @cached_property
    def film(self) -> CellFilm:
        """The run that has failed, or else the one without faults, for a player."""
        from learnetcd.tiny_stepper.frontends.uses.run import SystemRun  # lazy: it draws
        from learnetcd.views.widgets.cell_film import film_of

        run = SystemRun.found_by(self._search)
        return film_of(run.view().title, run.beats_with_code())

    def _repr_mimebundle_(self, **_: object) -> dict[str, str]:
        from learnetcd.views.widgets.cell_film import film_html  # lazy: only a notebook needs it

        if self.held:
            return {"text/plain": repr(self)}
        return {"text/plain": repr(self), "text/html": film_html(repr(self), self.film)}


def check_client(
    source: str | Path | Names, *, runs: int = RUNS, seed: int = 1, folder: str | Path | None = None
) -> ClientReport:
    """Search for faults that break the programs in a file, or in a notebook's `globals()`.

    They run on the tiny edition, or on the copy in `folder`. Raises `UserError` for a mistake that
    would make the search meaningless, such as a blocking sleep.
    """
    notebook.shorten_errors()
    if isinstance(source, str | Path):
        system = read_system(user_path(str(source)))
    elif isinstance(source, Mapping):
        system = system_of(source)
    else:
        raise UserError(f"Expected a file's name or globals(), but found {source!r}.")
    runs = arguments.whole_number("runs", runs, low=1)
    search = FaultSearch(
        system, Path(folder) if folder else None, arguments.whole_number("seed", seed), runs
    )
    for _ in search.run():
        pass
    return ClientReport(search)
