"""The command itself: it tells what kubectl does, and `t` opens that in the TUI.

The members run freely. The user kills them from another terminal, and restarts them with Enter.
"""

import os
import subprocess
import sys
import termios
import time
import tty
from collections import deque
from collections.abc import Iterable, Iterator
from contextlib import ExitStack, closing, contextmanager, suppress
from datetime import datetime
from pathlib import Path
from select import select
from textwrap import indent, wrap
from typing import NoReturn

from platformdirs import user_state_path

from learnetcd.errors import UserError
from learnetcd.etcd.server.local.control_plane import POLL_S
from learnetcd.etcd.server.local.temporary_folder import TemporaryFolder
from learnetcd.etcd.server.local.tiny_kubernetes import find_leader, record_run, require_running
from learnetcd.tiny_judge.implementation import load
from learnetcd.tiny_judge.replay import Step
from learnetcd.tiny_stepper.frontends.kubectl.comparison import find_difference
from learnetcd.tiny_stepper.frontends.kubectl.live.recorder import DELAY_S
from learnetcd.tiny_stepper.frontends.kubectl.live.session import Session
from learnetcd.tiny_stepper.frontends.kubectl.outage.story import OF_MEMBERS, Outage
from learnetcd.tiny_stepper.frontends.kubectl.recording import read_recording, write_recording
from learnetcd.tiny_stepper.frontends.kubectl.story import Narrator
from learnetcd.tiny_stepper.frontends.kubectl.vocabulary import Vocabulary
from learnetcd.util.edits import FOLDER
from learnetcd.util.platforms import shell_command

RECORDING_FILE = "kubectl-{:%Y%m%d-%H%M%S-%f}.jsonl.gz"
MAX_HELD_LINES = 200
"""How much of the story is told late, after the TUI has closed."""
WIDTH = 79
QUIET_S = 1
"""After this long without a request, a command's story is over."""
OPEN_KEY = b"t"
OPEN_HINT = "Press t to step through this in the TUI."

SUGGESTIONS = """
Kubernetes is running on {name}. Try this in another terminal:

  alias kubectl={kubectl}
  kubectl create deployment web --image=nginx
  kubectl create deployment web --image=nginx   # a transaction's condition fails
  kubectl scale deployment web --replicas=3
  kubectl delete pods --all
  kill -9 {pid}   # the leader, {leader}. The others are {others}.
  kill -9 {second}   # now the quorum is lost. Try a write and a read.

What each command does to etcd appears here. Ctrl+C stops everything.
"""
WRONG = """
The store of {name} responds wrongly to a recording of Kubernetes:

{report}

To see it line by line: {command}
Kubernetes starts anyway, so that you can see the damage.
"""


def run(source: Path) -> int:
    """Run until Ctrl+C."""
    with suppress(KeyboardInterrupt), ExitStack() as stack:
        folder = TemporaryFolder()
        stack.callback(folder.release_and_remove)
        session = stack.enter_context(closing(Session(folder.path, source, output="terminal")))
        console = Console(session)
        is_right = console.check()
        print("Starting three members and Kubernetes, which takes about 15 s ...", flush=True)
        session.start()
        suggestions = _suggest(session)
        console.ending = f"The store of {console.name} is wrong, so this run does not count."
        if is_right:
            console.ending = f"Kubernetes has run on {console.name}."
            if record_run(session.members.source):
                console.ending += " For your next step: learnetcd lesson"
        try:
            print(suggestions, flush=True)
            with _single_keys():
                console.supervise()
        except KeyboardInterrupt, SystemExit:  # the command turns signals into `SystemExit`
            with suppress(OSError):  # the terminal may be gone
                console.finish()
            raise
    return 0


def _suggest(session: Session) -> str:
    members = session.members
    while not (leader := find_leader(members)):
        require_running(members)
        time.sleep(POLL_S)
    pids = {name: process.pid for name, process in members.processes.running.items()}
    return SUGGESTIONS.format(
        name=members.source.name,
        kubectl=session.plane.kubectl,
        leader=leader,
        pid=pids.pop(leader),
        second=next(iter(pids.values())),
        others=" and ".join(f"{name} ({pid})" for name, pid in pids.items()),
    )


@contextmanager
def _single_keys() -> Iterator[None]:
    """Let a key arrive without Enter."""
    with ExitStack() as stack:
        if sys.stdin.isatty():
            stack.enter_context(suppress(termios.error))  # the terminal may be gone
            stack.callback(termios.tcsetattr, sys.stdin, termios.TCSANOW, tty.setcbreak(sys.stdin))
        yield


