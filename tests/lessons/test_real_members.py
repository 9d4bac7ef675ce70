"""A notebook's terminal cells run on real members, in any order, and leave nothing behind."""

import os
import select
import signal
import sys

import pytest

from learnetcd.errors import UserError
from learnetcd.util import platforms
from learnetcd.view_model.transcript_format import match_output, parse_steps
from learnetcd_lessons.checks.servers import environment
from learnetcd_lessons.content.chapter import chapters
from learnetcd_lessons.content.transcripts import terminal_blocks
from learnetcd_lessons.jupyter import notebook
from learnetcd_lessons.jupyter.cells import Lesson
from learnetcd_lessons.jupyter.real_members.bash import Bash
from learnetcd_lessons.jupyter.real_members.members import Members
from learnetcd_lessons.jupyter.real_members.shell import Shell
from tests.suite.tiers import IS_LONG
from tests.support.waiting import TIMEOUT_S

PATIENT = {f"ETCDCTL_{kind}_TIMEOUT": f"{TIMEOUT_S}s" for kind in ("COMMAND", "DIAL")}


def terminal_cells(chapter):
    for block in terminal_blocks(chapter):
        (cell,) = notebook.part_cells(chapter, block)
        if cell["source"][0].startswith("lesson.terminal("):
            yield block, "".join(cell["source"])


@pytest.fixture
def open_lesson(request, monkeypatch):
    def open_lesson(number):
        lesson = Lesson(number)
        if not any("^Z" in block.text for block in terminal_blocks(lesson.chapter)):
            # No command is meant to time out.
            monkeypatch.setattr(
                f"{Members.__module__}.environment", lambda: environment() | PATIENT
            )
        request.addfinalizer(lesson._sessions.close)
        return lesson

    return open_lesson


@pytest.fixture
def shell():
    """A shell whose one member has not been started."""
    members = Members(1)
    yield Shell(members)
    members.close()


WITH_CELLS = [chapter.number for chapter in chapters() if any(terminal_cells(chapter))]


@pytest.mark.parametrize("number", ["run", *WITH_CELLS] if IS_LONG else ["run", 6])
def test_the_cells_print_what_the_chapter_says(number, open_lesson, capsys):
    lesson = open_lesson(number)
    for block, code in terminal_cells(lesson.chapter):
        exec(code, {"lesson": lesson})
        printed = capsys.readouterr().out
        assert "Warning" not in printed
        lines = printed.splitlines()
        for step in parse_steps(block.text):
            for expected in filter(None, step.output.get(step.terminal, [])):
                matches = (match_output([expected], line, {}) for line in lines)
                assert any(match is not None for match in matches), f"{expected}\n{printed}"


def test_only_a_cell_that_is_run_out_of_order_says_that_it_repeats_others(open_lesson, capsys):
    lesson = open_lesson("run")
    for block in (1, 2, 3, 4):  # the fourth returns to a single member
        lesson.terminal("true", block=block)
    in_order = capsys.readouterr().out
    lesson.terminal("true", block=4)
    again = capsys.readouterr().out
    for notice in ("(Repeating ", "are gone, with any keys"):
        assert notice not in in_order
        assert notice in again


def test_a_stored_notebook_that_has_a_v2_block_can_be_resumed(open_lesson, capsys):
    lesson = open_lesson("run")  # in 0.16.0, block 6 used v2, and block 9 named its revision
    ctl = f"learnetcd ctl --timeout={TIMEOUT_S}s --total-timeout={TIMEOUT_S}s"
    lesson.terminal(f"m1$ ^C\nm1$ etcd --enable-v2\n$ {ctl} mk /dir/k 1", block=6)
    assert capsys.readouterr().out.endswith("mk /dir/k 1\n1\n")
    lesson.terminal("etcdctl get orders -w fields | grep -w Revision", block=9)
    assert capsys.readouterr().out.endswith('"Revision" : 6\n')


def test_the_survivors_of_a_killed_member_serve_its_key(open_lesson, capsys):
    lesson = open_lesson(1)
    lesson.terminal("etcdctl put x kept\nm1$ ^\\")
    assert "m1 was killed" in capsys.readouterr().out
    lesson.terminal("etcdctl --endpoints=127.0.0.1:2381 get x")
    assert "get x\nx\nkept\n" in capsys.readouterr().out


def test_a_cell_that_runs_early_or_again_starts_from_the_earlier_blocks(open_lesson, capsys):
    lesson = open_lesson(6)
    for _ in range(2):
        lesson.terminal("grep -ao hello default.etcd/member/wal/*.wal\nrm -r default.etcd", block=2)
        assert "\nhello\n" in capsys.readouterr().out


