"""The scenario language: its forms, and the messages about mistakes."""

from dataclasses import replace
from unittest.mock import Mock

import pytest

from learnetcd.errors import UserError
from learnetcd.stepping.simulator.language import corrections, scene_commands
from learnetcd.stepping.simulator.language.library import scene_names, scene_text
from learnetcd.stepping.simulator.language.scene_file import (
    InvalidSceneError,
    parse,
    parse_header,
    render,
)
from learnetcd.stepping.simulator.language.scene_runner import SceneRunner, play, play_unchecked
from learnetcd.stepping.simulator.setup import EXAMPLES, Setup
from learnetcd.stepping.simulator.statelines import state_lines
from learnetcd.stepping.simulator.step_sizes import StepSize
from learnetcd.stepping.simulator.world import World

HEAD = "claim: It is so.\ncites: Raft §5\ntopic: elections\n"


def scene(body: str, head: str = ""):
    return parse("mine", f"{HEAD}{head}\n{body}\n")


# --- acts -----------------------------------------------------------------------------------------


@pytest.mark.parametrize("form", scene_commands.FORMS, ids=lambda form: form.example)
def test_every_help_example_parses(form):
    assert scene_commands.parse(form.example).text == form.example


@pytest.mark.parametrize(
    ("typed", "sentence"),
    [
        ("pt S1 x=1", "Did you mean 'put S1 x=1'?"),
        ("put x=1", "For example: put S1 x=1."),
        ("v3 put S1 x", "For example: v3 put S1 x=1."),
        ("crash", "For example: crash S2, or crash S2 torn 3."),
        ("crash Sx", "For example: crash S2, or crash S2 torn 3."),
        ("rule own-trem off", "Did you mean 'own-term'?"),
        ("profile papr", "Did you mean 'paper'?"),
        ("run until leadr", "'leadr' is not a valid condition. Did you mean 'leader'?"),
        ("get S1 x sometimes", "For example: get S1 x."),
        ("put S1 d dir:on", "Did you mean 'put S1 d is_dir:on'?"),
        ("", "is not a valid command"),
    ],
)
def test_an_invalid_command_is_rejected_with_a_suggestion(typed, sentence):
    with pytest.raises(UserError) as raised:
        scene_commands.parse(typed)
    assert sentence in str(raised.value)


@pytest.mark.parametrize(
    ("typed", "sentence"),
    [
        ("deliver S1>S2", "No message is in flight on S1>S2."),
        ("release S1>S2 append", "No held AppendEntries is in flight"),
        ("cut 1|27", "1|23"),
        ("cut 1|1", "1|23"),
        ("restart S1", "S1 is already running."),
        ("crash S4", "There is no member S4."),
        ("sync S1", "does not have a pending fsync"),
    ],
)
def test_an_impossible_command_is_explained_and_changes_nothing(typed, sentence):
    world = World(Setup())
    before = world.digest()
    with pytest.raises(UserError) as raised:
        scene_commands.parse(typed).plan(world)
    assert sentence in str(raised.value)
    assert world.digest() == before


@pytest.mark.parametrize(
    ("typed", "expected"),
    [
        ("lease S1 list", "list leases"),
        ("auth S1 disable", "disable authentication"),
        ("user S1 delete ann", "delete the user ann"),
        ("user S1 grant-role ann clerk", "grant the user ann the role clerk"),
        ("user S1 revoke-role ann clerk", "revoke the role clerk from the user ann"),
        ("role S1 delete clerk", "delete the role clerk"),
        ("role S1 grant-permission clerk write a to c", "let the role clerk write a to c"),
        ("role S1 revoke-permission clerk a prefix", "revoke a* from the role clerk"),
    ],
)
def test_a_v3_command_submits_the_matching_request(typed, expected):
    [submit] = scene_commands.parse(f"v3 {typed}").plan(World(Setup()), StepSize.EFFECT)
    assert str(submit.request) == expected


def test_planning_changes_nothing():
    world = World(Setup())
    before = world.digest()
    assert scene_commands.parse("elect S1").plan(world)
    assert world.digest() == before


def test_a_command_includes_its_effects_unless_the_step_size_is_effect():
    campaign = scene_commands.parse("time out S1")
    world = World(Setup())
    assert [decision.text() for decision in campaign.plan(world)] == ["campaign S1", "sync S1"]
    assert [decision.text() for decision in campaign.plan(world, StepSize.EFFECT)] == [
        "campaign S1"
    ]


def test_run_for_a_duration_ends_at_that_time():
    world = World(Setup())
    for decision in scene_commands.parse("run 1234 ms").plan(world):
        world.decide(decision)
    assert world.now == 1234