class Console:
    """What the user sees and presses while Kubernetes runs."""

    def __init__(self, session: Session) -> None:
        self._session = session
        self._source = session.members.source
        self.name = self._source.name
        self.ending = ""
        vocabulary = Vocabulary(knows_code=bool(load(self._source).edited))
        self._narrator = Narrator(vocabulary.explain)
        self._outage = Outage()
        self._path = user_state_path("learnetcd") / RECORDING_FILE.format(datetime.now())
        self._has_story = False
        self._has_news = False
        """Whether a line has been printed since the recording was last saved."""
        self._reported = {""}  # a bug in the store stops all three members at the same line

    def check(self) -> bool:
        """Return whether the store is right, as far as the bundled recording can tell."""
        difference = find_difference(read_recording(), load(self._source))
        if difference and difference.has_other_snapshots:
            print(f"{self.name} has its own format for snapshots, so its store was not checked.")
            return True
        if difference:
            command = shell_command("learnetcd", *self._tui("--scenario", "kubectl"))
            report = indent(str(difference), "  ")
            print(WRONG.format(name=self.name, report=report, command=command))
        return difference is None

    def supervise(self) -> NoReturn:
        """Tell the story, report the members that exit, and obey the keys."""
        inputs = [sys.stdin]
        while True:
            self._session.plane.check()
            self._print(self._follow())
            if self._has_news and self._session.recorder.is_quiet_for(QUIET_S):
                self._print(self._narrator.count_folded())
                if self._save() and sys.stdin.isatty():
                    print(f"  {OPEN_HINT}\n", flush=True)
            self._report_exits()
            if select(inputs, [], [], POLL_S)[0]:
                key = os.read(sys.stdin.fileno(), 1)
                if key == b"\n":
                    self._restart()
                elif key.lower() == OPEN_KEY:
                    self._open_tui()
                elif not key:
                    inputs = []  # stdin has ended

    def finish(self) -> None:
        """Keep the recording. The terminal may be gone, so that comes before any output."""
        self._has_story |= bool(list(self._follow(delay_s=0)) and self._outage.command)
        is_saved = self._save()
        print(f"\n{self.ending}", flush=True)
        if is_saved:
            command = shell_command("learnetcd", *self._tui("--replay", str(self._path)))
            print(f"To step through your commands again: {command}", flush=True)

    def _follow(self, delay_s: float = DELAY_S) -> Iterator[str]:
        for event in self._session.follow(delay_s):
            if isinstance(event, Step) and event.command:
                yield from self._narrator.tell(event)
            if news := self._outage.take(event):
                if news.topic not in OF_MEMBERS:
                    yield from self._narrator.announce(self._outage.command)
                yield news.text
                yield from wrap(news.reason, WIDTH, initial_indent="    ", subsequent_indent="    ")

    def _print(self, lines: Iterable[str]) -> None:
        for line in lines:
            print(line, flush=True)
            self._has_news = True
            self._has_story = bool(self._outage.command)

    def _save(self) -> bool:
        """Each run has a file of its own, unless it has had no command."""
        self._has_news = False
        if not self._has_story:
            return False
        try:
            self._path.parent.mkdir(parents=True, exist_ok=True)
            write_recording(self._session.tape.recording, self._path)
        except (OSError, UserError) as error:
            print(f"The recording was not saved: {error}", flush=True)
            return False
        return True

    def _open_tui(self) -> None:
        if not self._has_story:
            print("Run a kubectl command first.", flush=True)
        elif self._save():
            print("Opening the TUI ...", flush=True)
            command = [sys.executable, "-P", "-m", "learnetcd"]
            held = self._follow_during([*command, *self._tui("--replay", str(self._path))])
            print("Kubernetes is still running.\n", flush=True)
            if len(held) == MAX_HELD_LINES:
                print("Only the latest requests follow. Press t to see the others.", flush=True)
            self._print(held)

    def _follow_during(self, command: list[str]) -> deque[str]:
        """Keep recording while a program has the terminal. It reads the file, so do not save."""
        held: deque[str] = deque(maxlen=MAX_HELD_LINES)
        with subprocess.Popen(command) as program, ExitStack() as stack:
            stack.callback(program.terminate)  # if a signal ends this command
            while program.poll() is None:
                held.extend(self._follow())
                time.sleep(POLL_S)
        return held

    def _tui(self, *options: str) -> list[str]:
        copy = [] if self._source == FOLDER.resolve() else ["--tiny", str(self._source)]
        return ["tui", *copy, *options]

    def _report_exits(self) -> None:
        for name, error in self._session.members.collect_exits().items():
            if error not in self._reported:
                self._reported.add(error)
                print(f"\n{name} has failed:\n{indent(error, '  ')}\n")
            action = "Fix that, and press Enter" if error else "Press Enter"
            print(f"{name} has exited. {action} to restart it.", flush=True)

    def _restart(self) -> None:
        """The story goes on with the saved code once no member has the old code."""
        members = self._session.members
        if not members.processes.running:
            with suppress(UserError):  # the members will fail in the same way, and say why
                self._session.tape.reload(load(self._source))
        self._reported = {""}
        members.start()
