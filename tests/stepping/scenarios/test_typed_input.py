"""A typed line is read as it was meant, or rejected with the wrong word named."""

import re

import pytest

from learnetcd.errors import UserError
from learnetcd.stepping.simulator.language import conditions, scene_commands, time_commands
from learnetcd.stepping.simulator.language.scene_file import parse
from learnetcd.stepping.simulator.language.scene_runner import play
from learnetcd.stepping.simulator.setup import EXAMPLES, Setup
from learnetcd.stepping.simulator.step_sizes import StepSize
from learnetcd.stepping.simulator.world import World


def rejection(line: str) -> str:
    with pytest.raises(UserError) as rejected:
        parse("mine", f"claim: It is so.\n{'' if line.startswith('setup:') else chr(10)}{line}\n")
    return str(rejected.value)


@pytest.mark.parametrize(
    ("typed", "value"),
    [
        ("x=1 # the first write", "1"),
        ("x=1 ttl:5 # for a while", "1"),
        ("x = 5", "5"),
        ("x=#fff", "#fff"),
        ("x=C# is a language", "C# is a language"),
        ("x=hello world", "hello world"),
        ("x=please refresh", "please refresh"),
        ("x=note: see http://a at 10:30 as well", "note: see http://a at 10:30 as well"),
        ('x={"ttl": 1, "b": 2}', '{"ttl": 1, "b": 2}'),
        ("x=host=a port=1", "host=a port=1"),
        (r"x=issue \#5 in \temp", r"issue #5 in \temp"),
    ],
)
def test_a_put_value_is_parsed_as_intended(typed: str, value: str):
    for line in (f"put S1 {typed}", scene_commands.parse(f"put S1 {typed}").text):
        [submit] = scene_commands.parse(line).plan(World(Setup()), StepSize.EFFECT)
        assert (submit.request.path, submit.request.value) == ("/x", value)


@pytest.mark.parametrize("verb", ["put", "post"])
@pytest.mark.parametrize(
    "near_miss",
    [
        *("#first", "// first", "y=2", "ttl=5", "ttl 5", "ttl: 5", "ttl :5", "TTL:5", "tll:5"),
        *(
            "ttl5",
            "ttl:5s",
            "ttl:-1",
            "ttl:",
            "--ttl 5",
            "ttl:5 more",
            "prevValue=0",
            "prev-index:3",
        ),
        *("prev_exist:false", "prev_exist", "refresh", "dir:on", "lease=7", "as=alice"),
    ],
)
def test_mistyped_option_after_a_value_is_rejected_unless_escaped(verb: str, near_miss: str):
    assert repr(near_miss.split()[0]) in rejection(f"{verb} S1 x=1 {near_miss}")
    [submit] = scene_commands.parse(f"{verb} S1 x=1 \\{near_miss}").plan(
        World(Setup()), StepSize.EFFECT
    )
    assert submit.request.value == f"1 {near_miss}"


@pytest.mark.parametrize("form", scene_commands.FORMS, ids=lambda form: form.example)
def test_a_comment_may_follow_any_command(form):
    assert scene_commands.parse(f"{form.example}  # why; not").text == form.example


def test_a_comment_may_follow_the_other_lines_of_a_scene():
    text = (
        "claim: It is so.\nsetup: seed  2 # a; b\nstart: elect S1 # c; d\n\n"
        "put S1 x=1 # e\nsettle #f\n= c1 done # g\n? S2 stored 1 # h\n! safe # i\n"
    )
    result = play(parse("mine", text))
    assert (result.ok, result.checked) == (True, 3)


