"""A notebook's terminal cells run on real members, in any order, and leave nothing behind."""

import pytest

from learnetcd.errors import UserError
from learnetcd.util import platforms
from learnetcd.util.transcript_format import match_output, parse_steps
from learnetcd_lessons.checks.servers import environment
from learnetcd_lessons.content.chapter import chapters
from learnetcd_lessons.content.transcripts import terminal_blocks
from learnetcd_lessons.jupyter import notebook
from learnetcd_lessons.jupyter.cells import Lesson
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
    assert "(Repeating " not in capsys.readouterr().out
    lesson.terminal("true", block=4)
    assert "(Repeating " in capsys.readouterr().out


def test_a_stored_notebook_of_the_first_hour_finds_its_blocks(open_lesson, capsys):
    lesson = open_lesson("hour")
    assert [block.server for block in lesson._blocks[:8]] == [
        "alone",
        *["three"] * 2,
        *["alone"] * 5,
    ]
    lesson.terminal("etcdctl get color --rev=2\netcdctl get orders", block=8)
    assert capsys.readouterr().out.endswith("color\nred\n$ etcdctl get orders\norders\n41\n")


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
    members._watchdog.stdin.close()  # as the death of this process would
    assert members.processes["m1"].wait(TIMEOUT_S) < 0
    members._watchdog.wait(TIMEOUT_S)
    assert not members.keep_alive()
    members.close()
    assert not members.folder.exists()


def test_the_shell_keeps_its_variables_and_directory_and_takes_input(shell):
    list(shell.run("name='a b'\nmkdir inner\ncd inner\nsay() { echo \"$@\"; }; exit"))
    *_, output = shell.run('$ say "$name" ${PWD##*/} $(cat)\n> typed')
    assert output == "a b inner typed"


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
        ("nonesuch", "bash: line 1: nonesuch: command not found"),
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
        "URL=ADDRESS; client > /dev/null\necho $URL",
        "mine() { echo $1; }\nmine ADDRESS",
    ],
)
def test_an_address_that_is_data_keeps_its_port(print_last, cell):
    assert print_last(cell) == "localhost:2379"


def test_only_whole_ports_are_replaced(shell, print_last):
    client, peer = (shell.members.spare_ports[port] for port in (2379, 2380))
    assert print_last("client 'a:2379,b:23790 c:2380/2379'") == f"a:{client},b:23790 c:{peer}/2379"


@pytest.mark.parametrize("prompt", ["$", "m1$"])
def test_asking_for_the_version_starts_no_member(shell, prompt):
    _, output = shell.run(f"{prompt} etcd --version")
    assert output.startswith("learnetcd ")
    assert not shell.members.processes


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
