"""The example of real use, as a user starts it: processes, sockets, a cluster."""

import subprocess
import sys
from xml.etree import ElementTree

import pytest

from tests.support.paths import ROOT

PROGRAM = ROOT / "examples" / "round_robin.py"


class Example:
    """A run of four seconds, which has begun."""

    def __init__(self, *args: str) -> None:
        command = [sys.executable, str(PROGRAM), "--seconds", "4", *args]
        pipe = subprocess.PIPE
        self._process = subprocess.Popen(command, stdout=pipe, stderr=pipe, text=True)

    def wait(self) -> tuple[int, str, str]:
        """Its exit code, and what it said on either stream."""
        stdout, stderr = self._process.communicate(timeout=300)
        return self._process.returncode, stdout, stderr

    def close(self) -> None:
        """Wait for it, unless a selected test has done that."""
        if self._process.returncode is None:
            self.wait()


@pytest.fixture(scope="module")
def runs(tmp_path_factory):
    """All runs of this page at once, for they mostly wait."""
    picture = tmp_path_factory.mktemp("example") / "timeline.svg"
    examples = {
        "recipe": Example("--picture", str(picture)),
        "naive": Example("--naive"),
        "alone": Example("--against", "http://127.0.0.1:1"),
    }
    yield {**examples, "picture": picture}
    for example in examples.values():
        example.close()


def test_no_client_sees_an_error_while_backends_come_and_go(runs):
    code, stdout, stderr = runs["recipe"].wait()
    assert (code, stderr) == (0, "")
    assert " 0 errors seen by the client;" in stdout.splitlines()[-1]
    picture_text = "".join(ElementTree.fromstring(runs["picture"].read_text()).itertext())
    for event in ("b is killed", "d is started", "c is stopped"):
        assert f"          {event}\n" in stdout
        assert event in picture_text


def test_a_client_sees_errors_where_the_list_is_read_once(runs):
    code, stdout, stderr = runs["naive"].wait()
    assert (code, stderr) == (1, "")
    assert " 0 errors seen by the client;" not in stdout.splitlines()[-1]


def test_unreachable_cluster_gives_a_one_line_error(runs):
    code, stdout, stderr = runs["alone"].wait()
    assert (code, stdout, stderr.count("\n")) == (1, "", 1)
