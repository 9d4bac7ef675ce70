"""`replay` shows what clients sent to a real server only on request."""

from learnetcd.cli import main
from learnetcd.cli.simulate import VALUES_SHOWN
from tests.oracle.damage import post
from tests.support.processes import OURS, Process

SESAME = "c2VzYW1l"


def test_keys_and_values_are_hidden_or_come_with_a_warning(tmp_path, capsys):
    recording = str(tmp_path / "a.recording")
    server = Process(OURS, tmp_path / "data", f"--record={recording}")
    try:
        server.wait_until_ready().put("/sesame", "sesame")
        post(server, "kv/put", {"key": SESAME, "value": SESAME})
        post(server, "kv/range", {"key": SESAME})
        server.stop()
    finally:
        server.kill()
    for flags in ([], ["--show-secrets"], ["--narrate"]):
        assert main(["replay", recording, *flags]) == 0
        output = capsys.readouterr().out
        assert ("sesame" in output) == (VALUES_SHOWN in output) == bool(flags)
