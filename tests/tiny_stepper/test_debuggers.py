"""pdb and debugpy stop in a member's code and in a hook, but never in a replay."""

import json
import pdb
import subprocess
import sys
import threading
from bdb import BdbQuit
from itertools import count

import pytest

from learnetcd import TinyCluster, events
from learnetcd.cli import check_tiny, main
from learnetcd.tiny_stepper.frontends.scenarios.catalog import find_scenarios
from learnetcd.tiny_stepper.narration.code_view.code import DEBUGGED
from learnetcd.tiny_stepper.runs.run import open_run
from learnetcd.tiny_stepper.simulator import host
from learnetcd.util.debuggers import refusing_breakpoints
from tests.support.waiting import TIMEOUT_S
from tests.tiny_stepper.copies import copy_with, play_until

VOTE = 'can_vote = self.voted_for in ("", candidate)'
PROGRAM = """\
import sys
from learnetcd import TinyCluster

cluster = TinyCluster(sys.argv[1])
cluster.put("x", "1")
cluster.back()
cluster.put("x", "2")
print("read", cluster.get("x"))
"""


@pytest.fixture
def keyboard(monkeypatch):
    """The lines that the user is going to type. An exception among them is raised."""
    lines = []

    def read(_prompt):
        assert threading.current_thread() is threading.main_thread()
        if isinstance(line := lines.pop(0), BaseException):
            raise line
        return line

    monkeypatch.setattr("builtins.input", read)
    # pytest's own debugger would bypass `capsys`.
    monkeypatch.setattr(pdb, "set_trace", lambda: new_pdb().set_trace(sys._getframe(1)))
    return lines


def new_pdb():
    return pdb.Pdb(nosigint=True, readrc=False)


def with_breakpoint(tmp_path):
    return copy_with(tmp_path, "raft.py", {VOTE: f"breakpoint()\n        {VOTE}"})


def line_of_vote(folder):
    lines = (folder / "raft.py").read_text("utf-8").split("\n")
    return [line.strip() for line in lines].index(VOTE) + 1


def test_a_breakpoint_stops_once_for_each_call_and_not_in_a_replay(tmp_path, keyboard, capsys):
    cluster = TinyCluster(with_breakpoint(tmp_path))
    keyboard += ["p 'at', self.name", "n", "n", "p 'can', can_vote", "c", "c"]
    cluster.put("x", "1")
    printed = capsys.readouterr().out
    assert not keyboard
    assert "('at', 'S2')" in printed
    assert "('can', True)" in printed
    cluster.back()
    cluster.put("x", "2")
    assert cluster.get("x") == "2"
    assert [beat.code for beat in cluster._run.beats()].count(DEBUGGED) == 2


def test_a_breakpoint_stops_in_a_hook(keyboard, capsys):
    def hook(member, verb, subject):
        if subject == "leader":
            breakpoint()
            print("resumed")

    cluster = TinyCluster()
    cluster.on(hook)
    keyboard += [KeyboardInterrupt(), "p verb", "c"]
    cluster.wait_for_leader()
    assert capsys.readouterr().out.endswith("'becomes'\nresumed\n")


def test_a_kernels_idle_debugpy_does_not_swallow_a_breakpoint(tmp_path, keyboard, monkeypatch):
    def debugpy_breakpointhook():
        pass

    monkeypatch.setattr(sys, "breakpointhook", debugpy_breakpointhook)
    cluster = TinyCluster(with_breakpoint(tmp_path))
    cluster.on(events.BecameLeader, lambda _: breakpoint())
    keyboard += ["c", "c", "c"]
    cluster.put("x", "1")
    assert not keyboard
    assert sys.breakpointhook is debugpy_breakpointhook


def test_the_pdb_of_a_program_stops_in_its_members(tmp_path, keyboard, capsys):
    folder = copy_with(tmp_path, "raft.py", {})
    keyboard += [f"b {folder / 'raft.py'}:{line_of_vote(folder)}", "c", "p candidate", "c", "c"]
    debugger = new_pdb()
    program = PROGRAM.replace("sys.argv[1]", repr(str(folder)))
    try:
        debugger.run(program, {})
    finally:
        debugger.clear_all_breaks()
    printed = capsys.readouterr().out
    assert not keyboard
    assert "'S1'\n" in printed
    assert printed.endswith("read 2\n")


def test_a_pause_is_not_a_timeout(tmp_path, keyboard, monkeypatch):
    """The pause lasts for more polls than a blocked member gets."""
    polls = threading.Semaphore(0)
    is_in_debugger = host.is_in_debugger
    monkeypatch.setattr(
        host, "is_in_debugger", lambda frame: polls.release() or is_in_debugger(frame)
    )
    monkeypatch.setattr("builtins.wait_for_poll", polls.acquire, raising=False)
    cluster = TinyCluster(with_breakpoint(tmp_path))
    keyboard += [f"![wait_for_poll() for _ in range({host.IDLE_POLLS + 2})]", "c", "c"]
    cluster.put("x", "1")
    assert [member.role for member in cluster] == ["leader", "follower", "follower"]


@pytest.mark.parametrize("steps", [0, 40])  # the later ones pass an `await`
def test_quitting_ends_the_call_and_blames_no_member(steps, tmp_path, keyboard):
    cluster = TinyCluster(with_breakpoint(tmp_path))
    keyboard += ["s"] * steps + ["q"]
    with pytest.raises(BdbQuit):
        cluster.wait_for_leader()
    keyboard += ["c", "c"]
    cluster.put("x", "1")
    assert not cluster._run.moment.failures