@pytest.mark.parametrize(
    ("typed", "meant"),
    [
        ("time out s1", "time out S1"),
        ("timeout 2", "time out S2"),
        ("Put s2 Key=Value", "put S2 Key=Value"),
        ("put S2 y 5", "put S2 y=5"),
        ("put y=5 S2", "put S2 y=5"),
        ("get s3 s1", "get S3 s1"),
        ("get S2 y quorm", "get S2 y quorum"),
        ("S3 crash", "crash S3"),
        ("cr\N{CYRILLIC SMALL LETTER A}sh S3", "crash S3"),
        ("drop s3 -> S1", "drop S3>S1"),
        ("cut S2|S1 S3", "cut 2|13"),
        ("partition S2 | S1 S3", "partition 2|13"),
        ("run 7 sec", "run 7 s"),
        ("v3 put S2 k = 4", "v3 put S2 k=4"),
        ("v3 put S2 k=4 lease=9", "v3 put S2 k=4 lease:9"),
        ("v3 txn S2 if verzion(k)=3 then put k=1", "version(k)=3"),
        ("run until S1 leeds", "S1 leads"),
        ("? S1 commitxed 7", "S1 committed 7"),
        ("setup: timer s3 9", "timer S3 9"),
    ],
)
def test_a_correction_keeps_the_member_the_key_and_the_numbers(typed: str, meant: str):
    assert f"Did you mean {meant!r}?" in rejection(typed)


@pytest.mark.parametrize(
    ("typed", "fault"),
    [
        ("crash S9", "There is no member S9"),
        ("crash Sx", "found 'Sx', expected a member"),
        ("put y=5", "expected a member (S1 to S7) after 'put'"),
        ("run 5", "expected 'ms' or 's' after '5'"),
        ("run 2 min", "found 'min'"),
        ("timer S2 -3", "found '-3'"),
        ("crash S2 now", "unexpected 'now'"),
        ("v3 put S2 k=1 lease:x", "found 'x' after 'lease:'"),
        ("put S1 x=1; settle", "'settle' looks like another command"),
        ("put S1 x=1 ttl:5 ttl:6", "ttl is given twice"),
        ("setup: link S1 S9 1 1", "no member S9"),
    ],
)
def test_an_uncorrectable_error_is_reported_without_a_suggestion(typed: str, fault: str):
    assert fault in rejection(typed)
    assert "Did you mean" not in rejection(typed)


LINES_WITH_NUMBERS = [
    *(
        form.example
        for form in scene_commands.FORMS
        if not form.example.startswith(("cut", "part"))
    ),
    *(f"? {form.example}" for form in conditions.FORMS),
    *(f"setup: {example}" for example in EXAMPLES),
    *("step 2", "next 2", "run 5 s", "put S1 x=a ttl:5 prev_index:3", "watch S1 x since:3"),
    *("v3 put S1 x=a lease:7", "v3 get S1 x revision:3", "v3 lease S1 grant 5 id:7"),
]


@pytest.mark.parametrize("digits", [21, 4500])  # `int` rejects more than 4,300 digits
def test_every_number_has_a_range(digits: int):
    tried = 0
    for line in LINES_WITH_NUMBERS:
        for number in re.finditer(r"(?:(?<=[ :])|(?<=\)=)|(?<= c))\d+", line):
            message = rejection(line[: number.start()] + "9" * digits + line[number.end() :])
            assert "must be from" in message or "not a valid setup line" in message, line
            tried += 1
    assert tried > 40


@pytest.mark.parametrize(
    "line", ["run 999999 s", "run 3600001 ms", "next 99999", "skew S1 0", "setup: knob tick_ms 0"]
)
def test_a_number_past_its_limit_is_rejected_before_anything_runs(line: str):
    assert "must be from" in rejection(line)


@pytest.mark.parametrize("line", ["run 600 s", "step 10000"])
def test_a_long_run_stops_at_the_step_limit(line: str, monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setattr(time_commands, "MAX_DECISIONS", 50)
    with pytest.raises(UserError, match="may take 50 steps"):
        scene_commands.parse(line).plan(World(Setup()))


def test_a_scene_may_be_typed_like_markdown():
    header = "---\nclaim: S2 is alone.\n---\n"
    scene = parse("mine", header + "```\n$ cut 2 | 13\n`elect S1`\n```\n===\n? S2.term == 0\n")
    assert [command.text for command in scene.commands] == ["cut 2 | 13", "elect S1"]
    assert play(scene).mismatches == []
    assert "Did you mean 'crash S1'" in rejection("- crash S1")
