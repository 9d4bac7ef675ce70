"""The certificates that `learnetcd certs` makes for a class."""

from pathlib import Path

import pytest
from cryptography import x509

from learnetcd import cli
from learnetcd.errors import UserError
from learnetcd.etcd.server.secure import certificates


def test_private_keys_are_readable_only_by_their_owner(tmp_path: Path):
    paths = certificates.make_certificates(tmp_path / "pki", ["infra0.example.com"])
    assert [path.name for path in paths if path.stat().st_mode & 0o077] == [
        path.name for path in paths if not path.name.endswith("-key.pem")
    ]
    with pytest.raises(UserError, match="already exists"):
        certificates.make_certificates(tmp_path / "pki")


def test_user_certificate_can_be_added_later_with_the_same_ca(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
):
    folder = tmp_path / "pki"
    assert cli.main(["certs", str(folder), "--client", "alice", "--client", "root"]) == 0
    output = capsys.readouterr().out
    assert f"the same for the v2 API:\n  --ca-file={folder}/ca.pem" in output
    assert (
        f"for root, with etcdctl:\n  --cacert={folder}/ca.pem \\\n  --cert={folder}/root.pem"
        in output
    )
    authority = (folder / "ca.pem").read_bytes()
    assert cli.main(["certs", str(folder), "--client", "bob"]) == 0
    assert "for a member" not in capsys.readouterr().out
    assert (folder / "ca.pem").read_bytes() == authority
    for name in ("alice", "root", "bob"):
        signed = x509.load_pem_x509_certificate((folder / f"{name}.pem").read_bytes())
        signed.verify_directly_issued_by(x509.load_pem_x509_certificate(authority))
        assert signed.subject.rfc4514_string() == f"CN={name}"
    assert cli.main(["certs", str(folder), "--client", "bob"]) == 2
    assert "bob.pem already exists" in capsys.readouterr().err
    (folder / "ca-key.pem").write_text("")
    assert cli.main(["certs", str(folder), "--client", "carol"]) == 2
    assert "are not a CA created by `learnetcd certs`" in capsys.readouterr().err


@pytest.mark.parametrize("user", ["", "../x", "ca", "client", "alice-key", ".x", "x" * 65])
def test_user_name_must_be_a_valid_file_name(tmp_path: Path, user: str):
    with pytest.raises(UserError, match="files are named after the user"):
        certificates.make_certificates(tmp_path / "pki", (), [user])
    assert not (tmp_path / "pki").exists()


@pytest.mark.parametrize(
    "host", ["\xe4", "a b", "x" * 64, "-a", "a..b", "a.*", "", "http://a:1", "10.0.0.999"]
)
def test_invalid_host_name_is_rejected(tmp_path: Path, host: str):
    with pytest.raises(UserError, match="expected a host name or an IP address"):
        certificates.make_certificates(tmp_path / "bad", ["10.0.0.1", "*.example.com", host])
    assert not (tmp_path / "bad").exists()


def test_certificates_are_not_mixed_with_those_of_another_authority(tmp_path: Path):
    (tmp_path / "client.pem").write_text("another's")
    with pytest.raises(UserError, match="already exists"):
        certificates.make_certificates(tmp_path)
    assert [path.name for path in tmp_path.iterdir()] == ["client.pem"]
