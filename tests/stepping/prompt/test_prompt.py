"""The etcdctl prompt on a simulated cluster."""

import random

import pytest

from learnetcd.stepping.prompt import Prompt, PromptLine, can_run
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.stage import Stage
from learnetcd.views.controller.controller import Controller


@pytest.fixture
def session():
    return Session.open()


@pytest.fixture
def prompt(session):
    return Prompt(session)


def output(prompt, *lines, kinds=("output", "error")):
    return [line.text for text in lines for line in prompt.run(text) if line.kind in kinds]


def leader_of(session):
    return world_queries.leader_of_latest_term(session.history.timeline.world)


def isolate_leader(session):
    leader = leader_of(session)
    session.cut(f"{leader}|{''.join(str(other) for other in (1, 2, 3) if other != leader)}")
    return leader


# --- commands -----------------------------------------------------------------------------------


def test_the_transcript_has_commands_and_their_output(prompt):
    prompt.run("etcdctl put x 1")
    prompt.run("get x --print-value-only")
    assert prompt.lines() == (
        PromptLine("command", "etcdctl put x 1", "$ "),
        PromptLine("output", "OK"),
        PromptLine("command", "get x --print-value-only", "$ "),
        PromptLine("output", "1"),
    )
    assert prompt.history == ("etcdctl put x 1", "get x --print-value-only")


def test_the_controller_shows_the_output_as_its_notice(session):
    controller = Controller(session)
    controller.do("etcdctl", "put x 1")
    assert controller.notice == "OK"


@pytest.mark.parametrize(
    ("line", "error", "hint"),
    [
        ("etcdctl gte x", 'Error: unknown command "gte"', "Did you mean 'get'?"),
        ("pt x", "pt: command not found", "Did you mean 'put'?"),
        ("timeout S1", "timeout: command not found", "Did you mean 'time out S1'?"),
        ("crsh s2", "crsh: command not found", "Did you mean 'crash S2'?"),
        ("undo", "undo: command not found", "go back to an earlier step"),
        ("reset", "reset: command not found", "go back to an earlier step"),
        ("set x 1", "set: command not found", "`export ETCDCTL_API=2`"),
        ("put x", "Error: put command needs", "Usage: etcdctl put <key>"),
        ("get x --rev=9", "future revision", "The latest revision is 1."),
        ("put x 1 --lease=694da2a7c73acb0b", "lease not found", "`lease list`"),
        ("get x --endpoints=10.0.0.9:2379", "deadline exceeded", "No member is at"),
        ("defrag --data-dir f", "works on files", "`learnetcd cluster`"),
        ("get x --user=ann", "cannot run on a simulated", "`learnetcd cluster`"),
        ("get x --sort-by -- --cacert=f", "cannot run on a simulated", "`learnetcd cluster`"),
        ("get x --sort-by -- --user=f", "checks passwords", "`learnetcd cluster`"),
        ("openssl x509", "command not found", "needs a real machine"),
    ],
)
def test_a_mistake_gets_an_error_and_a_hint(prompt, line, error, hint):
    lines = prompt.run(line)
    assert error in next(line.text for line in lines if line.kind == "error")
    assert lines[-1].kind == "hint"
    assert hint in lines[-1].text


def test_an_interactive_transaction_asks_for_each_part(prompt):
    asked = []
    for line in ("txn", 'version("x") = "0"', "", "put x 1", "", "get x", ""):
        result = output(prompt, line)
        asked.append(prompt.ps1)
    assert asked == [*["compares> "] * 2, *["success> "] * 2, *["failure> "] * 2, "$ "]
    assert result == ["SUCCESS", "", "OK"]


def test_ctrl_c_abandons_a_transaction_and_a_here_document(prompt):
    for first in ("txn -i", "txn <<EOF"):
        prompt.run(first)
        assert prompt.ps1 != "$ "
        prompt.run("^C")
        assert output(prompt, "put x 1") == ["OK"]


def test_a_put_at_an_isolated_leader_waits_and_times_out(session, prompt):
    prompt.run("put x 1")
    leader, sent_at = isolate_leader(session), session.history.timeline.world.now
    _, error, hint = prompt.run("put x 2")
    assert error.text == "Error: context deadline exceeded"
    assert hint.text.startswith(f"S{leader} cannot reach a majority.")
    assert session.history.timeline.world.now - sent_at >= 5_000
    assert f"You ask S{leader} to put x=2." in [beat.caption for beat in Stage(session).beats()]
    stale = f"get x --consistency=s --print-value-only --endpoints=S{leader}"
    assert output(prompt, "put x 3", stale) == ["OK", "1"]


