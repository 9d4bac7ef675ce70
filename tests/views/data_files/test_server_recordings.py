"""Commands show what clients sent to a real server only on request, and write it privately."""

import io

from learnetcd import Cluster
from learnetcd.cli import main
from learnetcd.cli.simulate import VALUES_SHOWN
from learnetcd.stepping.session.session import Session
from learnetcd.views.controller.controller import Controller
from tests.oracle.damage import post
from tests.support.processes import OURS, Process

SESAME = "c2VzYW1l"


def test_keys_and_values_are_hidden_without_show_secrets(tmp_path, capsys, monkeypatch):
    recording = str(tmp_path / "a.recording")
    server = Process(OURS, tmp_path / "data", f"--record={recording}")
    try:
        server.wait_until_ready().put("/sesame", "sesame")
        post(server, "kv/put", {"key": SESAME, "value": SESAME})
        post(server, "kv/range", {"key": SESAME})
        server.stop()
    finally:
        server.kill()
    for flags in ([], ["--show-secrets"], ["--narrate", "--show-secrets"]):
        assert main(["replay", recording, *flags]) == 0
        output = capsys.readouterr().out
        assert ("sesame" in output) == (VALUES_SHOWN in output) == bool(flags)
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr("sys.stdin", io.StringIO("x share.code\n"))
    for command in ("replay --narrate", "export --format text -o out.txt", "tui --narrate"):
        assert main([*command.split(), recording]) == 2
        refusal = "".join(capsys.readouterr())
        assert "--show-secrets" in refusal
        assert "sesame" not in refusal
        assert main([*command.split(), recording, "--show-secrets"]) == 0
        capsys.readouterr()
    controller = Controller(Session.open())
    controller.do("load", recording)
    assert controller.was_rejected
    assert not controller.session.has_real_values
    cluster = Cluster.load(recording, show_secrets=True)
    (member,) = cluster.members
    assert member.name != member.name.upper()  # it is named after its hexadecimal ID
    assert cluster[member.name] is member
    assert member.name in cluster.why(member).title
    (tmp_path / "existing").touch(0o644)
    for name in ("existing", "new"):
        Session.load(recording).save(name)
    written = ["existing", "new", "out.txt", *tmp_path.glob("*share.code")]
    assert [(tmp_path / name).stat().st_mode & 0o777 for name in written] == [0o600] * 4