def test_run_until_gives_up_on_a_condition_that_never_holds():
    world = World(Setup(members=(1, 2)))
    world.decide(*scene_commands.parse("crash S1").plan(world))
    with pytest.raises(UserError, match="never became true"):
        scene_commands.parse("run until leader").plan(world)


def test_settle_reports_the_ongoing_traffic_when_it_gives_up():
    runner = SceneRunner(Setup())
    for command in ("elect S1", "delay S1>S3 130000 130000", "put S1 x=1"):
        runner.execute(scene_commands.parse(command), StepSize.MESSAGE)
    with pytest.raises(
        UserError, match=r"never settled \(S1 is still sending to S3: AppendEntries t1 "
    ):
        runner.execute(scene_commands.parse("settle"), StepSize.MESSAGE)


# --- the head and the body ----------------------------------------------------------------------


@pytest.mark.parametrize("name", scene_names())
def test_a_scene_round_trips_through_parse_and_render(name):
    text = scene_text(name)
    assert render(parse(name, text).source) == text


@pytest.mark.parametrize(
    ("text", "sentence"),
    [
        ("clam: x\n", "line 1: 'clam: x' is not a valid header line. Did you mean 'claim'?"),
        ("claim\n", "line 1: 'claim' is not a valid header line."),
        ("claim:\n", "line 1: 'claim' has no value."),
        ("claim: A.\nclaim: B.\n", "line 2: 'claim' appears twice"),
        (f"{HEAD.replace('elections', 'electons')}", "Did you mean 'elections'?"),
        (
            f"{HEAD}grain: coarse\n",
            "line 4: The step size must be 'effect' or 'message', found 'coarse'.",
        ),
        (f"{HEAD}setup: timr S1 3\n", "'timr S1 3' is not a valid setup line"),
        (f"{HEAD}setup: profile papr\n", "Did you mean 'paper'?"),
        (f"{HEAD}setup: members S1 S8\n", "members from S1 to S7"),
        (f"{HEAD}start: elec S1\n", "line 4: 'elec S1' is not a valid command"),
        (f"{HEAD}\nput x=1\n", "line 5: 'put x=1' is not a valid command"),
        (f"{HEAD}\n> L t1\n", "line 5: Expected a state line such as '> S2 L t1 v2 c0 [x=1@1]'"),
        (f"{HEAD}\n! fine\n", "line 5: Expected '! safe' or '! violated: NAME', found '! fine'."),
        (f"{HEAD}\n= done\n", "line 5: Expected a request's result such as '= c1 done'"),
        (f"{HEAD}\n? S1 happy\n", "line 5: 'S1 happy' is not a valid condition"),
        ("", "needs a line 'claim: ...'"),
    ],
)
def test_an_invalid_line_is_reported_with_what_was_expected(text, sentence):
    with pytest.raises(InvalidSceneError) as raised:
        parse("mine", text)
    assert sentence in str(raised.value)
    assert str(raised.value).startswith("Scene mine, line ")


def test_a_user_scene_needs_only_a_claim_and_commands():
    for between in ("", "\n", "start: elect S1\n", "# my first scene\n\n"):
        mine = parse("mine", f"\n# mine\nclaim: It is so.\n{between}elect S1\nput S1 x=1\n")
        assert [command.text for command in mine.commands] == ["elect S1", "put S1 x=1"]


def test_all_errors_are_reported_at_once_with_their_lines():
    with pytest.raises(InvalidSceneError) as raised:
        parse(
            "mine",
            "topic: electons\n"
            "setup: members S1 S2; timr S1 3\n"
            "setup: profile papr\n"
            "start: elec S1; crsh S2\n"
            "\n"
            "settle\n"
            "put x=1\n"
            "? S1 happy\n",
        )
    errors = [line.partition(": ")[::2] for line in str(raised.value).split("\n")]
    assert [where for where, _ in errors] == [
        f"Scene mine, line {number}" for number in (1, 2, 3, 4, 4, 4, 7, 8)
    ]
    assert "'timr S1 3'" in errors[1][1]
    assert "Did you mean 'paper'?" in errors[2][1]
    assert "needs a line 'claim: ...'" in errors[5][1]


def test_the_command_list_is_shown_once_for_repeated_errors():
    with pytest.raises(InvalidSceneError) as raised:
        parse("mine", "claim: It is so.\n\nstep\njump\nsettl\nfly S1\n")
    message = str(raised.value)
    assert message.count("Choose from: apiserver, applier") == 1
    assert "found 'settl', expected 'settle'." in message
    assert message.endswith("line 6: 'fly S1' is not a valid command: unknown word 'fly'.")


