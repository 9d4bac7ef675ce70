"""The shell, completion and explanations, against a server of ours."""

import shutil
import subprocess

import pytest
from prompt_toolkit.application import create_app_session
from prompt_toolkit.completion import CompleteEvent
from prompt_toolkit.document import Document
from prompt_toolkit.input import create_pipe_input
from prompt_toolkit.output import DummyOutput

from learnetcd.etcd.etcdctl import endpoints, explain, settings, shell
from learnetcd.etcd.etcdctl.call import Call
from learnetcd.etcd.etcdctl.client import EndpointClient
from learnetcd.etcd.etcdctl.completion import SCRIPTS, candidates
from learnetcd.etcd.etcdctl.exchange import Response
from tests.etcd.etcdctl.running import CTL, environment, run
from tests.support.processes import OURS, Process


@pytest.fixture
def url(our_cluster):
    url = our_cluster.clients[0]
    run("--endpoints", url, "set", "/msg", "hello")
    run("--endpoints", url, "set", "/maps/one", "1")
    return url


def make_call(url):
    ctl_settings = settings.settings({"endpoints": url}, {})
    return Call(ctl_settings, {}, (), EndpointClient(ctl_settings), {"endpoints": url})


# --- the shell ----------------------------------------------------------------------------------


def test_shell_runs_stdin_lines_and_prints_their_curl_commands(url):
    lines = b"set /x 'a b'\nnosuch\nget /x --quorum\n\n# a comment\nget 'x\nshell\nexit\nget /x\n"
    result = run("--endpoints", url, "shell", stdin=lines)
    assert (result.code, result.out) == (0, "a b\na b\n")
    assert result.err.splitlines() == [
        f"curl -X PUT {url}/v2/keys/x -d value=a+b",
        "No help topic for 'nosuch'",
        f"curl '{url}/v2/keys/x?quorum=true&recursive=false&sorted=false'",
        "No closing quotation.",
        "You are already in the shell. Ctrl+D exits.",
    ]


def test_printed_curl_commands_perform_the_same_requests(url):
    lines = b"set '/q/a b' \"it's & <more>\"\nupdate '/q/a b' again --ttl 100\nrm -r /q\n"
    curl_lines = run("--endpoints", url, "shell", stdin=lines).err.splitlines()
    responses = [
        subprocess.run(["sh", "-c", f"{line} -s"], capture_output=True, check=True).stdout
        for line in curl_lines
    ]
    assert [response.partition(b'"action":"')[2][:3] for response in responses] == [
        b"set",
        b"upd",
        b"del",
    ]
    assert b"it's \\u0026 \\u003cmore\\u003e" in responses[0]


def test_interactive_shell_reads_lines_until_ctrl_d(url):
    with create_pipe_input() as keyboard:
        keyboard.send_text("get /msg\rls\r\x04")
        with create_app_session(input=keyboard, output=DummyOutput()):
            assert list(shell.read_prompt_lines(make_call(url))) == ["get /msg", "ls"]


def test_tab_completes_the_last_word_with_keys(url):
    completions = shell.make_completer(make_call(url)).get_completions(
        Document("get /m"), CompleteEvent()
    )
    assert [(found.text, found.start_position) for found in completions] == [
        ("/maps/", -2),
        ("/msg", -2),
    ]


# --- completion ---------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("line", "found"),
    [
        ("g", ["get"]),
        ("set", ["set", "setdir"]),
        ("member ", ["add", "list", "remove", "update"]),
        ("member re", ["remove"]),
        ("member list ", []),
        ("get --", ["--quorum", "--sort"]),
        ("--deb", ["--debug"]),
        ("-o json ge", ["get"]),
        ("--endpoints ", []),
        ("nosuch x", []),
        ("--nosuch x", []),
        ("get /ms", ["/msg"]),
        ("--debug set map", ["maps/"]),
        ("ls /maps/", ["/maps/one"]),
        ("ls /nowhere/", []),
        ("cluster-health ", []),
    ],
)
def test_verbs_flags_and_keys_are_completed(url, line, found):
    assert candidates(line, {"endpoints": url}) == found


def test_bash_completes_keys_of_the_cluster(url):
    source = (
        f'learnetcd() {{ {" ".join(CTL[:-1])} "$@"; }}; eval "$(learnetcd ctl completion bash)"; '
        f'COMP_LINE="learnetcd ctl --endpoints {url} get /m"; COMP_WORDS=($COMP_LINE); '
        "COMP_POINT=${#COMP_LINE}; _learnetcd; printf '%s\\n' \"${COMPREPLY[@]}\""
    )
    result = subprocess.run(
        ["bash", "-c", source], env=environment(), capture_output=True, text=True, check=True
    )
    assert result.stdout == "/maps/\n/msg\n"


