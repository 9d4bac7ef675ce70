"""A folder of lessons as it begins, and a machine without a network."""

import os
import runpy
import shutil
import sys
from collections.abc import Iterator
from concurrent.futures import ProcessPoolExecutor
from multiprocessing import get_context
from pathlib import Path

import pytest

from learnetcd.student_code.subprocess_run import ProcessResult
from learnetcd_lessons.checks import servers
from learnetcd_lessons.grading import folder, grader_process
from tests.lessons.warm_grader import fork_grader
from tests.support.warm import WarmProcess

OFFLINE = Path(__file__).parent / "offline"
NOTES = runpy.run_path(str(OFFLINE / "sitecustomize.py"))["NOTES"]


@pytest.fixture(scope="module", autouse=True)
def network_off(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Path]:
    """No lesson may leave this machine, in this process and in those that it starts."""
    notes = tmp_path_factory.mktemp("offline") / "connections"
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv(NOTES, str(notes))
        patch.setenv("PYTHONPATH", os.pathsep.join([str(OFFLINE), *filter(None, sys.path)]))
        patch.setenv("JUPYTER_DATA_DIR", str(notes.with_name("jupyter")))  # for signed notebooks
        patch.syspath_prepend(str(OFFLINE))
        yield notes
    assert not notes.exists(), notes.read_text()


@pytest.fixture(scope="session")
def template_folder(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Its questions are printed from runs, so it is made once; nobody writes into this one."""
    path = tmp_path_factory.mktemp("lessons")
    folder.start(path)
    return path


@pytest.fixture
def lesson_folder(template_folder: Path, tmp_path: Path) -> Path:
    """One of the test's own."""
    return shutil.copytree(template_folder, tmp_path / "raft")


@pytest.fixture
def warm_servers(monkeypatch: pytest.MonkeyPatch) -> None:
    """Start the servers of exercises warm. `test_servers.py` starts them as a learner does."""

    def start(self, name: str, args: list[str], api: int = 2) -> WarmProcess:
        log_path = self._processes.log_path(name)
        process = WarmProcess(args, log_path, servers.environment(api), folder=self.folder)
        self._processes._started.append(process)
        return process

    monkeypatch.setattr(servers.Servers, "_start_learnetcd", start)


@pytest.fixture(scope="session")
def warm_process() -> Iterator[ProcessPoolExecutor]:
    with ProcessPoolExecutor(1, get_context("spawn")) as pool:
        yield pool


@pytest.fixture
def warm_graders(warm_process: ProcessPoolExecutor, monkeypatch: pytest.MonkeyPatch) -> None:
    """Start the processes that grade code warm."""

    def run(command: list[str], seconds: float, folder: Path) -> ProcessResult:
        return warm_process.submit(fork_grader, command, seconds, folder, dict(os.environ)).result()

    monkeypatch.setattr(grader_process, "run_isolated", run)
