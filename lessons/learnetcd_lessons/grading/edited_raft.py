"""Edits of the tiny edition's Raft: the run that an edit breaks, shown like the guided walk.

    {"raft": "walk"}                             the walk, with the runs of its suggested edits
    {"raft": "open"}                             the reader's text and ours
    {"raft": "save", "text": "..."}              keep the reader's text
    {"raft": "run", "text": "...", "round": 0}   run one round of the lab's tests on it

`learnetcd/views/widgets/player/raft_editor.js` sends these requests, from the site and from a
notebook.
"""

from dataclasses import replace
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from learnetcd.checks.raft_lab.cluster import Cluster, Event, Packet, Setup
from learnetcd.checks.raft_lab.film import Film, record, verdict
from learnetcd.checks.raft_lab.guard import Program
from learnetcd.checks.raft_lab.runner import Failure, first_failure, replay
from learnetcd.checks.raft_lab.stages import STAGES
from learnetcd.errors import UserError
from learnetcd.tiny.raft import MAX_ENTRIES
from learnetcd.util.edits import read_original
from learnetcd.util.source_lookup import find_module_file
from learnetcd.views.widgets.stage_script import build_film_script
from learnetcd_lessons.checks.breakpoints import muted
from learnetcd_lessons.content import walk
from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.content.editor import EDITS
from learnetcd_lessons.grading import folder

FILE = "edited_raft.py"
ORIGINAL = read_original(find_module_file("learnetcd.tiny.raft"))
TESTS = [test for tests in STAGES.values() for test in tests]
ROUNDS = [[replace(test, seeds=min(test.seeds, 2)) for test in TESTS], *STAGES.values()]
"""Each takes a few seconds. The first, with two seeds of every test, catches most edits."""
WALK = """timeout S1; RequestVote S1 S2; RequestVoteReply S2 S1; AppendEntries S1 S3;
    propose S1; AppendEntries S1 S2; AppendEntriesReply S2 S1; crash S1;
    timeout S3; RequestVote S3 S2; RequestVoteReply S2 S3; AppendEntries S3 S2"""
"""The walk's election, write and crash as events of the lab, which needs no trio."""
HARMLESS = (
    f"All {len(TESTS)} tests pass: no run that they try breaks this code. "
    "That is good evidence that it is correct, but not a proof."
)


def handle_request(lessons_dir: Path | None, request: dict[str, Any]) -> dict[str, object]:
    """The reply to one request. Without a lessons folder, the text is kept in the current one."""
    chapter = chapter_by_number(walk.CHAPTER)
    directory = folder.chapter_dir(lessons_dir, chapter) if lessons_dir else Path()
    path = directory / FILE
    if request["raft"] == "walk":
        return {"script": editable_walk()}
    if request["raft"] == "run":
        return run(request["text"], request["round"])
    if request["raft"] == "save":
        folder.write(path, request["text"])
        return {"is_saved": True}
    text = path.read_text("utf-8", "replace") if path.is_file() else ORIGINAL
    return {"text": text, "original": ORIGINAL}


def editable_walk() -> dict[str, Any]:
    """The walk's script, with the run that follows each suggested edit of one of its lines."""
    lines = "\n".join(step["line"] for step in walk.storyboard()["steps"])
    edits = [
        edit._asdict() | run(ORIGINAL.replace(edit.old, edit.new), number=0)
        for edit in EDITS
        if edit.old in lines
    ]
    return walk.script() | {"edits": edits}


def run(text: str, number: int) -> dict[str, Any]:
    """Run a round of the tests. The outcome is `broken`, `passed`, or `running` if more follow."""
    with TemporaryDirectory() as name, muted():
        path = Path(name, FILE)
        folder.write(path, text)
        try:
            program = Program.load(path, limits_loops=True)
        except UserError as error:
            return {"outcome": "broken", "message": f"The code does not load. {error}"}
        if failure := find_failure(program, number):
            ours = {line.strip() for line in ORIGINAL.split("\n")}
            edited = [line.strip() for line in text.split("\n") if line.strip() not in ours]
            script = script_of(record(program, failure, suspects=edited))
            return {"outcome": "broken", "message": verdict(failure), "script": script}
    next_round = number + 1
    if next_round == len(ROUNDS):
        return {"outcome": "passed", "message": HARMLESS}
    next_stage = list(STAGES)[number]  # round 1 tests the first stage
    progress = f"{next_stage} ({next_round} of {len(STAGES)})"
    return {"outcome": "running", "message": f"No failure yet. Trying random runs of {progress}…"}


def find_failure(program: Program, number: int) -> Failure | None:
    """Return a run that the edit breaks: the walk's if possible, or else one from this round."""
    setup = Setup(
        size=3, seed=0, has_log=True, max_entries=MAX_ENTRIES, prefix="S", checks_completeness=False
    )
    events = [walk_event(id_, *words.split()) for id_, words in enumerate(WALK.split(";"))]
    with program.watchdog():
        error = replay(Cluster(program, setup), events, None)
    if error and error.is_violation:
        test = replace(TESTS[0], name="an election, a write and a crash")
        return Failure(test, setup, events, None, error)
    failure = first_failure(program, ROUNDS[number])
    return with_walk_names(program, failure) if failure else None


def with_walk_names(program: Program, failure: Failure) -> Failure:
    """Rename the lab's m1 to S1, and so on, provided that the run still fails."""
    setup = failure.setup._replace(prefix="S")
    events = [renamed(event) for event in failure.events]
    goal = failure.goal
    if goal:
        goal = replace(goal, absent=goal.absent.replace("m", "S"))
    with program.watchdog():
        error = replay(Cluster(program, setup), events, goal)
    return Failure(failure.test, setup, events, goal, error) if error else failure


def walk_event(id_: int, kind: Any, name: str, receiver: str = "") -> Event:  # noqa: ANN401
    """An input for a member, or the delivery of its latest message of some kind."""
    if receiver:
        # No event has the ID -1, so the cluster looks for a message of this kind on this link.
        packet = Packet(cause=-1, sender=name, receiver=receiver, kind=kind, number=0)
        return Event(id_, "deliver", receiver, packet)
    return Event(id_, kind, name, command="x=1")


def renamed(event: Event) -> Event:
    """The same event, with the lab's m1 as S1."""
    name = f"S{event.member[1:]}"
    packet = event.packet
    if packet:
        packet = packet._replace(sender=f"S{packet.sender[1:]}", receiver=name)
    return event._replace(member=name, packet=packet)


def script_of(film: Film) -> dict[str, Any]:
    """Return the script from which a browser plays a film.

    It opens on the first mistake, or else on the code that the verdict blames.
    """
    blamed_code = film.beats[-1].code
    number = next(index for index, beat in enumerate(film.beats) if beat.code is blamed_code)
    beats = [replace(beat, why="") for beat in film.beats]
    if film.rule:
        beats[-1] = replace(beats[-1], why=f"The broken rule is in {film.rule}")
    advice, _, _ = film.advice.partition("\nReread")  # without the suggested reading
    beats[number] = replace(beats[number], why=advice)
    layout = {"number": number, "is_guided": True, "layers": ["timers", "logs", "disks"]}
    return build_film_script("The edited code", beats) | layout