def test_even_a_frozen_member_ends_with_a_kernel_that_cannot_clean_up(shell):
    list(shell.run("m1$ learnetcd serve\nm1$ ^Z"))
    members = shell.members
    members.processes.watchdog.stdin.close()  # as the death of this process would
    assert members.processes.running["m1"].wait(TIMEOUT_S) < 0
    members.processes.watchdog.wait(TIMEOUT_S)
    assert not members.keep_alive()
    members.close()
    assert not members.folder.exists()


def test_the_readers_own_shell_settings_have_no_effect(tmp_path, monkeypatch):
    history, marker = tmp_path / "history", tmp_path / "ran"
    history.write_text("ls\n" * 2000)
    (tmp_path / "startup").write_text(f"touch {marker}")
    settings = {
        "HISTFILE": str(history),
        "PROMPT_COMMAND": f"touch {marker}",
        "PS0": f"$(touch {marker})",
        "PS1": f"$(touch {marker})",
        "BASH_ENV": str(tmp_path / "startup"),
        "BASH_FUNC_echo%%": f"() {{ touch {marker}; }}",
        "SHELLOPTS": "history:noclobber",
    }
    for name, value in settings.items():
        monkeypatch.setenv(name, value)
    members = Members(1)
    try:
        *_, options = Shell(members).run("bash -c true\necho $-")
    finally:
        members.close()
    assert set(options).isdisjoint("mC")  # with job control, bash 3.2 keeps ^C from a command
    assert history.read_text() == "ls\n" * 2000
    assert not marker.exists()


def test_an_interrupted_cell_has_no_traceback(open_lesson, monkeypatch):
    def run(commands):
        yield commands
        raise KeyboardInterrupt

    lesson = open_lesson("run")
    monkeypatch.setattr(lesson._sessions, "run", run)
    with pytest.raises(UserError, match="Interrupted"):
        lesson.terminal("sleep 9")


def test_the_shell_keeps_its_variables_and_directory_and_takes_input(shell):
    list(shell.run("name='a b'\nmkdir inner\ncd inner\nsay() { echo \"$@\"; }"))
    *_, output = shell.run('$ say "$name" ${PWD##*/} $(cat)\n> typed')
    assert output == "a b inner typed"


@pytest.mark.parametrize(
    ("cell", "expected"),
    [
        ("ls no/such/folder\necho $(($? > 0))", "1"),
        ("false | true\necho ${PIPESTATUS[@]}", "1 0"),
        ("keys=(a b)\nalias say=echo\nsay ${keys[1]}", "b"),
        ("pushd /\npopd\nls -d .bin", ".bin"),
        ("set -u\necho $nonesuch\necho 'next!' $?", "next! 1"),
        ("set -e\nfalse && true\necho next", "next"),
        ("cat; read line\necho next > /dev/stderr", "next"),
        ("PS1=prompt\n$ # a comment\necho next", "next"),
        ("key=a; rm -r .shell\necho $key", "a"),
        ("etcdctl() { echo mine; }\netcdctl", "mine"),
        ("mkfifo pipe\ncat pipe > seen &\necho a > pipe\nwait\ncat seen", "a"),
        ("sleep 999 &\nkill $!\nwait $! 2> /dev/null\necho $?", "143"),
        ("key=a\nwhile echo b; do sleep 999; done\n^C\necho $key $?", "a 130"),
        ("sleep 999 &\necho a; sleep 999\n^C\nkill -0 $! && echo alive", "alive"),
    ],
)
def test_a_command_sees_what_earlier_ones_did_to_the_shell(shell, cell, expected):
    *_, output = shell.run(cell)
    assert output == expected


def test_a_background_job_is_the_program_itself(shell, print_last):
    cell = (
        "printf '#!/bin/sh\\necho $$ > pid' > .bin/client\nclient &\nwait\necho $(($! - $(< pid)))"
    )
    assert print_last(cell) == "0"


@pytest.mark.parametrize("ending", ["exit 3", "set -e\nfalse", "exec true", "kill -KILL $$"])
def test_the_end_of_the_shell_ends_the_cell_but_not_the_session(shell, ending):
    *_, note = shell.run(f"touch before\n{ending}\ntouch after")
    assert "has exited" in note
    assert [*shell.run("ls before after 2> /dev/null")][-1] == "before"


def test_a_command_that_takes_too_long_is_interrupted(shell, monkeypatch):
    list(shell.run("key=a"))
    with monkeypatch.context() as patch:
        patch.setattr(f"{Shell.__module__}.TIMEOUT_S", 0.5)
        *_, output = shell.run("yes")
    assert "(Stopped after" in output
    assert [*shell.run("echo $key")][-1] == "a"


def test_a_command_that_ignores_ctrl_c_ends_with_its_shell(shell, monkeypatch):
    monkeypatch.setattr(f"{Bash.__module__}.INTERRUPTS", 1)
    *_, note = shell.run("sh -c 'trap \"\" INT; echo a; sleep 999'\n^C")
    assert "has exited" in note
    assert [*shell.run("echo next")][-1] == "next"