def debug_program(tmp_path, typed):
    """Run the program in a process of its own, because these debuggers keep global state."""
    command = [sys.executable, "-c", PROGRAM, with_breakpoint(tmp_path)]
    return subprocess.run(
        command, input=typed, capture_output=True, text=True, timeout=TIMEOUT_S, check=False
    )


def test_quitting_pythons_own_pdb_ends_the_program(tmp_path):
    """From Python 3.14, `breakpoint()` reuses one debugger, which asks before it exits."""
    result = debug_program(tmp_path, "c\nq\ny\n")
    assert (result.returncode, result.stdout.count("(Pdb)")) == (1, 2)
    assert "RuntimeError" not in result.stderr


def test_ipython_steps_over_an_await_without_listing_what_it_skips(tmp_path, monkeypatch):
    monkeypatch.setenv("PYTHONBREAKPOINT", "IPython.core.debugger.set_trace")
    monkeypatch.setenv("IPYTHONDIR", str(tmp_path))
    printed = debug_program(tmp_path, "n\n" * 30 + "q\n").stdout
    assert printed.count("ipdb>") == 31
    assert "await" in printed
    assert "skipped" not in printed


@pytest.mark.parametrize(
    ("fault", "code", "announcement"),
    [
        ("", 0, "the first run that reaches your breakpoint (--scenario vote)"),
        # Only a random run has this limit.
        ("assert MAX_ENTRIES != 1", 1, "the failing run (--scenario random --seed 1)"),
    ],
)
def test_a_check_stops_in_one_run_after_its_verdict(
    fault, code, announcement, tmp_path, keyboard, capsys, monkeypatch
):
    monkeypatch.setattr(check_tiny, "SCENARIOS", find_scenarios("vote"))
    monkeypatch.setattr(check_tiny, "check_lab", lambda *_: 0)
    folder = copy_with(tmp_path, "raft.py", {VOTE: f"breakpoint(); {fault}\n        {VOTE}"})
    keyboard += ["q"]
    assert main(["check", "tiny", str(folder), "--seeds", "1"]) == code
    verdict, session = capsys.readouterr().out.split(f"Debugging {announcement}.")
    assert ("AssertionError" if fault else "no violation") in verdict
    assert "handle_vote_request()" in session
    assert not keyboard


def test_a_single_seed_stops_at_once_and_gives_no_verdict_after_quitting(
    tmp_path, keyboard, capsys
):
    keyboard += ["q"]
    assert main(["check", "tiny", str(with_breakpoint(tmp_path)), "--seed", "1"]) == 1
    assert "no verdict" in capsys.readouterr().out


def test_the_tui_names_a_way_to_stop(tmp_path, keyboard):
    run = open_run(with_breakpoint(tmp_path))
    with refusing_breakpoints("check tiny mine"):
        assert "pdb cannot run here" in play_until(run, "stop").caption
    assert "`learnetcd check tiny mine`" in run.view().beat.why


def test_debugpy_stops_once_for_each_call_and_not_in_a_replay(tmp_path):
    folder = copy_with(tmp_path, "raft.py", {VOTE: f"print('asked')\n        {VOTE}"})
    (tmp_path / "program.py").write_text(PROGRAM)
    launch = {"program": str(tmp_path / "program.py"), "args": [str(folder)]}
    source = {"path": str(folder / "raft.py")}
    stops = []
    printed = ""
    with DebugAdapter() as adapter:
        adapter.send("initialize", adapterID="test")
        adapter.send("launch", **launch, console="internalConsole", redirectOutput=True)
        while (message := adapter.receive()).get("event") != "terminated":
            body = message.get("body", {})
            match message.get("event") or message.get("command"):
                case "initialized":
                    breakpoints = [{"line": line_of_vote(folder)}]
                    adapter.send("setBreakpoints", source=source, breakpoints=breakpoints)
                    adapter.send("configurationDone")
                case "stopped":
                    thread = body["threadId"]
                    adapter.send("stackTrace", threadId=thread)
                case "stackTrace":
                    stops.append(body["stackFrames"][0]["name"])
                    adapter.send("continue", threadId=thread)
                case "output" if body["category"] != "telemetry":
                    printed += body["output"]
    assert stops == ["handle_vote_request"] * 2
    assert printed == "asked\nasked\nread 2\n"


class DebugAdapter:
    """debugpy, driven as an editor drives it: with the Debug Adapter Protocol."""

    def __enter__(self):
        command = [sys.executable, "-m", "debugpy.adapter"]
        self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self.numbers = count(1)
        self.timer = threading.Timer(TIMEOUT_S, self.process.kill)
        self.timer.start()
        return self

    def __exit__(self, *details):
        self.process.__exit__(*details)
        self.timer.cancel()

    def send(self, command, **arguments):
        request = {"seq": next(self.numbers), "type": "request", "command": command}
        data = json.dumps(request | {"arguments": arguments}).encode()
        self.process.stdin.write(b"Content-Length: %d\r\n\r\n%s" % (len(data), data))
        self.process.stdin.flush()

    def receive(self):
        length = int(self.process.stdout.readline().split()[1])
        self.process.stdout.readline()
        return json.loads(self.process.stdout.read(length))
