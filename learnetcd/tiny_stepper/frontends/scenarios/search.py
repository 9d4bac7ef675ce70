"""The search: plays one scenario after another on a run's code, until one fails.

Which ones depends on the edited files. The Raft lab and the comparisons of responses each supply
one more, and the exchanges of `checks.tiny` come last, because they have no run. Like a watcher, it
does little work each time that it is polled. It leaves out the random runs of `check tiny`.
"""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import replace
from pathlib import Path

from learnetcd.checks.tiny import editions
from learnetcd.errors import UserError
from learnetcd.tiny_stepper.frontends.scenarios.catalog import (
    LAB,
    LEASE_STORIES,
    MEMBER_FILES,
    MEMBER_STORIES,
    READ_STORIES,
    RESPONSES,
    SCENARIOS,
    STORE_STORIES,
    TREE_FILES,
    TREE_STORIES,
    V3_RESPONSES,
    WATCH_STORIES,
    WRITE_STORIES,
    find_scenarios,
)
from learnetcd.tiny_stepper.frontends.scenarios.comparison import COMPARED_FILES, Comparison
from learnetcd.tiny_stepper.frontends.scenarios.from_lab import LabSearch, describe_unrepeated
from learnetcd.tiny_stepper.frontends.scenarios.reasons import (
    edits_membership,
    find_reason,
    latest_change,
)
from learnetcd.tiny_stepper.frontends.scenarios.scenario import Scenario
from learnetcd.tiny_stepper.frontends.scenarios.trial import Trial
from learnetcd.tiny_stepper.frontends.scenarios.watcher import ScenarioWatcher
from learnetcd.tiny_stepper.runs.edits.watcher import Watcher
from learnetcd.tiny_stepper.simulator.loading.changes import Change, view_of_changes
from learnetcd.tiny_stepper.simulator.loading.imports import UNSIMULATED, WHOLE_FILES, file_name
from learnetcd.tiny_stepper.simulator.loading.sources import (
    FOLDER,
    Sources,
    read_sources,
    with_changes,
    with_unsimulated,
)
from learnetcd.util.debuggers import handling_breakpoints
from learnetcd.util.platforms import shell_command
from learnetcd.view_model.code import CodeView

FOR_REQUESTS = {"first-write", "forward", "deposed-leader", "store", "missed-delete", "snapshot"}
V3_STORE = {"v3/api.py", "v3/store.py", "v3/watch.py"}
"""The files whose edits the comparison of v3 stores can show."""


def _named(names: str) -> tuple[Scenario, ...]:
    return tuple(story for name in names.split() for story in find_scenarios(name))


STORIES_BY_FILE = {
    "v3/api.py": (*STORE_STORIES, *WATCH_STORIES),
    "v3/store.py": (*STORE_STORIES, *WATCH_STORIES),
    "v3/watch.py": WATCH_STORIES,
    "v3/streams.py": WATCH_STORIES,
    "v3/writes.py": (*WRITE_STORIES, *_named("atomic-txn")),
    "v3/reads.py": (*READ_STORIES, *_named("lost-requests lost-leader")),
    "cluster/peers.py": (*READ_STORIES, *_named("lost-requests lost-leader")),
    "v3/messages.py": _named("lagging-read forwarded-renewal"),
    "v3/order.py": _named("atomic-txn key-ranges"),
    "v3/leases.py": (*_named("expiring-lease"), *LEASE_STORIES, *_named("lost-leader")),
    "state.py": _named("restored-history"),
    "etcd.py": _named(
        "atomic-txn expiring-lease restored-history slow-watcher retried-put batched-puts "
        "lagging-read deposed-read deposed-renewal"
    ),
}
"""What an edit can fail. To keep a verdict quick, the other stories are left to `check tiny`."""
NO_RUN = "Your edit fails a test that cannot be stepped."
VERDICTS = {
    "harmless": "Raft stays correct with this edit.",
    "out of reach": "The line is needed, but no run here shows it.",
    "unknown": "No run fails, which does not prove the edit safe.",
}


