"""The chapters' transcripts run in place: the prompt prints what the text says."""

import json
import re
from dataclasses import asdict, replace

import pytest

from learnetcd.view_model.transcript_format import match_output, parse_steps
from learnetcd.views.widgets.stage_bridge import StageBridge
from learnetcd.views.widgets.transcript import Transcript
from learnetcd_book import frames, in_page
from learnetcd_lessons.content.chapter import Chapter, chapter_by_number, chapters
from learnetcd_lessons.content.lesson import TerminalPart
from learnetcd_lessons.content.transcripts import transcript_number, transcripts
from learnetcd_lessons.jupyter.cells import Lesson

TRANSCRIPTS = {
    f"{chapter.number}-{transcript_number(chapter, part)}": (part, transcript)
    for chapter in chapters()
    for part, transcript in transcripts(chapter).items()
}

GOAL_SOLUTIONS = {
    "10-2": ["get color --rev=2", "get web --rev=9", "compaction 5", "get color --rev=4"],
    "10-3": ["etcdctl txn -i", 'mod("web") = "6"', "", "put web oak+elm+ash", "", ""],
    "11-1": ["watch color --rev=2", "watch --prefix web/", "put web/a 1"],
    "15-1": ["id=$(lease grant 5 | cut -d' ' -f2)", "put --lease=$id x 1", "sleep 6"],
    "15-3": ["Oak$ etcdctl put prices friday"],
}
"""What reaches all goals of a transcript, after its own commands."""


def type_line(bridge: StageBridge, line: str) -> dict[str, str]:
    """Type a line as a browser does, and return what each terminal prints, without hints."""
    known = len(bridge.controller.prompt.lines())
    bridge.handle_message({"stage": {"do": "run", "words": line}})
    printed: dict[str, str] = {}
    for kind, text, label in bridge.controller.prompt.lines()[known:]:
        if kind in ("output", "error") and text:
            name = label.removesuffix(": ")
            printed[name] = f"{printed.get(name, '')}{text}\n"
    return printed


def check_transcript(bridge: StageBridge, transcript: Transcript, text: str) -> None:
    """Press Enter for each step of a transcript, and compare the output with its text."""
    ids: dict[str, str] | None = {}
    terminals = [line.partition("$ ")[0] for line in transcript.earlier if "$ " in line]
    for position, step in enumerate(parse_steps(text, terminals)):
        state = bridge.prompt.state()
        assert (state["position"], state["is_next_ready"]) == (position, True)
        printed = type_line(bridge, state["commands"][position])
        printed[step.terminal] = printed.pop("", "") + printed.get(step.terminal, "")
        for name in {*printed, *step.output}:
            expected, found = step.output.get(name, []), printed.get(name, "")
            if "".join(expected).startswith("Error: "):  # a chapter omits the client's log lines
                found = "".join(found.splitlines()[-1:])
            ids = match_output(expected, found, ids or {}, step.text)
            assert ids is not None, f"{step}\n{name} prints:\n{found}"


@pytest.mark.parametrize("name", TRANSCRIPTS)
def test_the_prompt_prints_what_the_chapter_says(name: str):
    part, transcript = TRANSCRIPTS[name]
    bridge = StageBridge.for_transcript(transcript)
    check_transcript(bridge, transcript, part.text)
    assert not any(goal.is_reached for goal in bridge.stage.goals())
    for command in GOAL_SOLUTIONS.get(name, []):
        type_line(bridge, command)
    assert [goal.is_reached for goal in bridge.stage.goals()] == [True] * len(part.goals)


def txn(compare: str, value: str) -> list[str]:
    return ["etcdctl txn -i", *[compare] * bool(compare), "", f"put web {value}", "", ""]


