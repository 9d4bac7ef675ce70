"""Tests wait only through `tests/support/waiting.py`. CONTRIBUTING.md gives the rules."""

import ast
import re
from collections.abc import Iterator

import pytest

from tests.support.paths import ROOT

TESTS = ROOT / "tests"

CLOCK_FUNCTIONS = {"time.sleep", "time.monotonic", "time.perf_counter", "asyncio.sleep"}
EXEMPT = {
    "support/waiting.py",
    # These stop a server's clock.
    "support/late_runs.py",
    "support/warm.py",
    # These are measurements, not tests.
    "oracle/timing.py",
    "real_kubernetes/compare_tiny.py",
}

VIRTUAL_TIME = re.compile(r"\b(MockClock|run_program|run_on_cluster|heal_all|check_client)\b")
"""In a file that uses one of these, `trio.sleep` takes no real time."""
VIRTUAL_TIME_FILES = (
    "client/faults.py",
    "recipes/",
    "tiny/test_membership.py",
    "tiny/test_v3_member.py",
    "tiny/test_v3_promises.py",
    "tiny/test_v3_without_log.py",
    "tiny_stepper/reported_client_bugs.py",
    "tiny_stepper/test_learners_project.py",
)

MAY_MEASURE_TIME = {
    # These outlast a timer of the real etcd, or follow a recording of it.
    "etcd/conformance/clusters.py",
    "etcd/conformance/servers.py",
    "etcd/conformance/v3_cases.py",
    "etcd/etcdctl/v3_player.py",
    "oracle/test_in_flight.py",
    "oracle/test_our_data.py",
    "truth/real.py",
    # These outlast a timer of ours, to show that it has no effect.
    "etcd/server/bootstrap/test_discovery.py",
    "etcd/server/transport/test_link.py",
    "etcd/server/v3/test_grpc_calls.py",
    "stepping/session/real/test_live.py",
    # These outlast a TTL while the server is paused, and so cannot be asked.
    "etcd/server/v3/test_promises.py",
    "oracle/test_tiny_operations.py",
    # This holds two requests back at paused members, which cannot be asked either.
    "real_kubernetes/record_kubectl.py",
    # This pauses members too, and gives the controllers time to show that they do nothing.
    "real_kubernetes/record_outage.py",
    # These imitate slow work or a slow server.
    "lessons/test_sandbox.py",
    "etcd/server/forwarding.py",
    "etcd/server/http/test_server.py",
    "etcd/server/v3/test_stream_isolation.py",
    # These give up after minutes.
    "stepping/session/live.py",
    "student_code/test_subprocess_run.py",
}
"""The files that use `elapsed`. Add one only if no condition or barrier can replace it."""


def other_ways_to_wait(name: str, source: str) -> Iterator[str]:
    """The lines of a file in `tests/` that pause for a fixed time, or compute a deadline."""
    if not re.search(
        r"sleep|monotonic|perf_counter|wait_for_timeout|\.pause\([^)]|elapsed|\.Timer", source
    ):
        return
    forbidden = set(CLOCK_FUNCTIONS)
    if not (VIRTUAL_TIME.search(source) or name.startswith(VIRTUAL_TIME_FILES)):
        forbidden |= {"trio.sleep", "trio.sleep_until"}
    if name not in MAY_MEASURE_TIME:
        forbidden.add("tests.support.waiting.elapsed")
    for node in ast.walk(ast.parse(source)):
        match node:
            case ast.ImportFrom(module, aliases):
                is_found = any(f"{module}.{alias.name}" in forbidden for alias in aliases)
            case ast.Call(ast.Attribute(attr="wait_for_timeout")):
                is_found = True
            case ast.Call(ast.Attribute(attr="Timer"), [ast.Constant(), *_]):
                is_found = True
            case ast.Call(ast.Attribute(ast.Name("pilot"), "pause"), args, keywords):
                is_found = bool(args or keywords)
            case ast.Call(ast.Attribute(ast.Name(module), function)):
                is_found = f"{module}.{function}" in forbidden
            case _:
                is_found = False
        if is_found:
            yield f"{name}:{node.lineno}: {ast.unparse(node)}"


def sources() -> dict[str, str]:
    paths = sorted(TESTS.rglob("*.py"))
    return {path.relative_to(TESTS).as_posix(): path.read_text("utf-8") for path in paths}


def test_no_test_sleeps_or_computes_its_own_deadline():
    checked = {name: source for name, source in sources().items() if name not in EXEMPT}
    found = [line for item in checked.items() for line in other_ways_to_wait(*item)]
    assert found == [], "use wait_until or eventually from tests/support/waiting.py"


def test_every_file_that_may_measure_time_still_does():
    assert (
        MAY_MEASURE_TIME - {name for name, text in sources().items() if "elapsed(" in text} == set()
    )


@pytest.mark.parametrize(
    ("source", "count"),
    [
        ("time.sleep(1)", 1),
        ("from time import sleep", 1),
        ("deadline = time.monotonic() + 5", 1),
        ("await asyncio.sleep(0.1)", 1),
        ("await trio.sleep(0.1)", 1),
        ("await pilot.pause(0.1)", 1),
        ("threading.Timer(0.2, put).start()", 1),
        ("self.page.wait_for_timeout(50)", 1),
        ("from tests.support.waiting import elapsed, wait_until", 1),
        ("await pilot.pause(); session.pause(3)", 0),
        ("await trio.sleep(5); MockClock()", 0),
        ("program = 'time.sleep(600)'", 0),
    ],
)
def test_another_way_to_wait_is_detected(source, count):
    assert len(list(other_ways_to_wait("test_new.py", source))) == count
