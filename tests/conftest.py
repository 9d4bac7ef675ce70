"""Rules for all tests: CI allows no skips and uses fixed examples, and each tier keeps its limits.

`tests/suite/tiers.py` defines the tiers.
"""

import gc
import os
import signal
import sys
from collections.abc import Callable, Generator, Iterator
from contextlib import suppress
from pathlib import Path

import pytest
from hypothesis import find, settings, strategies

from learnetcd.util import compiled, garbage_collection
from tests.suite import cpu_time, tiers

pytest_plugins = ["tests.suite.freezing"]

IN_CI = os.environ.get("CI") == "true"

# Programs that tests start run the same form as the tests, whatever `make fast` has left here.
os.environ.setdefault(compiled.ENV_VARIABLE, "0")

# A shell that starts us in the background has Ctrl+C ignored, and so would all that we start.
if signal.getsignal(signal.SIGINT) is signal.SIG_IGN:
    signal.signal(signal.SIGINT, signal.default_int_handler)

# No deadline: a busy machine is not a mistake in the code. Fewer examples than the usual 100 are
# enough here, for the next run tries others.
settings.register_profile("here", deadline=None, max_examples=40)
# The same examples in each run, so that a failure belongs to the change that is tested.
settings.register_profile("ci", deadline=None, derandomize=True, print_blob=True)
# For tests that have already run, and are repeated on another Python or on the compiled core.
settings.register_profile("brief", settings.get_profile("ci"), max_examples=10)
settings.load_profile("ci" if IN_CI else "here")


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line("markers", "stored: `make stored` rewrites what it compares with")
    # By default, garbage collection takes a third of the time to load the tests.
    gc.set_threshold(20_000)


def pytest_collection_finish() -> None:
    """Keep the garbage collector from scanning the imported modules and the tests over and over."""
    # Hypothesis's first run looks for the owners of its random generators, which freezing hides.
    find(strategies.none(), lambda _: True)
    gc.freeze()


@pytest.fixture(autouse=True)
def _restore_garbage_collection() -> Iterator[None]:
    """Undo the tuning of a server in this process, which would freeze later tests' objects."""
    thresholds = gc.get_threshold()
    yield
    gc.set_threshold(*thresholds)
    with suppress(ValueError):
        gc.callbacks.remove(garbage_collection._freeze_survivors)


@pytest.fixture(autouse=True)
def _leave_chapter() -> None:
    """An earlier test's `Lesson` folds methods in every player of its process."""
    if pane := sys.modules.get("learnetcd.views.widgets.controls.pane"):
        pane.Pane.fold_everywhere(dict)


@pytest.fixture(autouse=True)
def _restore_signal_handlers() -> Iterator[None]:
    """Undo the handlers that servers in this process leave, if they stop in a different order."""
    handlers = {number: signal.getsignal(number) for number in (signal.SIGINT, signal.SIGTERM)}
    yield
    for number, handler in handlers.items():
        signal.signal(number, handler)


def pytest_runtest_setup() -> None:
    """In CI, trio orders tasks the same way in each run, so runs in simulated time repeat."""
    if IN_CI and (scheduler := sys.modules.get("trio._core._run")):
        scheduler._r.seed(0)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport() -> Generator[None, pytest.TestReport, pytest.TestReport]:
    """A test that skips itself fails in CI: what was not run was not shown to work."""
    report = yield
    is_expected_failure = hasattr(report, "wasxfail")
    if IN_CI and report.skipped and not is_expected_failure:
        fail_skipped_report(report)
    return report


@pytest.hookimpl(wrapper=True)
def pytest_make_collect_report() -> Generator[None, pytest.CollectReport, pytest.CollectReport]:
    """The same for a whole file that skips itself while it is imported."""
    report = yield
    if IN_CI and report.skipped:
        fail_skipped_report(report)
    return report


def fail_skipped_report(report: pytest.TestReport | pytest.CollectReport) -> None:
    """Turn the skip into a failure that tells its reason."""
    report.outcome = "failed"
    report.longrepr = f"{report.nodeid} was skipped, which CI does not allow: {report.longrepr}"


# --- tiers --------------------------------------------------------------------------------------

TESTS = Path(__file__).parent

EXTERNAL_ACCESS_EVENTS = {
    *("os.exec", "os.fork", "os.forkpty", "os.posix_spawn", "os.system", "subprocess.Popen"),
    *("socket.bind", "socket.connect", "socket.getaddrinfo"),
}
"""Audit events that Python raises before a test leaves its process."""

running_unit = running_quick = ""
"""The name of the running test, if it belongs to that tier."""

CPU_AT_START_S = pytest.StashKey[float]()


def is_unit(item: pytest.Item) -> bool:
    """Whether a test must stay inside its process."""
    return name_of(item).startswith(tiers.UNITS) and item.get_closest_marker("outside") is None


def name_of(item: pytest.Item) -> str:
    return f"{item.path.relative_to(TESTS).as_posix()}::{item.name}"


def is_slow(item: pytest.Item) -> bool:
    return not name_of(item).startswith(tiers.QUICK) or is_periodic(item)


def is_periodic(item: pytest.Item) -> bool:
    return tiers.is_periodic(name_of(item))


