"""Lines that a reader pastes from a guide, or types from habit."""

import json
from dataclasses import replace

import pytest

from learnetcd.stepping.prompt import Prompt, PromptLine, is_scene_command
from learnetcd.stepping.prompt.cluster import etcdctl_lines
from learnetcd.stepping.prompt.tables import fit_tables
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.decisions import TypeLine
from learnetcd.util.text import printable

TLS = "--cacert=/pki/ca.crt --cert /pki/server.crt --key=/pki/server.key"
PROMPTS = (
    *("[root@node0 ~]#", "[ann@ip-10-0-0-1 etcd]$", "sh-4.2#", "bash-5.1$", "user@host:~$", "/ #"),
    *("root@k8s-1:/etc/kubernetes#", "(venv) ann@mac etcd %", "node1:~ #", "controlplane $", "%"),
    *("controlplane ~ \u279c ", "\u279c  ~", "\u276f", "master#"),
)


@pytest.fixture
def session():
    return Session.open()


@pytest.fixture
def prompt(session):
    prompt = Prompt(session)
    prompt.run("put a 1")
    return prompt


def texts(lines, *kinds):
    return [line.text for line in lines if line.kind in (kinds or ("output", "error"))]


@pytest.mark.parametrize(
    "line",
    [
        "sudo etcdctl get a",
        "$ etcdctl get a",
        "./etcdctl get a",
        *(f"{ps1} etcdctl get a" for ps1 in PROMPTS),
        "[root@node0 ~]#\n[root@node0 ~]# etcdctl get \\\n a",
        "$ sudo -E ETCDCTL_API=3 /usr/local/bin/etcdctl get a",
        "env ETCDCTL_API=3 etcdctl --endpoints=localhost:2379 get a",
        "time ETCDCTL_API=3 etcdctl get a",
        f"etcdctl --endpoints https://[::1]:2379 \\\n  {TLS} \\\n  get a",
        f"kubectl -n kube-system exec -it etcd-node1 -- etcdctl {TLS} get a",
        'docker exec etcd-gcr /bin/sh -c "ETCDCTL_API=3 /usr/local/bin/etcdctl get a"',
        "docker exec -it -e ETCDCTL_API=3 etcd etcdctl get a",
    ],
)
def test_a_wrapped_command_runs(prompt, line):
    assert texts(prompt.run(line)) == ["a", "1"]


def test_history_lists_the_lines_of_its_own_terminal(prompt):
    prompt.run("Ann$ get a\nclear")
    assert texts(prompt.run("history | head -2")) == ["    1  put a 1", "    2  clear"]


def test_the_maintenance_guide_compacts_to_the_current_revision(prompt):
    lines = prompt.run(
        'rev=$(ETCDCTL_API=3 etcdctl --endpoints=:2379 endpoint status --write-out="json" | '
        "egrep -o '\"revision\":[0-9]*' | egrep -o '[0-9].*')\ncompact $rev"
    )
    assert texts(lines) == ["compacted revision 2"]


def test_the_first_status_of_a_new_cluster_reports_no_error(session):
    rows = texts(Prompt(session).run("endpoint status"))
    assert len(rows) == 3
    assert "no leader" not in "".join(rows)


def test_tls_gets_one_note(prompt):
    prompt.run(f"get a --endpoints=https://127.0.0.1:2379 {TLS}")
    prompt.run("ETCDCTL_CACERT=/pki/ca.crt etcdctl get a")
    assert texts(prompt.lines()) == ["OK", "a", "1", "a", "1"]
    assert texts(prompt.lines(), "hint") == [etcdctl_lines.NO_TLS]