def test_a_read_succeeds_once_a_crashed_leader_is_replaced(session, prompt):
    prompt.run("put x 1")
    session.crash(leader_of(session))
    assert output(prompt, "get x") == ["x", "1"]


def test_members_can_be_added_promoted_and_removed(session, prompt):
    prompt.run("member add m4 --learner --peer-urls=http://127.0.0.1:2390")
    assert output(prompt, "member list | tail -1") == [
        "4, started, S4, http://127.0.0.1:2390, http://127.0.0.1:2385, true"
    ]
    output(prompt, "member promote 4", "move-leader 4", "member remove 1")
    assert leader_of(session) == 4
    assert output(prompt, "member list | cut -d, -f1,6") == ["2, false", "3, false", "4, false"]


# --- jobs ---------------------------------------------------------------------------------------


def test_a_watch_reports_changes_until_it_is_killed(session, prompt):
    prompt.run("watch x")
    assert sorted(output(prompt, "put x 1")) == ["1", "OK", "PUT", "x"]
    assert output(prompt, "kill %1", "put x 2", "jobs") == ["OK"]
    assert not session.history.timeline.world.clients.watching


def test_a_watch_resumes_at_another_member_after_a_crash(session, prompt):
    prompt.run("watch x > events")
    session.crash(leader_of(session))
    assert output(prompt, "sleep 4; put x 1", "cat events") == ["OK", "PUT", "x", "1"]


def test_a_lease_lasts_while_it_is_kept_alive(session, prompt):
    prompt.run("id=$(lease grant 3 | cut -d' ' -f2); put x 1 --lease=$id; lease keep-alive $id")
    session.run_until("time 8 s")
    stage = Stage(session)
    while session.history.timeline.world.now < 12_000:
        stage.next()
    assert output(prompt, "get x")[-2:] == ["x", "1"]
    assert output(prompt, "^C", "sleep 5", "get x") == []


@pytest.mark.parametrize(("signal", "delay_s"), [("INT", 0), ("KILL", 4), ("STOP", 4)])
def test_a_lock_passes_on_when_it_is_released_or_its_lease_ends(prompt, signal, delay_s):
    prompt.run("lock --ttl 3 shop")
    assert output(prompt, "lock shop echo mine", "sleep 5") == []
    assert output(prompt, f"kill -{signal} %1") == ([] if delay_s else ["mine"])
    assert output(prompt, f"sleep {delay_s}") == (["mine"] if delay_s else [])


# --- the run ------------------------------------------------------------------------------------


def test_rewinding_hides_later_output_and_forgets_later_variables(session, prompt):
    prompt.run("x=old; watch x")
    step, before = session.view().step, prompt.lines()
    prompt.run("x=new; kill %1; put x 1")
    session.seek(step)
    assert prompt.lines() == before
    assert sorted(output(prompt, "put x $x")) == ["OK", "PUT", "old", "x"]
    session.undo()
    assert prompt.lines() == before


def test_a_shared_run_has_the_same_transcript_and_jobs(session, prompt):
    output(prompt, "put 'é \"' 1", "lock a", "lock a", "sleep 4", "txn", "", "", "get a", "")
    shared = Prompt(Session.load(session.share_code()))
    assert shared.lines() == prompt.lines()
    assert shared.run("kill %1") == prompt.run("kill %1")


def test_sharing_warns_about_a_typed_password(session, prompt):
    prompt.run("put user ann")
    assert not session.sharing_warning()
    prompt.run("get x --user ann:secret")
    assert session.sharing_warning()


LINES = (
    *("put x 1", "get x", "watch x", "lock a", "lock a -- sleep 1 &", "elect e me", "elect -l e"),
    *("lease grant 2", "lease keep-alive 1", "kill %1", "kill -9 %2", "kill -STOP %1", "^C", "^D"),
    *("txn", "", "sleep 1", "endpoint status", "member list", "move-leader 1", "compaction 2"),
    *("watch x -- echo changed", "endpoint hashkv", "defrag", "member remove 3", "cat", "'"),
)