LEASED = ["id=$(lease grant 3 | cut -d' ' -f2)", "put a b --lease=$id"]
ATTEMPTS = [
    ("10-2", ["get --prefix col --rev=2", "compaction 3", "get color --rev=2"], "✓○?"),
    ("10-3", ["put web oak+elm+ash"], "?"),
    ("10-3", ["put web oak+ash"], "?"),
    ("10-3", txn("", "oak+elm+ash"), "?"),
    ("10-3", txn('version("other") = "0"', "oak+elm+ash"), "?"),
    ("10-3", txn('mod("web") = "4"', "oak+elm+ash"), "?"),
    ("10-3", txn('version("web") > "0"', "oak+ash+elm"), "✓"),
    ("11-1", ["watch --prefix col --rev=1"], "✓✓"),
    ("11-1", ["watch --prefix web/"], "○?"),
    ("15-1", ["lease grant 5", "sleep 6"], "?○"),
    ("15-1", LEASED, "✓?"),
    ("15-1", [*LEASED, "lease revoke $id", "sleep 6"], "✓○"),
    ("15-1", [*LEASED, "del a", "sleep 6"], "✓○"),
    ("15-1", [*LEASED, "sleep 6"], "✓✓"),
]
"""Each goal is then reached (✓), open (○), or open with a reason (?)."""


@pytest.mark.parametrize(("name", "lines", "expected"), ATTEMPTS)
def test_a_goal_judges_the_outcome_and_says_why_it_is_open(name, lines, expected):
    transcript = TRANSCRIPTS[name][1]
    bridge = StageBridge.for_transcript(transcript)
    for _ in transcript.commands if name.startswith("10") or name == "11-1" else ():
        bridge.prompt.run_next_command()
    for line in lines:
        type_line(bridge, line)
    goals = bridge.stage.goals()
    assert "".join("✓" if one.is_reached else "?" if one.why else "○" for one in goals) == expected


@pytest.mark.parametrize("number", [10, 11, 15])
def test_the_chapters_on_the_v3_api_need_no_terminal(number: int):
    chapter = chapter_by_number(number)
    parts = [part for part in chapter.body() if isinstance(part, TerminalPart)]
    for_etcdctl = [part for part in parts if "etcdctl" in part.text]
    assert for_etcdctl
    assert for_etcdctl == [*transcripts(chapter)]


@pytest.mark.parametrize(
    "obstacle",
    ["$ curl http://127.0.0.1:2379/health", "$ kill -9 $leader", "$ true\n# Ctrl+C in a terminal."],
)
def test_a_transcript_stays_printed_after_one_that_needs_real_members(
    obstacle: str, monkeypatch: pytest.MonkeyPatch
):
    texts = ("$ etcdctl put x 1\nOK", "$ etcdctl del x\n1", obstacle, "$ etcdctl get x")
    parts = [TerminalPart("alone", text) for text in texts]
    monkeypatch.setattr(Chapter, "body", lambda _: parts)
    found = transcripts.__wrapped__(chapter_by_number(10))
    assert [*found] == parts[:2]
    assert found[parts[1]].earlier == ("etcdctl put x 1",)


def test_the_next_command_waits_for_the_readers_own_and_returns_after_going_back():
    transcript = Transcript("Try it", ("etcdctl put x 1", "etcdctl del x"), ("etcdctl put y 1",))
    bridge = StageBridge.for_transcript(transcript)
    opening, positions = bridge.controller.session.view().step, []
    for line in ("etcdctl put x 1", "get y", "clear", "del x"):
        type_line(bridge, line)
        positions.append(bridge.prompt.state()["position"])
    assert positions == [1, 1, 1, 2]
    bridge.handle_message({"stage": {"do": "seek", "step": opening}})
    assert bridge.prompt.state()["position"] == 0


def test_a_transcript_runs_with_terminals_input_and_the_real_ids(monkeypatch: pytest.MonkeyPatch):
    first = "$ etcdctl lease grant 60\nlease 694d8f2b6c1e0a05 granted with TTL(60s)\nAnn$ watch k"
    second = (
        "Bob$ etcdctl txn -i\ncompares:\n>\nsuccess requests (get, put, del):\n"
        "> put k v --lease=694d8f2b6c1e0a05\n>\nfailure requests (get, put, del):\n>\n"
        "SUCCESS\nOK\nAnn: PUT\nAnn: k\nAnn: v\nAnn$ ^C\n"
        "$ etcdctl lease revoke 694d8f2b6c1e0a05\nlease 694d8f2b6c1e0a05 revoked\n$ get k"
    )
    parts = [TerminalPart("alone", text) for text in (first, second)]
    monkeypatch.setattr(Chapter, "body", lambda _: parts)
    transcript = transcripts.__wrapped__(chapter_by_number(10))[parts[1]]
    bridge = StageBridge.for_transcript(transcript)
    assert "694d" not in str(bridge.prompt.state()["commands"])
    check_transcript(bridge, transcript, second)