def find_long_tests(items: list[pytest.Item]) -> set[pytest.Item]:
    """Return the tests and the cases that only `make long` runs."""
    names = {item: name_of(item) for item in items}
    found = {item for item in items if names[item].startswith(tiers.LONG)}
    for prefix, interval in tiers.SAMPLED.items():
        cases = [item for item in items if names[item].startswith(prefix)]
        found |= set(cases) - set(cases[::interval])
    for prefix, interval in tiers.SAMPLED_BY_NAME.items():
        cases = [item for item in items if names[item].startswith(prefix)]
        chosen = tiers.sample_by_name((item.name for item in cases), interval)
        found |= {item for item in cases if item.name not in chosen}
    return found


def needs_plain_source(item: pytest.Item) -> bool:
    """Whether a test needs the plain source: its mark says why, or it runs a learner's code."""
    is_student_code = item.path.is_relative_to(TESTS / tiers.STUDENT_CODE)
    return item.get_closest_marker("plain") is not None or is_student_code


IS_IN_TIER = {"units": is_unit, "quick": lambda item: not is_slow(item), "slow": is_slow}


def enforce_tiers(event: str, arguments: tuple[object, ...]) -> None:
    """Stop a unit test that leaves its process, and a quick test that needs a system package."""
    if running_unit and event in EXTERNAL_ACCESS_EVENTS:
        raise AssertionError(f"{running_unit} is a unit test and not marked `outside`: {event}")
    if running_quick and event == "subprocess.Popen":
        program = Path(str(arguments[0])).name
        if program in tiers.SYSTEM_PROGRAMS:
            raise AssertionError(f"{running_quick} runs {program}: remove it from tiers.QUICK")


sys.addaudithook(enforce_tiers)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_protocol(item: pytest.Item) -> Generator[None, object, object]:
    """Watch each test, from its first fixture to its last."""
    global running_unit, running_quick
    running_unit = item.nodeid if is_unit(item) else ""
    running_quick = "" if is_slow(item) else item.nodeid
    item.stash[CPU_AT_START_S] = cpu_time.total_s()
    try:
        return (yield)
    finally:
        running_unit = running_quick = ""


@pytest.hookimpl(wrapper=True)
def pytest_runtest_teardown(item: pytest.Item) -> Generator[None]:
    """Record a test's CPU time. A shared fixture counts for the first test that uses it."""
    try:
        return (yield)
    finally:
        cpu_s = cpu_time.total_s() - item.stash[CPU_AT_START_S]
        item.user_properties.append(("cpu_s", round(cpu_s, 2)))
        if cpu_s > cpu_limit_s(item):
            item.user_properties.append(("has_outgrown_tier", True))


def cpu_limit_s(item: pytest.Item) -> float:
    if is_periodic(item):
        return tiers.PERIODIC_LIMIT_S
    if name_of(item).startswith(tiers.NOT_PERIODIC):
        return tiers.SAMPLE_LIMIT_S
    return tiers.SLOW_LIMIT_S if is_slow(item) else tiers.QUICK_LIMIT_S


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter) -> None:
    for report in terminalreporter.getreports(""):  # setups and teardowns that passed
        properties = dict(report.user_properties)
        if "has_outgrown_tier" in properties and not tiers.IS_LONG:
            terminalreporter.line(
                f"{report.nodeid} has outgrown its tier ({properties['cpu_s']} s of CPU time). "
                "Make it cheaper, or move it: see tests/suite/tiers.py."
            )


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--tier", choices=list(IS_IN_TIER), help="run only the tests of this tier")
    parser.addoption("--units", dest="tier", action="store_const", const="units", help="that tier")
    parser.addoption(
        "--periodic",
        choices=["include", "exclude", "only"],
        default="include",
        help="whether to run the tests in tests/periodic.txt",
    )


def pytest_ignore_collect(collection_path: Path, config: pytest.Config) -> bool | None:
    """Do not import the files of other tiers, which may need packages that are not installed."""
    if TESTS not in collection_path.parents:
        return None
    name = collection_path.relative_to(TESTS).as_posix()
    if collection_path.is_dir():
        name += "/"
    if config.option.tier == "units" and not overlaps(name, tiers.UNITS):
        return True
    if config.option.tier == "quick" and not overlaps(name, tiers.QUICK):
        return True
    return None


def overlaps(name: str, tier: tuple[str, ...]) -> bool:
    """Whether a folder or file is in a tier, or holds a part of it."""
    return name.startswith(tier) or any(entry.startswith(name) for entry in tier)


@pytest.hookimpl(trylast=True)  # sample the cases that `-k` has selected
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    """Leave out the other tiers, and the tests that cannot run on the compiled core."""

    def keep(is_wanted: Callable[[pytest.Item], bool]) -> None:
        config.hook.pytest_deselected(items=[item for item in items if not is_wanted(item)])
        items[:] = filter(is_wanted, items)

    if not tiers.IS_LONG:
        long_tests = find_long_tests(items)
        keep(lambda item: item not in long_tests)
    if compiled.is_enabled():
        keep(lambda item: not needs_plain_source(item))
    if config.option.tier:
        keep(IS_IN_TIER[config.option.tier])
    if config.option.periodic == "exclude":
        keep(lambda item: not is_periodic(item))
    if config.option.periodic == "only":
        keep(is_periodic)
