"""Every scenario that the TUI can open at any time, grouped by what it shows."""

from collections.abc import Iterable
from itertools import chain
from textwrap import wrap

from learnetcd.errors import UserError, did_you_mean
from learnetcd.recipes.demo.demos import DEMOS
from learnetcd.tiny_stepper.frontends.scenarios import catalog
from learnetcd.tiny_stepper.frontends.scenarios.scenario import Scenario

RECORDINGS = {
    catalog.KUBECTL: "follow kubectl's requests through etcd",
    "kubectl-outage": "follow kubectl while etcd's members fail",
}


def scenario_groups() -> dict[str, dict[str, str]]:
    """The summary of each scenario, by its group and its name."""
    reads_and_leases = (*catalog.READ_STORIES, *catalog.LEASE_STORIES)
    projects = [part for project in catalog.PROJECTS.values() for part in project.scenarios]
    return {
        "What etcd is used for": {name: demo.summary for name, demo in DEMOS.items()},
        "Kubernetes": RECORDINGS,
        "Keys, transactions and watches": _summaries(
            scenario for scenario in catalog.STORIES if scenario not in reads_and_leases
        ),
        "Reads and leases": _summaries(reads_and_leases),
        "Scenes of the course, with captions": {
            name: scene.title for name, scene in catalog.scenes().items()
        },
        "Raft: elections, logs and crashes": _summaries(catalog.SCENARIOS),
        "Members, backups and v2's directories": _summaries(
            (*catalog.MEMBER_STORIES, *catalog.TREE_STORIES)
        ),
        "Random runs, which --seed chooses": _summaries(catalog.RANDOM_RUNS),
        "Projects, which fail until you have built them": _summaries(projects),
    }


def _summaries(scenarios: Iterable[Scenario]) -> dict[str, str]:
    return {scenario.name: scenario.summary for scenario in scenarios}


def describe_scenarios() -> str:
    """A line for each scenario, below the title of its group."""
    groups = []
    for title, summaries in scenario_groups().items():
        lines = (f"  {name:21} {summary}" for name, summary in summaries.items())
        groups.append("\n".join([title, *lines]))
    return "\n\n".join(groups)


def unknown_scenario_error(name: str) -> UserError:
    """An error with the closest match, and each group's names."""
    groups = scenario_groups()
    suggestion = did_you_mean(name, chain(*groups.values()))
    lines = [f"There is no scenario {name!r}. {suggestion}".rstrip(), ""]
    for title, names in groups.items():
        text = f"{title}: {', '.join(names)}"
        lines += wrap(text, 79, subsequent_indent="  ", break_on_hyphens=False)
    lines += "", "To see what each one shows, run `learnetcd tui --scenario`."
    return UserError("\n".join(lines))
