"""`learnetcd check client`: the search, its story, and its messages for mistakes."""

import re
import shlex
from pathlib import Path
from textwrap import dedent, indent
from uuid import uuid4

import pytest
import trio

from learnetcd import UserError, check_client, cli
from learnetcd.recipes.demo.demos import DEMOS, read_use_file
from learnetcd.recipes.system.definition import System, read_system
from learnetcd.recipes.system.history import Fault
from learnetcd.tiny_stepper.frontends.uses.saved_client import read_client_run
from learnetcd.tiny_stepper.frontends.uses.search import FaultSearch
from learnetcd.tiny_stepper.frontends.uses.simulation import Simulation, simulated_sources
from tests.support.paths import ROOT
from tests.tiny_stepper.reported_client_bugs import BUGS, GIVEN_FAULTS

CRON = (ROOT / "examples/cron.py").read_text()
ASSERTION = CRON.splitlines()[-1].strip()


def edited(folder, old, new):
    assert old in CRON
    path = folder / "cron.py"
    path.write_text(CRON.replace(old, new))
    return path


def finished(search, **options):
    for _ in search.run(**options):
        pass
    return search.result


def test_the_command_tells_the_story_of_the_duplicate_invoice(capsys, monkeypatch, tmp_path):
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    assert cli.main(["check", "client", str(ROOT / "examples/cron.py")]) == 1
    story = capsys.readouterr().out
    assert story.startswith("BROKEN: no invoice is sent twice.\n1 fault is enough")
    steps = ["Ann calls Mailer.send(1)", "Ann is killed", "runs out", "Bob calls Mailer.send(1)"]
    assert sorted(steps, key=story.index) == steps
    saved, _, file = shlex.split(story.partition("learnetcd tui ")[2])
    run, warning = read_client_run(Path(saved), Path(file), None)
    assert (run.step.verdict.held, warning) == (False, "")


def test_an_idempotent_mailer_fixes_it(tmp_path):
    path = edited(tmp_path, "self.sent.append(day)", "self.sent = [*{*self.sent, day}]")
    assert str(check_client(path, runs=6)).startswith("KEPT in 6 runs")


def test_a_failure_is_shrunk_to_the_faults_that_it_needs():
    needed = Fault("kill", "Ann", "Ann calls Mailer.send(2)")
    needless = Fault("pause", "Bob", "The programs start", lasts_s=0.5)
    search = FaultSearch(read_system(ROOT / "examples/cron.py"))
    assert finished(search, suspect=(needless, needed)).plan == (needed,)


def test_a_notebooks_globals_are_a_system_and_a_bug_that_needs_a_fault_is_found():
    class Screen:
        async def show(self, text): ...

    async def work(etcd, screen, name):
        await etcd.put("x", "1", lease=await etcd.grant(2))
        await screen.show((await etcd.get("x")).value.upper())

    async def final_guarantee(etcd, screen):
        assert not await etcd.get("y")

    names = {"PROGRAMS": {"Ann": work}, "OUTSIDE": Screen, "final_guarantee": final_guarantee}
    report = check_client(names)
    assert not report.held
    assert "AttributeError" in str(report)
    assert "<iframe" in report._repr_mimebundle_()["text/html"]


def test_a_killed_program_runs_no_cleanup_and_a_paused_one_no_task():
    class Log:
        def __init__(self):
            self.times = []

        async def add(self):
            self.times.append(trio.current_time())

    async def work(etcd, log, name):
        try:
            await log.add()
            await trio.sleep(1)
        finally:
            with trio.CancelScope(shield=True):
                await log.add()

    async def final_guarantee(etcd, log):
        assert len(log.times) == 2, f"{len(log.times)} calls"

    names = {"PROGRAMS": {"Ann": work}, "OUTSIDE": Log, "final_guarantee": final_guarantee}
    assert check_client(names | {"FAULTS": ["pause"]}, runs=4).held
    assert "is killed" in str(check_client(names | {"FAULTS": ["kill"]}))


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        ("await trio.sleep(1)", "__import__('math').sqrt(-1)", r"line 32: ValueError"),
        ("import trio\n", "import time as trio\n", r"line 32: this blocks every program"),
        ("await trio.sleep(1)", "while True: pass", r"line 32: this loop never waits"),
        ("await trio.sleep(1)", "while True: await trio.sleep(0)", r"this loop never waits"),
        ("await mailer.send", "mailer.send", r"line 30: nothing happens without `await`"),
        ("async def send", "def send", r"line 30: .* `send` is not one"),
        (ASSERTION, "return len(mailer.sent) < 4", r"line 39: `guarantee` can never fail"),
        (ASSERTION, "if not mailer:\n        assert mailer", r"line 42: .* no run reached"),
        ("day > 3", "day > 0", r"no program called Mailer"),
        ("PROGRAMS =", "programs =", r"must define PROGRAMS"),
        (", name: str)", ")", r"`async def cron\(etcd, outside, name\)`"),
        ('"Bob"', '"S1"', r"reserved"),
        ("OUTSIDE = Mailer", "OUTSIDE = Mailer(", r"line 36: '\(' was never closed"),
    ],
)
def test_a_mistake_is_named(tmp_path, old, new, message):
    with pytest.raises(UserError, match=message):
        check_client(edited(tmp_path, old, new), runs=2)