def read_edit(watcher: Watcher) -> Sources:
    """A watcher's code. An edit of any file is included, even if its run lacks that file."""
    folder = watcher.folder or FOLDER
    edited = editions.edited_files(folder)
    sources = watcher.run.sources
    if not sources.is_whole and edited.intersection(WHOLE_FILES):
        sources = with_changes(read_sources(folder, v3=True))
    return with_unsimulated(sources, folder, edited & UNSIMULATED)


class Search:
    """A search on the code that a watcher is running."""

    def __init__(self, watcher: Watcher, earlier: Sequence[Change] = ()) -> None:
        """`earlier` are the changes of the search before, which the user has been told about."""
        self.sources = read_edit(watcher)
        self.progress = "the first run"
        self.found: ScenarioWatcher | None = None
        self.headline = self.explanation = ""
        """What to tell the user once it is over, if it has found no run."""
        self.is_over = False
        self._earlier = earlier
        self._tried = self._passed = 0
        self.problem = ""
        """A failure that has no run."""
        self._folder = watcher.folder
        self._work = self._search()

    @property
    def verdict(self) -> str:
        """The headline, with its explanation."""
        return f"{self.headline} {self.explanation}".strip()

    @property
    def edit(self) -> CodeView | None:
        """The edit that the verdict is about, among its neighboring lines."""
        if not self.sources.changes:
            return None
        return view_of_changes([latest_change(self.sources, self._earlier)], self.sources.texts)

    def poll(self) -> bool:
        """Take one step, and return whether it was the last."""
        try:
            next(self._work)
        except StopIteration:
            self.is_over = True
        return self.is_over

    def _search(self) -> Iterator[object]:
        with _copy_of(self.sources) as copy:
            files = editions.edited_files(copy)
            edited = files - UNSIMULATED
            stages = []
            if not files or edited.difference(WHOLE_FILES):
                stages.append(self._search_v2(edited))
            stages.append(self._search_whole(edited, copy))
            for stage in *stages, self._make_exchanges(copy):
                with suppress(UserError):  # the next save may have broken a file
                    for step in stage:
                        if self.found:
                            return
                        yield step
        self.headline, self.explanation = self._describe_passes()

    def _search_v2(self, edited: set[str]) -> Iterator[object]:
        sources = self.sources
        if sources.is_whole:
            sources = with_changes(read_sources(self._folder or FOLDER))
        yield from self._play(v2_scenarios_for(edited), sources)
        if "raft.py" in edited:
            self.progress = "the Raft lab"
            lab = LabSearch(sources)
            yield from lab.play()
            yield from self._open(lab.found)
            self.problem = describe_unrepeated(lab.violation) if lab.violation else ""
        if edited & COMPARED_FILES:
            self.progress = "random requests"
            comparison = Comparison(sources)
            yield from comparison.play()
            yield from self._open(comparison.found)

    def _search_whole(self, edited: set[str], copy: Path) -> Iterator[object]:
        stories = stories_for(edited)
        if edits_membership(self.sources):
            stories = list(dict.fromkeys([*stories, *MEMBER_STORIES]))
        sources = self.sources
        if stories and not sources.is_whole:
            sources = with_changes(read_sources(self._folder or FOLDER, v3=True))
        yield from self._play(stories, sources)
        if edited & V3_STORE:
            # Lazy: the tour needs no judge.
            from learnetcd.tiny_stepper.frontends.scenarios.v3.random_runs import StoreComparison

            self.progress = "random v3 requests"
            comparison = StoreComparison(replace(sources, prefers_v3=True), copy)
            yield from comparison.play()
            yield from self._open(comparison.found)
            self.problem = comparison.problem or self.problem

    def _make_exchanges(self, copy: Path) -> Iterator[object]:
        from learnetcd.checks.tiny import exchanges  # lazy: few searches get this far

        self.progress = "unusual situations"
        remaining = exchanges.compare(copy)
        while not self.problem:
            with handling_breakpoints(lambda _frame: None):
                exchange = next(remaining, None)
            if exchange is None:
                return
            if exchange.differs:
                self.problem = exchange.summary
            yield exchange

    def _play(self, scenarios: Sequence[Scenario], sources: Sources) -> Iterator[object]:
        for number, scenario in enumerate(scenarios, start=1):
            self.progress = f"{number} of {len(scenarios)}"
            self._tried += 1
            with suppress(UserError):  # like a skipped scenario, it neither passes nor fails
                is_whole = scenario.v3 or scenario.layers
                code = replace(sources, is_whole=is_whole, prefers_v3=scenario.v3)
                trial = Trial.unwatched(scenario, code)
                yield from trial.play()
                self._passed += trial.verdict.outcome == "passed"
                if trial.verdict.outcome == "failed":
                    yield from self._open(scenario)

    def _open(self, scenario: Scenario | None) -> Iterator[object]:
        """Its last step ends the search."""
        if scenario:
            watcher = ScenarioWatcher(self._folder, [scenario], plays=False)
            yield from watcher.play()
            self.found = watcher
            yield watcher

    def _describe_passes(self) -> tuple[str, str]:
        command = shell_command("learnetcd", "check", "tiny", *filter(None, [self._folder]))
        if self._passed < self._tried and not self.problem:
            skipped = f"{self._tried - self._passed} of {self._tried} scenarios"
            return f"No run fails, but {skipped} cannot be finished.", f"`{command}` says why."
        reason = find_reason(self.sources, self._earlier)
        purpose = reason.text or f"`{command}` tries more."
        if self.problem:
            return NO_RUN, f"{self.problem} {purpose}"
        return VERDICTS[reason.kind], purpose