def test_prose_is_refused_without_respelling_its_words_for_every_candidate(monkeypatch):
    search = Mock(wraps=corrections.get_close_matches)
    monkeypatch.setattr(corrections, "get_close_matches", search)
    prose = "Several members crash, and the remaining voters elect another leader."
    with pytest.raises(InvalidSceneError, match="line 3"):
        parse("mine", f"claim: It is so.\n\n{prose}\n")
    assert 0 < search.call_count < 5 * len(prose.split())


def test_a_user_scenes_claim_may_be_any_text():
    assert parse("mine", "claim: S1 wins\n\nelect S1\n").claim == "S1 wins"


def test_setup_accepts_a_member_count():
    assert scene("step", head="setup: members 5\n").setup == Setup(members=(1, 2, 3, 4, 5))


@pytest.mark.parametrize("example", EXAMPLES)
def test_every_setup_example_parses(example):
    assert Setup.parse([example])
    with pytest.raises(UserError, match=f"For example: .*{example}"):
        Setup.parse([f"{example.split(' ')[0]} a b c d e f"])


def test_control_characters_in_a_scene_are_escaped():
    assert scene("# \x1b[2J\tgone").body[0].text == r"\x1b[2J gone"


def test_listing_scenes_parses_only_their_headers():
    text = "# a note\nclaim: A claim.\ntopic: reads\nsetup: nonsense\n\nnonsense"
    assert parse_header(text) == {"claim": "A claim.", "topic": "reads"}


def test_comments_may_precede_the_claim():
    assert parse("mine", "# by Ada\n\nclaim: S1 wins\n\nelect S1\n").claim == "S1 wins"


def test_blank_lines_and_extra_spaces_are_ignored():
    assert [command.text for command in scene("\n  step   2 \n\n\n heal").commands] == [
        "step 2",
        "heal",
    ]


# --- playing -----------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("line", "found"),
    [
        ("> S1 F t0 v. c0 []", "S1 L t1 v1 c0 []"),
        (
            "| S1 becomes the leader of term 2 …",
            "S1 becomes the leader of term 1 with votes from S1 and S2.",
        ),
        ("? S2 leads", "the condition is false"),
        ("= c1 done", "found: nothing"),
        ("! violated: election safety", "safe"),
    ],
)
def test_a_mismatch_shows_the_actual_result(line, found):
    result = play(replace(scene(f"elect S1\n{line}"), strict=True))
    assert not result.ok
    assert found in str(result.mismatches[0])


@pytest.mark.parametrize(
    "line",
    [
        "> S1 L t1 …",
        "> S1 L ... []",
        "| S1 becomes the leader of term 1 …",
        "? S1 leads and not conflict",
        "! safe",
    ],
)
def test_expectations_may_be_partial(line):
    assert play(scene(f"elect S1\n{line}")).ok


def test_an_impossible_command_ends_the_scene():
    result = play(scene("deliver S1>S2\n> S1 L t1 v1 c0 []"))
    assert len(result.mismatches) == 1
    assert "No message is in flight" in str(result.mismatches[0])


def test_an_impossible_start_command_fails_the_scene():
    result = play(scene("! safe", head="start: crash S5\n"))
    assert "There is no member S5." in str(result.mismatches[0])


def test_an_unexpected_violation_fails_the_scene():
    text = scene_text("lost-vote").replace("! violated: election safety\n", "")
    assert "violated: election safety" in str(play(parse("mine", text)).mismatches[-1])


def test_expected_lines_are_rewritten_and_nothing_else():
    text = scene_text("first-leader")
    wrong = text.replace("> S2 L t1 v2", "> S2 L t9 v2").replace(
        "S2 leads term 1", "S2 leads term 3"
    )
    assert wrong != text
    assert play(parse("mine", wrong)).updated_text == text


def test_empty_expectation_lines_are_filled_in():
    result = play(scene("elect S1\n>\n|"))
    lines = result.updated_text.split("\n")
    assert "> S1 L t1 v1 c0 []" in lines
    assert "| S1 becomes the leader of term 1 with votes from S1 and S2." in lines


def test_commands_that_do_not_fit_another_setup_are_skipped():
    seen = []
    play_unchecked(
        scene("crash S5\nelect S1"),
        lambda runner, line, error: seen.append((error, state_lines(runner.world)[0])),
    )
    assert seen[1] == ("There is no member S5.", "S1 F t0 v. c0 []")
    assert seen[2] == ("", "S1 L t1 v1 c0 []")