@pytest.mark.parametrize(
    ("line", "advice"),
    [
        ("etcdctl --endpoints=$ENDPOINTS get a", "$ENDPOINTS is not set"),
        ("etcdctl --endpoints=10.240.0.17:2379 endpoint health", "No member is at"),
        ("member remove <member id>", "<member id> is a placeholder"),
        ("get <key> --prefix", "<key> is a placeholder"),
        ("put “a b” 1", "curly quotes"),
        ("del a –prefix", "long dash"),
        ("# etcdctl get a", "is a comment"),
        ("get a*", "no wildcards"),
        ("get a -w json | jq length", "It has paths"),
        ("watch -n1 etcdctl get a", "To repeat a command"),
        ("sed 1d", "sort, uniq"),
        ("sudo systemctl stop etcd", "`stop S1`"),
        ("etcdutl defrag --data-dir S1.etcd", "type `defrag`"),
        ("ETCDCTL_USER=root etcdctl get a", "does not support ETCDCTL_USER"),
        ("ETCDCTL_ENDPOINTS=S2; get a", "only after `export`"),
        ("crash leader", "expected a fault such as `crash S1`"),
        ('put "x', 'Waiting for a closing ". Ctrl+C cancels'),
        ("put 'x\nhelp\nhelp", "Waiting for a closing '"),
        ("for i in 1 2; do put $i v", "Waiting for `done`"),
        ("kill -9 S1", "`crash S1` kills it"),
        ("ping S2", "endpoint health"),
        ("ps -o pid", "ps aux"),
        ("systemctl restart etcd@S1 --force-new-cluster", "`restart S1 FLAGS`"),
        ("sudo -u etcd ls", "-u has no effect"),
        ("txn <<EOF", "Waiting for the line EOF"),
    ],
)
def test_a_line_that_cannot_work_as_meant_gets_advice(prompt, line, advice):
    assert advice in "\n".join(texts(prompt.run(line), "hint", "error"))


@pytest.mark.parametrize(
    "line", ["put a ${x:-2}", 'put a "$(id)"', "id | put a", "printf %f 2 | cat | put a"]
)
def test_a_refused_line_stores_nothing(prompt, line):
    prompt.run(line)
    assert texts(prompt.run("get a")) == ["a", "1"]


@pytest.mark.parametrize(
    "line", ["put S1 x", "get S1", "watch S1", "compact 3", 'put "x', "snapshot save f", "delete x"]
)
def test_etcdctl_is_not_mistaken_for_a_scene_command(line):
    assert not is_scene_command(line)


def test_a_scene_command_that_etcdctl_would_accept_says_how_it_was_read(prompt):
    prompt.enter("get S1 x")
    assert "etcdctl get S1" in prompt.lines()[-1].text
    assert not is_scene_command("etcdctl get S1 x")


def test_an_entered_fault_is_displayed_and_can_be_recalled(prompt):
    prompt.enter("crash S1")
    prompt.enter("crash S1")
    assert texts(prompt.lines()[2:], "command", "error") == [
        *("crash S1", "crash S1", "S1 is down. Restart it first.")
    ]
    assert prompt.history[-1] == "crash S1"


@pytest.mark.parametrize("line", ["crash S2", "put S1 x=1", "elect S9", "elect S1 \x1b[2J%20"])
def test_a_recording_keeps_the_transcript_of_a_scene_command(session, prompt, line):
    prompt.enter(line)
    prompt.enter("get x")
    reopened = Session.of(session.recording())
    assert Prompt(reopened).lines_at(session.view().step) == prompt.lines()
    assert printable(line) in texts(prompt.lines(), "command")


def test_faults_are_commands_of_the_shell(session, prompt):
    assert texts(prompt.run("crash S1; partition 2|3; get a")) == [
        "Error: context deadline exceeded"
    ]
    assert texts(prompt.run("heal && restart S1\nsleep 5; get a")) == ["a", "1"]
    assert Prompt(Session.load(session.share_code())).lines() == prompt.lines()
    assert prompt.complete("crash S") == ("crash S1", "crash S2", "crash S3")


def test_a_read_that_misses_points_to_the_v2_store(session, prompt):
    session.act("v2 put S1 color=red")
    prompt.run("sleep 1")
    for line in ("get color", "get /color", "get co --prefix", "get '' --prefix --rev=1"):
        (hint,) = texts(prompt.run(line), "hint")
        assert texts(prompt.run(hint.split("`")[1])) == ["red"]
    assert texts(prompt.run("get size"), "hint") == []


