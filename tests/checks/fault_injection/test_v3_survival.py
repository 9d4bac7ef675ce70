"""A server that is killed at any moment has all acknowledged v3 writes, and has done none twice."""

import base64
import json
import signal
import threading
from http.client import HTTPException

from tests.support.openers import OPENER
from tests.support.processes import OURS, Process
from tests.support.waiting import TIMEOUT_S, wait_until

RESTARTS, WRITERS = 4, 4


def call(server: Process, path: str, **form: object) -> dict:
    """Ask by the JSON gateway."""
    data = json.dumps(form).encode()
    with OPENER.open(f"{server.url}/v3/{path}", data, timeout=TIMEOUT_S) as response:
        return json.loads(response.read())


def to_base64(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def write_until_server_dies(server: Process, key: str, acknowledged: dict[str, int]) -> None:
    """Put one key again and again; its version counts the puts."""
    while True:
        try:
            call(server, "kv/put", key=to_base64(key), value=to_base64("x" * 50))
        except OSError, HTTPException, ValueError:
            return
        acknowledged[key] += 1


def wait_for_puts(server: Process, acknowledged: dict[str, int], count: int) -> None:
    """Wait until this many puts are acknowledged, including one of every key."""
    wait_until(
        lambda: all(acknowledged.values()) and sum(acknowledged.values()) >= count,
        server.server_log,
    )


def test_acknowledged_puts_apply_exactly_once_across_server_kills(tmp_path):
    keys = [f"k{number}" for number in range(WRITERS)]
    acknowledged, max_versions = dict.fromkeys(keys, 0), dict.fromkeys(keys, 0)
    for restart in range(RESTARTS + 1):
        server = Process(OURS, tmp_path / "data", "--snapshot-count=50")
        try:
            server.wait_until_serving()
            everything = {"key": to_base64("\0"), "range_end": to_base64("\0")}
            response = call(server, "kv/range", **everything)
            versions = {
                base64.b64decode(pair["key"]).decode(): int(pair["version"])
                for pair in response.get("kvs", [])
            }
            for key in keys if restart else ():
                # Its last put of each life may have been done without an answer.
                assert acknowledged[key] <= versions[key] <= max_versions[key]
                acknowledged[key] = versions[key]
            assert int(response["header"]["revision"]) == 1 + sum(versions.values())
            writers = [
                threading.Thread(target=write_until_server_dies, args=(server, key, acknowledged))
                for key in keys
            ]
            for writer in writers:
                writer.start()
            wait_for_puts(server, acknowledged, (restart + 1) * 150)
            server.stop(signal.SIGKILL)
            for writer in writers:
                writer.join()
            max_versions = {key: count + 1 for key, count in acknowledged.items()}
        finally:
            server.kill()