def v2_scenarios_for(edited: set[str]) -> list[Scenario]:
    """Elections and repairs of logs do not depend on the store or on the clients' handlers."""
    is_narrow = edited and edited <= {"store.py", "server.py"}
    return [each for each in SCENARIOS if each.name in FOR_REQUESTS or not is_narrow]


def stories_for(edited: set[str]) -> list[Scenario]:
    """The scenarios of whole members that can show an edit of these files."""
    stories = v3_scenarios_for(edited)
    if edited & TREE_FILES:
        stories += TREE_STORIES
    if edited & MEMBER_FILES:
        stories += MEMBER_STORIES
    return stories


def v3_scenarios_for(edited: set[str]) -> list[Scenario]:
    """Those of them that use the v3 API."""
    stories = [each for file in sorted(edited) for each in STORIES_BY_FILE.get(file, ())]
    return list(dict.fromkeys(stories))


@contextmanager
def _copy_of(sources: Sources) -> Iterator[Path]:
    """A folder with the same code, which a later save does not change."""
    with editions.original_folder() as folder:
        for name, path in sources.paths.items():
            file = folder.joinpath(*name.split(".")).with_suffix(".py")
            if Path(path).name != file.name:  # a package
                file = file.with_suffix("") / "__init__.py"
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_text(sources.texts[path], "utf-8")
        for change in sources.changes:
            if file_name(change.path) in UNSIMULATED:
                (folder / file_name(change.path)).write_text(sources.texts[change.path], "utf-8")
        yield folder


def scenarios_for(name: str, folder: Path) -> tuple[Scenario, ...]:
    """Look up a name that the user has typed. Three scenarios exist only while they fail."""
    problem = "No response differs."
    if name == RESPONSES:
        scenario = Comparison(read_sources(folder)).finish()
    elif name == V3_RESPONSES:
        from learnetcd.tiny_stepper.frontends.scenarios.v3.random_runs import StoreComparison

        comparison = StoreComparison(read_sources(folder, v3=True), folder)
        for _ in comparison.play():
            pass
        scenario, problem = comparison.found, comparison.problem or problem
    elif name == LAB:
        lab = LabSearch(read_sources(folder))
        scenario, problem = lab.finish(), "The Raft lab finds none."
        if lab.violation:
            problem = describe_unrepeated(lab.violation)
    else:
        try:
            return find_scenarios(name)
        except UserError:
            from learnetcd.tiny_stepper.frontends.scenarios import (
                listing,  # lazy: it loads the recipes
            )

            raise listing.unknown_scenario_error(name) from None
    if scenario is None:
        raise UserError(f"The scenario {name} needs a failing run. {problem} Omit --scenario.")
    return (scenario,)
