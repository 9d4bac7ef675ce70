"""A transcript: commands that are ready at the prompt, for the reader to run one Enter at a time.

    transcript = Transcript("Revisions", earlier=("etcdctl put x 1",), commands=("etcdctl get x",))
    bridge = StageBridge.for_transcript(transcript)

It consists of plain values, so a web page can hand it to Python as JSON.
"""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from learnetcd.stepping.prompt import PromptLine
from learnetcd.stepping.session.run_tree import Origin, start_history
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.language.scene_file import parse
from learnetcd.view_model.transcript_format import COMMAND, INPUT, match_output, with_real_ids

PROFILE = "etcd-3.5"


@dataclass(frozen=True, slots=True)
class Transcript:
    """Commands for the prompt, and the cluster that they run on."""

    title: str
    commands: Sequence[str]
    """Each may begin with a terminal, as in `Ann$ `, or with `> ` if it is a line of input."""
    earlier: Sequence[str] = ()
    """The commands that have already run when the reader begins."""
    members: int = 1
    goals: Sequence[str] = ()
    """What else to try, as in the `goal` lines of a scene."""
    id_lines: Sequence[Sequence[str]] = ()
    """For each earlier command and each command, the lines of its output that contain IDs."""
    picture: str = "store"
    header: Sequence[str] = ()
    """More lines for the scene's header, such as a `question` or further `start` commands."""

    def open_session(self) -> Session:
        """Open a cluster that has a leader."""
        names = " ".join(f"S{number}" for number in range(1, self.members + 1))
        header = (
            f"title: {self.title}",
            "claim: The commands of a chapter run on a simulated cluster.",
            f"setup: members {names}",
            f"setup: profile {PROFILE}; api v3",
            f"picture: {self.picture}",
            "start: elect S1; settle",
            *self.header,
            *(f"goal: {goal}" for goal in self.goals),
        )
        scene = parse("transcript", "\n".join(header))
        return Session(start_history(scene.setup, Origin.of(scene)))

    def progress(self, lines: Iterable[PromptLine]) -> tuple[int, dict[str, str]]:
        """The index of the next command, and the real ID for each example ID seen so far.

        The lines are all that the prompt has shown, and may include the reader's own commands.
        IDs, such as a lease's, differ from those in the chapter. They are found by matching each
        command's output against its `id_lines`.
        """
        commands = [*self.earlier, *self.commands]
        position = 0
        ids: dict[str, str] = {}
        awaited: Sequence[str] = ()
        for kind, text, ps1 in lines:  # ps1 is the shell's prompt, such as `Ann$ `
            if kind == "command" and position < len(commands):
                next_command = with_real_ids(commands[position], ids)
                if _words(_as_transcript_line(ps1, text)) == _words(next_command):
                    awaited = self.id_lines[position] if self.id_lines else ()
                    position += 1
            elif kind == "output":
                for expected in awaited:
                    ids = match_output([expected], text, ids) or ids
        return max(0, position - len(self.earlier)), ids


def _as_transcript_line(ps1: str, text: str) -> str:
    """Write a typed line as it would appear in `Transcript.commands`."""
    if COMMAND.match(ps1):
        return ps1.removeprefix("$ ") + text
    return INPUT + text


def _words(line: str) -> list[str]:
    """The words of a command, without the optional `etcdctl`."""
    return [word for word in line.split() if word != "etcdctl"]