@pytest.mark.parametrize("use", DEMOS)
def test_the_search_breaks_each_naive_use(use):
    result = finished(FaultSearch(read_use_file(use, naive=True), runs=30))
    assert result.verdict.held is False
    assert len(result.plan) <= 1


@pytest.mark.parametrize("use", DEMOS)
def test_a_long_search_breaks_no_recipe(use):
    result = finished(FaultSearch(read_use_file(use, naive=False), runs=150))
    assert result.verdict.held, result.plan


@pytest.mark.parametrize("bug", BUGS)
def test_the_search_finds_a_reported_bug_whose_fix_survives_the_same_faults(bug):
    search = FaultSearch(System("bug", lambda: bug(fixed=False), {}))
    result = finished(search, suspect=GIVEN_FAULTS.get(bug, ()))
    assert (result.verdict.held, bool(result.plan)) == (False, True)
    fixed = FaultSearch(System("fix", lambda: bug(fixed=True), {}), runs=2)
    assert finished(fixed, suspect=result.plan).verdict.held


def test_the_manuals_story_and_its_two_fixes_are_true(tmp_path):
    manual = (ROOT / "docs/your-client.md").read_text()
    program, story, send, final, *_ = re.findall(
        r"```(?:py|console)\w*\n(.*?)```", manual, re.DOTALL
    )
    path = tmp_path / "cron.py"
    path.write_text(program)
    assert str(check_client(path)).startswith(story.partition("\n")[2].strip())
    program = re.sub(r"    async def send.*\n.*\n", send, program) + final
    path.write_text(program)
    assert "every invoice is sent" in str(check_client(path)).partition("BROKEN")[2]
    election = re.search(r"    async with leading.*sleep\(1\)\n", program, re.DOTALL)[0]
    path.write_text(program.replace(election, "    while True:\n" + indent(election, "    ")))
    assert check_client(path, runs=40).held


def test_the_lock_of_chapter_15_has_two_bugs_which_its_solution_fixes(tmp_path):
    chapter = ROOT / "lessons/learnetcd_lessons/chapters/leases_locks_and_fencing_tokens/lesson.md"
    section = chapter.read_text().partition("## Your own lock")[2]
    code = re.search(r"python\n(.*?)lesson.check_client", section, re.DOTALL)[1]
    path = tmp_path / "mine.py"
    path.write_text(code)
    assert "gets its turn" in str(check_client(path)).splitlines()[0]
    code = code.replace('put("lock", name)', 'put("lock", name, lease=await etcd.grant(2))')
    path.write_text(code)
    assert str(check_client(path)).startswith("BROKEN: nobody overwrites")
    fence = re.search(r"only if `(.*?)`", section.partition("{fold}")[2])[1]
    path.write_text(code.replace("self.tokens.append", f"if {fence}: self.tokens.append"))
    assert check_client(path).held


def one_run(tmp_path, text, *plan):
    """The verdict and the story of a file under given faults."""
    path = tmp_path / "mine.py"
    path.write_text(f"import trio\n{dedent(text)}")
    simulation = Simulation(read_system(path), plan, simulated_sources(None, 1), 1)
    verdict = simulation.play()
    return verdict, [event.text for event in simulation.runner.events if not event.is_routine]


PRINTER = """
    class Printer:
        def __init__(self):
            self.users = set()

        async def add(self, name, method=None):
            self.users.add(name)
            await trio.sleep(1)
            self.users.remove(name)

    async def work(etcd, printer, name):
        await trio.sleep(DELAY_S if name == "Bob" else 0)
        names = set()
        names.add(name)
        await printer.add(name, method="laser")
        print("is done")
        print("leaves")

    def guarantee(printer):
        assert len(printer.users) < 2

    PROGRAMS, OUTSIDE, DELAY_S = {"Ann": work, "Bob": work}, Printer, 2
"""


