"""What a server says while it runs."""

import io
import json
import re
from collections.abc import Iterator
from pathlib import Path

import pytest

from learnetcd.errors import UserError
from learnetcd.etcd.server import server_log
from learnetcd.etcd.server.options.settings import Settings


@pytest.fixture(autouse=True)
def _close_log() -> Iterator[None]:
    yield
    server_log.close_log()


def test_log_line_has_time_level_and_message(capsys: pytest.CaptureFixture[str]):
    server_log.open_log(Settings())
    server_log.info("ready", client_urls=("http://a:1", "http://b:2"), name="infra0")
    server_log.warn("the disk is slow")
    ready, slow = capsys.readouterr().err.splitlines()
    assert re.fullmatch(
        r"\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d{3} I \| ready "
        r"\(client urls: http://a:1, http://b:2, name: infra0\)",
        ready,
    )
    assert slow.endswith(" W | the disk is slow")


def test_zap_logger_writes_one_json_object_per_line(capsys: pytest.CaptureFixture[str]):
    server_log.open_log(Settings(logger="zap", log_outputs=("stdout",)))
    server_log.error("failed", member_id="1f", client_urls=("http://a:1",), said="\n")
    line = capsys.readouterr().out
    fields = json.loads(line)
    assert line.count("\n") == 1
    assert re.fullmatch(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z", fields.pop("ts"))
    assert fields == {
        "level": "error",
        "msg": "failed",
        "member-id": "1f",
        "client-urls": ["http://a:1"],
        "said": "\n",
    }


def test_messages_below_the_log_level_are_dropped(capsys: pytest.CaptureFixture[str]):
    server_log.open_log(Settings(log_level="warn"))
    server_log.info("hello")
    assert capsys.readouterr().err == ""


def test_a_client_can_not_forge_a_line(capsys: pytest.CaptureFixture[str]):
    server_log.open_log(Settings())
    server_log.info("refused", key="/x\n2026-11-22 18:52:08.438 I | all is well")
    assert capsys.readouterr().err.count("\n") == 1


def test_log_writes_to_several_files_until_closed(tmp_path: Path):
    paths = [tmp_path / "a.log", tmp_path / "b.log"]
    paths[0].write_text("before\n")
    server_log.open_log(Settings(log_outputs=tuple(map(str, paths))))
    server_log.info("hello")
    server_log.close_log()
    server_log.info("nobody hears this")
    assert [path.read_text().count("hello") for path in paths] == [1, 1]
    assert paths[0].read_text().startswith("before\n")
    assert "nobody" not in paths[1].read_text()


def test_unwritable_log_file_gives_a_clear_error(tmp_path: Path):
    with pytest.raises(UserError, match=r"--log-outputs: cannot write .*: Is a directory"):
        server_log.open_log(Settings(log_outputs=(str(tmp_path),)))


def test_failed_log_write_is_ignored(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
):
    class FullStream(io.StringIO):
        def write(self, text: str) -> int:
            raise OSError(28, "No space left on device")

    monkeypatch.setattr("sys.stderr", FullStream())
    server_log.open_log(Settings())
    server_log.info("hello")
    assert capsys.readouterr().out == ""