@pytest.mark.parametrize(("typed", "is_ready"), [("Ann$ txn -i", True), ("Eve$ txn -i", False)])
def test_enter_interrupts_only_a_transaction_of_the_transcript(typed: str, is_ready: bool):
    commands = ("Ann$ txn -i", "Bob$ put x 1", "> ", "> put x 2", "> ", "> ")
    bridge = StageBridge.for_transcript(Transcript("Try it", commands))
    type_line(bridge, typed)
    assert bridge.prompt.state()["is_next_ready"] == is_ready


def test_the_next_button_runs_the_next_command():
    bridge = StageBridge.for_transcript(Transcript("Try it", ("put x 1", "del x")))
    for _ in range(3):
        bridge.handle_message({"stage": {"do": "next"}})
    lines = [line["text"] for line in bridge.prompt.state()["lines"]]
    assert lines == ["$ put x 1", "OK", "$ del x", "1"]


def test_a_page_opens_a_transcript_from_its_json(monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setattr(in_page, "clusters", {})
    transcript = replace(TRANSCRIPTS["10-2"][1], commands=("get web",))
    in_page.reply(json.dumps({"cluster": 1, "transcript": asdict(transcript)}))
    message = {"stage": {"do": "run", "words": "get web"}}
    reply = json.loads(in_page.reply(json.dumps({"cluster": 1, "hears": message})))
    assert reply["shown"]["stage"]["prompt"]["lines"][-1] == {"kind": "output", "text": "oak"}


def test_a_notebook_opens_a_transcript_with_its_prompt():
    lesson = Lesson(10)
    prompt = lesson.transcript(1).shown["stage"]["prompt"]  # type: ignore[attr-defined]
    assert prompt["is_open"]
    assert prompt["commands"][0] == "etcdctl put color red"
    assert "There is no transcript 99" in repr(lesson.transcript(99))


@pytest.mark.parametrize(
    ("number", "name"), [(10, "asked_first"), (11, "silence"), (15, "delayed_write")]
)
def test_an_exercise_is_solved_by_typing_its_commands_at_the_prompt(number: int, name: str):
    lesson = Lesson(number)
    bridge = lesson.open(name)._display_().bridge
    solution = lesson.chapter.text(f"{name}/solution.txt").splitlines()
    commands = [line.lstrip("> ") for line in solution if not line.startswith("#")]
    for line in ("v3 pot S1 x=1", *commands):
        assert not bridge.script()["goals"][0]["is_reached"]
        type_line(bridge, line)
    script = bridge.script()
    assert script["goals"][0]["is_reached"]
    assert script["prompt"]["is_open"]
    _welcome, _command, mistake, *echoed = script["prompt"]["lines"]
    assert mistake["kind"] == "error"
    typed = [line["text"] for line in echoed if line["kind"] == "command"]
    assert [re.sub(r"^(\$|\w+ \w+>) ", "", line) for line in typed] == commands


def test_a_page_gets_the_id_that_its_picture_has_for_each_example(monkeypatch):
    monkeypatch.setattr(frames, "_as_script", lambda _name, run: run)
    _, lease = TRANSCRIPTS["15-1"]
    run = frames.transcript_script("15-1", lease, shows_result=True)
    real = int(run["ids"]["694d8f2b6c1e0a05"], 16)
    assert f"revoke lease {real:x}" in json.dumps(run["stage"]["beats"][0]["board"])


def test_a_page_opens_a_transcript_at_its_own_result(monkeypatch):
    monkeypatch.setattr(frames, "_as_script", lambda _name, run: run)
    _, prefixes = TRANSCRIPTS["10-4"]
    script = frames.transcript_script("10-4", prefixes, shows_result=True)["stage"]
    (beat,) = script["beats"]
    assert "team/bob" in json.dumps(beat["board"])
    assert (script["prompt"]["position"], script["prompt"]["lines"]) == (0, [])