def test_a_recorded_line_that_sent_nothing_does_not_run_later(session, prompt):
    recording, typed = session.recording(), TypeLine(json.dumps("sudo etcdctl put a 2"))
    opened = Session.of(replace(recording, decisions=(*recording.decisions, typed)))
    assert texts(Prompt(opened).run("get a")) == ["a", "1"]


@pytest.mark.parametrize(
    ("command", "title"), [("endpoint status", "IS LEADER"), ("member list", "IS LEARNER")]
)
def test_a_wide_table_is_narrowed_only_on_the_screen(prompt, command, title):
    lines = prompt.run(f"{command} -w table")
    assert lines[1].text.startswith("+--")
    header, *rows = texts(fit_tables(lines))
    assert len(rows) == 3
    assert max(map(len, [header, *rows])) <= 78
    assert {row[header.index(title) :].split()[0] for row in rows} <= {"true", "false"}
    assert fit_tables(lines, 400) == list(lines)
    assert fit_tables([PromptLine("output", lines[1].text)]) == [lines[1]]


def test_a_narrowed_table_shows_the_sizes_that_raised_an_alarm():
    prompt = Prompt(Session.open("on-call-no-space"))
    header, *rows, alarm = texts(fit_tables(prompt.run("endpoint status --cluster -w table")))
    assert all(title in header for title in ("DB SIZE", "IN USE", "QUOTA", "IS LEADER"))
    assert [row.count("500 kB") for row in rows] == [3, 3, 3]
    assert alarm == "ERRORS (every row): memberID:1 alarm:NOSPACE"
    assert '"DBSizeQuota" : 500000' in texts(prompt.run("endpoint status -w fields | grep Size"))


def test_words_that_etcdctl_ignores_are_named(prompt):
    lines = prompt.run("put tea green and hot --endpoints S1")
    assert any("'and hot'" in hint for hint in texts(lines, "hint"))


@pytest.mark.parametrize(
    "start",
    [
        "etcdctl txn -i\nmod(a) = 0\n",
        'Ann$ etcdctl txn -i\nmod("a") = "2"\nnonsense\nmod("b") = "0"\n',
        'etcdctl txn -i\n\nmod("a") = "2"\n',
        'etcdctl txn -i\nmod("a") = "9"\n\nset a 2\nget a',
        'etcdctl txn --wrong\nmod("a") = "2"\n',
        "etcdctl txn --wrong\n",
        "etcdctl txn -i\nmod a = 0\nmod b = 0\n",
        "etcdctl txn -i\nmod(a) = 0\n\nset a 2",
        "etcdctl txn -i\nmod(a) = 0\n# a comment\n\nsuccess requests (get, put, del):",
        'etcdctl tnx -i\nmod("a") = "2"\n',
    ],
)
def test_no_line_of_a_rejected_transaction_writes(prompt, start):
    for line in f"{start}\nput a x\n\nput a y\ndel a\n".split("\n"):
        prompt.enter(line)
    assert "`etcdctl put a x`" in " ".join(texts(prompt.lines(), "error"))
    assert texts(prompt.run("get a")) == ["a", "1"]
    assert texts(prompt.run("etcdctl put a x\nput a y")) == ["OK", "OK"]


@pytest.mark.parametrize(
    "earlier",
    [
        'txn\nmod("a") = "9"\n\n\n',
        "txn\n\nput b 1 --lease=7\n\n",
        "txn\n^C",
        "txn --help",
        "txn\nwrong\necho over",
        "get txn",
        "echo wrong | txn",
        "txn <<EOF\nwrong\nEOF",
    ],
)
def test_a_write_runs_after_a_transaction_that_has_left_no_lines(prompt, earlier):
    prompt.run(earlier)
    assert texts(prompt.run("put a 2")) == ["OK"]