def test_interrupting_the_kernel_ends_only_the_command(shell):
    handler = signal.signal(signal.SIGUSR1, signal.default_int_handler)
    try:
        with pytest.raises(KeyboardInterrupt):
            list(shell.run('key=a\nsh -c "kill -USR1 $PPID; exec sleep 999"; key=b'))
    finally:
        signal.signal(signal.SIGUSR1, handler)
    assert [*shell.run("echo $key")][-1] == "a"


@pytest.mark.parametrize("ending", ["exit", "close", "the kernel's death"])
def test_a_background_job_ends_with_the_shell(shell, ending):
    os.mkfifo(pipe := shell.members.folder / "pipe")
    list(shell.run("sleep 999 > pipe &"))
    with pipe.open() as job_output:
        if ending == "exit":
            list(shell.run("exit"))
        elif ending == "close":
            shell.members.close()
        else:
            shell.members.processes.watchdog.stdin.close()
        assert select.select([job_output], [], [], TIMEOUT_S)[0]


@pytest.mark.parametrize(
    ("cell", "expected"),
    [
        ("for key in a b; do\n  echo $key\ndone", "a\nb"),
        ("$ for key in a b; do\n> echo $key\n> done", "a\nb"),
        ("cat <<EOF\n  a\n\n# b\n> c\n$ d\nEOF", "  a\n\n# b\n> c\n$ d"),
        ("echo 'a \\\n b'", "a \\\n b"),
        ("$ echo a \\\n> file; cat file", "a"),
        ("    echo a |\n    tr a b", "b"),
        ("echo 10.0.0.1:2379 | tr : ' '", "10.0.0.1 2379"),
        ("nonesuch", "bash: nonesuch: command not found"),
    ],
)
def test_bash_gets_a_whole_command_unchanged(shell, cell, expected):
    _, output = shell.run(cell)
    assert output == expected


@pytest.mark.parametrize("mistake", ["echo 'a", "for a in b; do )\necho\ndone", "cat <<EOF\na"])
def test_a_cell_that_bash_cannot_read_runs_nothing(shell, mistake):
    with pytest.raises(UserError, match="Nothing was run"):
        list(shell.run(f"touch file\n{mistake}"))
    assert not (shell.members.folder / "file").exists()


def test_a_members_line_sees_the_variables_but_starts_in_the_sessions_folder(shell):
    cell = "DATA='my data'; mkdir inner; cd inner\nm1$ ETCD_NAME=oak etcd --data-dir \"$DATA\""
    *_, output = shell.run(cell)
    assert output == "(m1 is running)"
    assert (shell.members.folder / "my data/member").is_dir()
    assert "oak" in (shell.members.folder / "m1.log").read_text("utf-8")


@pytest.mark.parametrize(("writer", "reader"), [("$", "m1$"), ("m1$", "$"), ("m1$", "m2$")])
def test_all_terminals_share_the_working_directory(shell, writer, reader):
    cell = f"{writer} mkdir inner; cd inner\n{writer} echo hello > file\n{reader} cat file"
    *_, output = shell.run(cell)
    assert output == "hello"


def test_a_variable_from_an_earlier_line_does_not_conflict_with_a_members_flag(shell):
    *_, output = shell.run("ETCD_NAME=oak\nm1$ etcd --name $ETCD_NAME")
    assert output == "(m1 is running)"
    assert (shell.members.folder / "oak.etcd/member").is_dir()


def test_a_cd_in_a_members_terminal_does_not_move_its_data(shell):
    *_, output = shell.run("m1$ mkdir inner; cd inner\nm1$ etcd")
    assert output == "(m1 is running)"
    assert (shell.members.folder / "default.etcd/member").is_dir()


@pytest.fixture
def print_last(shell):
    """Run a cell beside programs that print their last argument, or else the variable `URL`."""
    clients = [".bin/wget", ".bin/client", "etcdctl", "client"]
    scripts = dict.fromkeys(clients, 'last=$URL; for last; do :; done; echo "$last"')
    scripts["script"] = 'true || etcdctl put db "$1"; echo "$1"'
    for name, script in scripts.items():
        program = shell.members.folder / name
        program.write_text(f"#!/bin/sh\n{script}\n")
        program.chmod(0o755)
    return lambda cell: [*shell.run(cell.replace("ADDRESS", "localhost:2379"))][-1]