def test_calls_that_overlap_break_a_guarantee(tmp_path):
    verdict, _ = one_run(tmp_path, PRINTER.replace("Printer, 2", "Printer, 0.5"))
    assert verdict.held is False


def test_the_outside_ends_a_call_whose_caller_is_dead(tmp_path):
    verdict, story = one_run(tmp_path, PRINTER, Fault("kill", "Ann", "Ann calls", delay_s=0.5))
    assert verdict.held
    assert "Ann is done" not in story


def test_a_paused_program_neither_prints_nor_ends(tmp_path):
    _, story = one_run(tmp_path, PRINTER, Fault("pause", "Ann", "Ann is done", lasts_s=0.5))
    assert story[story.index("Ann is paused") + 1].startswith("Ann resumes")
    assert "Ann leaves" in story


STORAGE = """
    from learnetcd.recipes.system import fault_of

    class Storage:
        async def write(self):
            pass

    async def work(etcd, storage, name):
        await storage.write()

    async def final_guarantee(etcd, storage):
        assert not fault_of("Ann")

    PROGRAMS, OUTSIDE, SECONDS = {"Ann": work}, Storage, 2
"""
CUT = Fault("cut", "Ann", "Ann is about to call", lasts_s=0.5)


def test_an_error_that_the_outside_raises_on_purpose_is_no_bug(tmp_path):
    verdict, story = one_run(tmp_path, STORAGE.replace("pass", "raise ValueError('stale')"), CUT)
    assert verdict.held
    assert "Ann exits with ValueError: stale, and is restarted" in story


def test_a_program_cannot_hide_a_bug_of_the_outside(tmp_path):
    catching = "try: await storage.write()\n        except Exception: return"
    with pytest.raises(UserError, match="line 7: NameError"):
        one_run(
            tmp_path, STORAGE.replace("pass", "typo").replace("await storage.write()", catching)
        )


def test_a_cut_does_not_outlive_its_time_or_its_program(tmp_path):
    assert one_run(tmp_path, STORAGE, CUT)[0].held
    kill = Fault("kill", "Ann", "Ann is cut off", lasts_s=1)
    assert "Ann can reach etcd again" in one_run(tmp_path, STORAGE, CUT, kill)[1]


@pytest.mark.parametrize(
    ("check", "message"),
    [
        ("await trio.sleep_forever()", "line 12: this still waits"),
        ("await etcd.get('x', revision=99)", "line 13: .*future revision"),
    ],
)
def test_a_final_guarantee_that_cannot_end_is_a_mistake(tmp_path, check, message):
    with pytest.raises(UserError, match=message):
        one_run(tmp_path, STORAGE.replace('assert not fault_of("Ann")', check))


def test_a_fault_strikes_at_a_call_with_a_random_argument():
    class Bank:
        def __init__(self):
            self.ids = []

        async def pay(self, id_):
            self.ids.append(id_)

    async def work(etcd, bank, name):
        await bank.pay(uuid4())

    def guarantee(bank):
        assert len(bank.ids) == 1

    names = {"PROGRAMS": {"Ann": work}, "OUTSIDE": Bank, "guarantee": guarantee}
    assert "Ann is killed" in str(check_client(names | {"FAULTS": ["kill"]}, runs=5))


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("self.sent = []", "self.sent = sent"),
        ("def __init__(self) -> None:", "sent = []\n    def f(self):"),
    ],
)
def test_a_notebooks_state_cannot_pass_from_one_run_to_the_next(tmp_path, old, new):
    path = tmp_path / "cell.py"
    path.write_text(CRON.replace("self.sent: list[int]", "self.sent").replace(old, new))
    names = {"sent": []}
    exec(compile(path.read_text(), path, "exec"), names)
    with pytest.raises(UserError, match="A run has changed `sent`"):
        check_client(names)


def test_a_neighboring_module_is_imported_afresh_for_each_run(tmp_path):
    (tmp_path / "ledger.py").write_text("SENT = []")
    system = read_system(
        edited(tmp_path, "import trio\n", "import trio\nfrom ledger import SENT\n")
    )
    assert system.execute()["SENT"] is not system.execute()["SENT"]