def test_without_a_cluster_completion_finds_no_keys_and_does_not_wait():
    line = "learnetcd ctl --endpoints http://127.0.0.1:1 get /m"
    assert run("completion", "candidates", line) == (0, "", "")


def test_completion_prints_a_script_per_shell_and_rejects_others():
    for name, script in SCRIPTS.items():
        assert run("completion", name) == (0, script, "")
    assert run("completion", "tcsh") == (1, "", "Expected a shell: bash, zsh, fish.\n")


# --- explanations -------------------------------------------------------------------------------


def run_explained(url, *args):
    result = run("--endpoints", url, "--no-sync", "--explain", *args)
    return result.code, result.out, result.err


def test_explain_narrates_a_write_from_the_server_trace(url):
    code, out, err = run_explained(url, "set", "/told", "v", "--ttl", "100")
    assert (code, out) == (0, "v\n")
    first, *narration = err.splitlines()
    assert first == f"1. Request to {url}: PUT /v2/keys/told."
    assert "put /told=v" in narration[0]
    phrases = ["appends entry", "to its WAL", "safely on disk", "commits entry", "applies"]
    found = [
        next(index for index, line in enumerate(narration) if word in line) for word in phrases
    ]
    assert found == sorted(found)
    assert not any("became a Raft log entry" in line for line in narration)
    assert any("/told was created at" in line for line in narration)
    assert any("It expires at" in line for line in narration)
    assert narration[-1].endswith(
        "Watchers of /told and of its parent directories were notified: set."
    )


def test_escape_sequences_in_a_value_do_not_reach_the_terminal(url):
    err = run_explained(url, "set", "/told", "\x1b[2Jgone")[2]
    assert "/told=\\x1b[2Jgone" in err
    assert "\x1b" not in err


def test_explain_falls_back_to_headers_without_a_trace(url, monkeypatch):
    monkeypatch.setattr(explain, "TRACE_REQUEST_HEADERS", {})
    narration = run_explained(url, "set", "/told", "v")[2].splitlines()[1:]
    assert "This member is the leader of term" in narration[0]
    assert any("became a Raft log entry" in line for line in narration)
    assert narration[-1].endswith("were notified: set.")


@pytest.mark.parametrize("header", ["{", "7", "[7]", '[{"sentence": "x"}]', "null"])
def test_malformed_trace_is_ignored(header):
    response = Response(
        200, {"x-learnetcd-trace": header}, b"", endpoints.parse("http://127.0.0.1:1")
    )
    assert explain.extract_trace(response) == []


def test_rejected_request_is_explained_after_the_error(url):
    code, out, err = run_explained(url, "mk", "/msg", "v")
    assert (code, out) == (4, "")
    assert err.startswith("Error:  105: Key already exists (/msg)")
    assert "No watchers were notified." in err


def test_explain_distinguishes_local_and_quorum_reads(url):
    assert "from its own store" in run_explained(url, "get", "/msg")[2]
    assert "went through the Raft log" in run_explained(url, "get", "-q", "/msg")[2]


def test_auth_change_is_not_explained_as_a_membership_change(fresh_server_url):
    stderr = run_explained(fresh_server_url, "role", "add", "clerk")[2]
    assert "Users and roles are kept in a hidden part" in stderr
    assert "membership change" not in stderr
    assert (
        "rejected it (404). Nothing changed."
        in run_explained(fresh_server_url, "role", "get", "none")[2]
    )


def test_explain_sends_credentials_with_its_extra_requests(fresh_server_url):
    for line in ("user add root:secret", "auth enable"):
        assert run("--endpoints", fresh_server_url, *line.split()).code == 0
    root = ("--endpoints", fresh_server_url, "--no-sync", "--username", "root:secret", "--explain")
    result = run(*root, "set", "/told", "v")
    assert (result.code, result.out) == (0, "v\n")
    assert "put /told=v" in result.err
    assert result.err.endswith("were notified: set.\n")
    assert explain.TRACE_REQUEST_HEADERS == {"X-Learnetcd-Explain": "yes"}
    # In the shell, too, and nowhere else.
    result = run(*root, "shell", stdin=b"get /told\n")
    assert (result.code, result.out) == (0, "v\n")
    assert "secret" not in result.err


@pytest.fixture
def fresh_server_url(tmp_path):
    server = Process(OURS, tmp_path / "data").wait_until_ready()
    yield server.url
    server.stop()
    shutil.rmtree(server.data)


def test_shell_with_explain_needs_no_password(url):
    result = run("--endpoints", url, "--explain", "shell", stdin=b"get /msg\n")
    assert (result.code, result.out) == (0, "hello\n")