@pytest.mark.parametrize(
    "cell",
    [
        "wget -qO- ADDRESS",
        "true && A=1 ./etcdctl put etcd --endpoints \\\n ADDRESS",
        "client ADDRESS",
        "timeout 60 client ADDRESS",
        "sh -c 'client ADDRESS'",
        "sh -c 'wget ADDRESS; true || etcdctl get x'",
        "python3 -I -c 'print(\"ADDRESS\")'",
        "python3 -c 'import os; os.system(\"wget ADDRESS\")'",
        "env PATH=/nowhere ./client curl ADDRESS",
        "PATH=/nowhere:$PWD/.bin; wget ADDRESS",
        "echo ADDRESS > file\nwget $(cat file)",
        "touch ADDRESS\nwget ADDRESS",
        "HERE=$PWD\n$HERE/client ADDRESS",
        "HOST=localhost PORT=2379\nwget $HOST:$PORT",
        "URL=ADDRESS\nclient",
        "cp client copy && ./copy ADDRESS",
        "for url in ADDRESS; do\n echo $(client $url)\ndone",
    ],
)
def test_a_client_without_a_launcher_gets_the_spare_port(shell, print_last, cell):
    assert print_last(cell) == f"localhost:{shell.members.spare_ports[2379]}"


@pytest.mark.parametrize(
    "cell",
    [
        "echo ADDRESS | grep ADDRESS | cat",
        "echo x | sed s/x/ADDRESS/",
        "client etcdctl put db ADDRESS",
        "./script ADDRESS",
        "sh -c 'wget ADDRESS > /dev/null; echo ADDRESS || etcdctl'",
        "timeout 60 python3 -c 'print(\"ADDRESS\")'",
        "mkdir ADDRESS\nls -d ADDRESS",
        "URL=ADDRESS; client > /dev/null\necho $URL",
        "mine() { echo $1; }\nmine ADDRESS",
    ],
)
def test_an_address_that_is_data_keeps_its_port(print_last, cell):
    assert print_last(cell) == "localhost:2379"


@pytest.mark.parametrize(
    ("cell", "name"),
    [
        ("client backup-ADDRESS.db", "backup-localhost:2379.db"),
        ("touch backup-ADDRESS\nclient backup-*", "backup-localhost:2379"),
        ("mkdir ADDRESS; touch ADDRESS/db\nclient ADDRESS/db", "localhost:2379/db"),
    ],
)
def test_the_name_of_a_file_keeps_its_port(print_last, cell, name):
    assert print_last(cell) == name


def test_pythons_grpc_reaches_the_member_and_stores_an_address_as_typed(shell):
    program = """
import grpc
channel = grpc.insecure_channel("127.0.0.1:2379")
assert channel._channel.target().decode().endswith(":SPARE")  # before anything is sent
channel.unary_unary("/etcdserverpb.KV/Put")(b"\\x0a\\x01x\\x12\\x0e127.0.0.1:2379")
""".replace("SPARE", str(shell.members.spare_ports[2379]))
    shell.members.start_all()
    get = f"etcdctl get x --dial-timeout={TIMEOUT_S}s --command-timeout={TIMEOUT_S}s"
    *_, output = shell.run(f"{sys.executable} -c '{program}' && {get}")
    assert output == "x\n127.0.0.1:2379"


def test_only_whole_ports_are_replaced(shell, print_last):
    client, peer = (shell.members.spare_ports[port] for port in (2379, 2380))
    assert print_last("client 'a:2379,b:23790 c:2380/2379'") == f"a:{client},b:23790 c:{peer}/2379"


@pytest.mark.parametrize("prompt", ["$", "m1$"])
def test_asking_for_the_version_starts_no_member(shell, prompt):
    _, output = shell.run(f"{prompt} etcd --version")
    assert output.startswith("learnetcd ")
    assert not shell.members.processes.running


def test_ctrl_c_ends_a_command_once_it_has_printed(shell):
    lines = shell.run("echo 'an event'; sleep 999\n^C\necho later")
    assert [*lines][1:] == ["an event", "$ ^C", "$ echo later", "later"]


def test_a_printed_id_replaces_the_one_in_the_chapter(shell):
    transcript = "$ echo added abc\nadded 6e3bd23ae5f1eae0"
    *_, output = shell.run("echo added abc\necho 6e3bd23ae5f1eae0", transcript)
    assert output == "abc"


@pytest.mark.parametrize("line", ["learnetcd serve", "^C", "m1$ etcd --name 'a"])
def test_a_malformed_line_for_a_member_is_explained(shell, line):
    with pytest.raises(UserError, match="m1"):
        list(shell.run(line))


def test_without_unix_each_cell_shows_its_stored_output(monkeypatch, capsys):
    monkeypatch.setattr(platforms, "IS_UNIX", False)
    for chapter in chapters():
        for block, code in terminal_cells(chapter):
            exec(code, {"lesson": Lesson(chapter.number)})
            sentence, _, output = capsys.readouterr().out.partition("\n\n")
            assert "WSL" in sentence
            assert output == f"{block.text}\n"
