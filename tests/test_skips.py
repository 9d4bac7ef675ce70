"""`conftest.py` fails a skipped test in CI, samples cases, and reports expensive tests."""

from pathlib import Path

import pytest

pytest_plugins = ["pytester"]

SKIPPING_TESTS = """
    import pytest

    def test_that_runs():
        pass

    def test_that_skips_itself():
        pytest.skip("tmux is missing")

    @pytest.mark.skipif(True, reason="not on this system")
    def test_that_is_marked():
        pass

    @pytest.mark.xfail(reason="known")
    def test_that_is_expected_to_fail():
        assert False
"""

SKIPPING_FILE = """
    import pytest

    pytest.importorskip("a_module_that_nobody_has")

    def test_that_is_never_seen():
        pass
"""


@pytest.fixture(autouse=True)
def our_conftest(pytester: pytest.Pytester) -> None:
    pytester.makeconftest(Path(__file__).with_name("conftest.py").read_text(encoding="utf-8"))


def test_a_skip_fails_in_ci_and_so_does_a_file_that_skips_itself(
    pytester: pytest.Pytester, monkeypatch: pytest.MonkeyPatch
):
    monkeypatch.setenv("CI", "true")
    pytester.makepyfile(test_one=SKIPPING_TESTS, test_another=SKIPPING_FILE)
    result = pytester.runpytest_subprocess("--continue-on-collection-errors")
    # pytest calls what fails before its test begins an error.
    result.assert_outcomes(passed=1, failed=1, errors=2, xfailed=1)
    for skipped, reason in (("itself", "tmux is missing"), ("marked", "not on this system")):
        line = f"*test_that_*{skipped} was skipped, which CI does not allow*{reason}*"
        result.stdout.fnmatch_lines([line])
    result.stdout.fnmatch_lines(["*test_another.py was skipped, which CI does not allow*"])


def test_a_skip_is_allowed_outside_ci(pytester: pytest.Pytester, monkeypatch: pytest.MonkeyPatch):
    monkeypatch.delenv("CI", raising=False)
    pytester.makepyfile(SKIPPING_TESTS)
    pytester.runpytest_subprocess().assert_outcomes(passed=1, skipped=2, xfailed=1)


def test_a_test_that_has_outgrown_its_tier_is_reported_and_passes(pytester: pytest.Pytester):
    pytester.makepyfile("""
        from tests.suite import tiers

        def test_cheap():
            pass

        def test_expensive():
            tiers.IS_LONG = False
            tiers.SLOW_LIMIT_S = -1
    """)
    result = pytester.runpytest_subprocess()
    result.assert_outcomes(passed=2)
    result.stdout.fnmatch_lines(["*::test_expensive has outgrown its tier*"])
    result.stdout.no_fnmatch_line("*::test_cheap has outgrown*")


def test_cpu_time_includes_fixtures_and_child_processes(pytester: pytest.Pytester):
    pytester.makepyfile("""
        import subprocess, sys, time
        import pytest
        from tests.suite import tiers

        tiers.IS_LONG = False
        tiers.SLOW_LIMIT_S = 0.2
        WORK = "import time\\nwhile time.process_time() < 0.3: pass\\nprint(flush=True)\\ninput()"

        def start_child():
            pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
            return subprocess.Popen([sys.executable, "-c", WORK], **pipes)

        @pytest.fixture
        def expensive_teardown():
            yield
            end = time.process_time() + 0.3
            while time.process_time() < end:
                pass

        @pytest.fixture(scope="module")
        def server():
            with start_child() as child:
                child.stdout.readline()
                yield
                child.communicate(b"\\n")

        def test_fixture(expensive_teardown):
            pass

        def test_ended_child():
            start_child().communicate(b"\\n")

        def test_running_child(server):
            pass

        def test_sharing_that_child(server):
            pass
    """)
    result = pytester.runpytest_subprocess()
    result.assert_outcomes(passed=4)
    names = ("fixture", "ended_child", "running_child")
    result.stdout.fnmatch_lines([f"*::test_{name} has outgrown its tier*" for name in names])
    result.stdout.no_fnmatch_line("*::test_sharing_that_child has outgrown*")


@pytest.mark.parametrize(
    ("options", "expected"),
    [
        ([], {"cheap", "case[0]", "case[1]"}),
        (["--periodic=exclude"], {"cheap", "case[0]"}),
        (["--periodic=only"], {"case[1]"}),
    ],
)
def test_the_two_runs_divide_the_tests(pytester: pytest.Pytester, options, expected):
    pytester.makepyfile(
        test_cases="""
        import pytest
        from tests.suite import tiers

        tiers.PERIODIC = ("test_cases.py::test_case",)
        tiers.NOT_PERIODIC = ("test_cases.py::test_case[0]",)

        @pytest.mark.parametrize("seed", range(2))
        def test_case(seed):
            pass

        def test_cheap():
            pass
    """
    )
    lines = pytester.runpytest_subprocess("--collect-only", "-q", *options).outlines
    assert {line.partition("::test_")[2] for line in lines if "::" in line} == expected


@pytest.mark.parametrize(("every_run", "passed"), [("", 3), ("1", 8)])
def test_only_make_long_runs_every_case(pytester: pytest.Pytester, monkeypatch, every_run, passed):
    monkeypatch.setenv("LEARNETCD_EVERY_RUN", every_run)
    pytester.makepyfile(
        test_cases="""
        import pytest
        from tests.suite import tiers

        tiers.SAMPLED = {"test_cases.py::test_seed": 3}
        tiers.LONG = ("test_cases.py::test_search",)

        @pytest.mark.parametrize("seed", range(7))
        def test_seed(seed):
            pass

        def test_search():
            pass
    """
    )
    pytester.runpytest_subprocess().assert_outcomes(passed=passed)
