"""A copy prints, logs and uses files like any program. Hidden runs of its code leave no trace."""

import gc
import logging
import threading
from pathlib import Path

import pytest

from learnetcd import TinyCluster
from learnetcd.tiny.raft import Raft
from learnetcd.tiny_stepper.runs.run import open_run
from learnetcd.tiny_stepper.simulator.host import THREAD_NAME
from tests.support.waiting import TIMEOUT_S
from tests.tiny_stepper.copies import act, copy_with

IMPORTS = "import logging, os, shutil, sys\nfrom pathlib import Path\n"
START = "self.store = store or Store()"
BECOMES = 'self.trace(self, "becomes", self.raft.role)'
LINES = ["S1 starts", "S2 starts", "S3 starts", "S1 candidate", "S2 candidate"]

WAYS_TO_LOG = {
    "a file for each member": (
        'global FILE; FILE = open(f"{name}.log", "w")',
        "FILE.write(line)",
    ),
    "a new file in a new folder": (
        'global FILE; os.mkdir(name); FILE = Path(name, "a.log").open("xb")',
        "FILE.write(line.encode()); os.fsync(FILE)",
    ),
    "appending": ("pass", 'with open("all.log", "a") as file: file.write(line)'),
    "beside the data": ("pass", 'open("tiny.etcd/all.log", "a").write(line)'),
    "a descriptor": (
        'global FD; FD = os.open(f"{name}.log", os.O_WRONLY | os.O_CREAT | os.O_TRUNC)',
        "os.write(FD, line.encode())",
    ),
    "replacing": (
        'global LOG; LOG = Path.cwd() / f"{name}.log"; LOG.unlink(True); LOG.touch()',
        'new = Path("new"); new.write_text(LOG.read_text() + line); new.replace(LOG)',
    ),
    "basicConfig": (
        'logging.basicConfig(filename=f"{name}.log", filemode="w", format="%(message)s")',
        "logging.warning(line.strip())",
    ),
    "a handler that opens late": (
        'logging.root.addHandler(logging.FileHandler(f"{name}.log", "w", delay=True))',
        "logging.warning(line.strip())",
    ),
    "a handler": (
        'logging.getLogger("mine").addHandler(logging.FileHandler(Path("all.log")))',
        "logging.getLogger(__name__).warning(line.strip())",
    ),
}


@pytest.fixture(autouse=True)
def working_directory(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def copy_that_logs(setup, statement, top=""):
    """A copy whose members log their starts and their roles, through a module of their own."""
    edits = {
        "import trio\n": "import trio\nfrom . import debug\n",
        START: f'{START}; debug.setup(name); debug.log(name + " starts\\n")',
        BECOMES: f'{BECOMES}; debug.log(self.raft.name + " " + self.raft.role + "\\n")',
    }
    folder = copy_with(Path.cwd(), "member.py", edits)
    text = f"{IMPORTS}{top}\ndef setup(name):\n    {setup}\ndef log(line):\n    {statement}\n"
    (folder / "debug.py").write_text(text, "utf-8")
    return folder


def campaign_twice_with_a_rewind(cluster):
    cluster["S1"].campaign()
    cluster.step()  # an fsync, after which the simulator recovers from a copy of the disk
    cluster["S3"].crash()
    cluster.back()
    cluster["S2"].campaign()


def logged():
    texts = [file.read_text("utf-8") for file in Path.cwd().rglob("*.log")]
    return sorted("".join(texts).splitlines())


@pytest.mark.parametrize("way", WAYS_TO_LOG)
def test_a_log_has_each_line_once_and_goes_on_after_a_rewind(way, monkeypatch, capsys):
    monkeypatch.setattr(logging.root, "handlers", [])  # pytest's would disable `basicConfig`
    campaign_twice_with_a_rewind(TinyCluster(copy_that_logs(*WAYS_TO_LOG[way])))
    assert (logged(), capsys.readouterr().err) == (sorted(LINES), "")
    assert logging.root.handlers == logging.getLogger("mine").handlers == []
    assert not Path("tiny.etcd/S1").exists()


def test_a_file_that_the_members_share_gets_nothing_from_a_hidden_run():
    folder = copy_that_logs("pass", "FILE.write(line)", top='FILE = open("all.log", "w")')
    with (folder / "raft.py").open("a", encoding="utf-8") as file:
        file.write("from . import debug\n")
    campaign_twice_with_a_rewind(TinyCluster(folder))
    assert Path("all.log").read_text("utf-8").splitlines() == LINES


def test_a_replay_does_not_bring_back_a_deleted_log():
    cluster = TinyCluster(copy_that_logs(*WAYS_TO_LOG["a file for each member"]))
    for member in cluster:
        Path(f"{member}.log").unlink()
    campaign_twice_with_a_rewind(cluster)
    assert (logged(), Path("S1.log").exists()) == (["S2 candidate"], False)


def test_hidden_runs_print_and_log_nothing(capsys, caplog):
    statement = "sys.stderr.write(line); logging.warning(line.strip())"
    campaign_twice_with_a_rewind(TinyCluster(copy_that_logs("pass", statement, "print('import')")))
    output = capsys.readouterr()
    assert output.out.split() == ["import"] * 3
    assert output.err.splitlines() == caplog.messages == LINES


def test_the_reason_has_what_a_handler_wrote_to_the_terminal():
    setup = 'logging.getLogger("mine").addHandler(logging.StreamHandler())'
    run = open_run(copy_that_logs(setup, 'logging.getLogger("mine").warning(line.strip())'))
    act(run, "Time out S2")
    assert run.moment.beat.why.endswith("The code printed:\nS2 candidate")


def test_a_copy_reads_real_files_and_creates_them_on_import(capsys):
    Path("config.json").write_text("7", "utf-8")
    top = 'shutil.copy("config.json", "own.json"); SIZE = os.path.getsize("own.json")'
    setup = 'print(SIZE, Path("config.json").read_text(), Path(__file__).resolve().parent.name)'
    TinyCluster(copy_that_logs(setup, "pass", top))
    assert capsys.readouterr().out.splitlines() == ["1 7 mine"] * 3


def test_a_class_that_was_given_is_hidden_in_a_replay_too():
    class Chatty(Raft):
        def start_election(self):
            with open("all.log", "a", encoding="utf-8") as file:
                print(self.name, file=file)
            super().start_election()

    campaign_twice_with_a_rewind(TinyCluster(raft=Chatty))
    assert logged() == ["S1", "S2"]


def test_no_finally_has_an_effect_after_a_crash_or_at_the_end(capsys, caplog):
    sleep = "await trio.sleep(TICK_SECONDS)"
    effects = 'print("end"); logging.warning("end"); Path("end.log").write_text("end")'
    edits = {
        "import trio\n": f"import trio\n{IMPORTS}",
        sleep: f"try: {sleep}\n            finally: {effects}",
    }
    earlier = set(threading.enumerate())
    TinyCluster(copy_with(Path.cwd(), "member.py", edits))["S1"].crash()
    gc.collect()
    for thread in set(threading.enumerate()) - earlier:
        assert thread.name == THREAD_NAME
        thread.join(TIMEOUT_S)
    assert (logged(), capsys.readouterr().out, caplog.messages) == ([], "", [])