@pytest.mark.parametrize("seed", range(4))
def test_random_lines_and_faults_replay_to_the_same_transcript(session, prompt, seed):
    choose = random.Random(seed)
    for _ in range(25):
        world, member = session.history.timeline.world, choose.randint(1, 3)
        match choose.randrange(12):
            case 0:
                (session.crash if world.alive(member) else session.restart)(member)
            case 1 if world.alive(member):
                (session.resume if world.paused(member) else session.pause)(member)
            case 2:
                session.seek(choose.randint(max(0, world.step - 40), world.step))
        prompt.run(choose.choice(LINES))
    replayed = Prompt(Session.of(session.recording()))
    assert replayed.lines_at(session.view().step) == prompt.lines()


# --- the picture --------------------------------------------------------------------------------


def test_the_picture_keeps_marking_a_historical_read(session, prompt):
    output(prompt, "put color blue", "del color", "get color --rev=2", "echo done")
    beat = Stage(session).view().beat
    assert beat.caption == "You read color=blue, as of revision 2."
    assert "read at 2" in [band.label for band in beat.board.bands]


def test_captions_address_the_user_in_the_second_person(session, prompt):
    prompt.run("put x 1")
    stage = Stage(session)
    stage.show("history")
    assert [beat.caption for beat in stage.beats()][-2:] == [
        "You send put x=1 to S2, and wait.",
        "S2 acknowledges put x=1 to you.",
    ]


def test_the_picture_shows_who_holds_a_lock_and_who_waits(session, prompt):
    output(prompt, "lock shop", "lock shop")
    description = Stage(session).view().beat.board.description
    assert "Job 1: holds the lock" in description
    assert "Job 2: waits in line" in description


# --- the shell ----------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ("x='a  b'; echo $x \"$x\" '$x' \\$x # comment", ["a b a  b $x $x"]),
        ("false && echo a || echo b; ! true; echo $?", ["b", "1"]),
        ("n=4; for i in $(seq 2); do echo $((n * i - 1)); done", ["3", "7"]),
        (
            "f() { if [ $1 -ge 2 ]; then echo big; else echo small; fi; }; f 1; f 2",
            ["small", "big"],
        ),
        ("echo a > f; echo b >> f; wc -l < f; tail -1 f", ["2", "b"]),
        ("x=1; cat <<EOF\n$x\nEOF\ncat <<'EOF'\n$x\nEOF", ["1", "$x"]),
        ("echo eA== | base64 -d", ["x"]),
        ("printf '\x1b[2J'", ["\\x1b[2J"]),
        ("echo a; fi", ["sh: syntax error near unexpected token `fi'"]),
        ("f() { f; }; f", ["sh: the commands are nested too deeply"]),
    ],
)
def test_the_shell_runs_common_constructs(prompt, line, expected):
    assert output(prompt, line) == expected


@pytest.mark.parametrize(
    "line", ["while true; do true; done", "x=a; while true; do x=$x$x; done", "sleep 1000000"]
)
def test_an_endless_command_ends_with_an_error(prompt, line):
    assert prompt.run(line)[-1].kind == "error"
    assert output(prompt, "put x 1") == ["OK"]


def test_completion_offers_verbs_flags_keys_and_leases(prompt):
    output(prompt, "put team/ann 1", "put teapot 2")
    lease = output(prompt, "lease grant 60")[0].split()[1]
    assert prompt.complete("etcdctl comp") == ("etcdctl compaction",)
    assert prompt.complete("echo; get te") == ("echo; get team/", "echo; get teapot")
    assert prompt.complete("get x --pre") == ("get x --prefix",)
    assert prompt.complete("lease revoke ") == (f"lease revoke {lease}",)


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ("lease=$(etcdctl lease grant 600 | cut -d' ' -f2)", True),
        ("etcdctl watch --rev=3 msg > events &", True),
        ("etcdctl txn <<EOF", True),
        ("etcdctl snapshot save backup.db", False),
        ("etcdctl put x $(hostname)", False),
        ("curl -s http://127.0.0.1:2379/health", True),
    ],
)
def test_can_run_accepts_only_lines_whose_commands_exist(line, expected):
    assert can_run(line) is expected
