"""`learnetcd certs --check` and `--renew`. Chapter 19 uses them on a running server."""

from argparse import Namespace
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest

from learnetcd.cli import main
from learnetcd.errors import UserError
from learnetcd.etcd.server.secure import certificates, renewal


def certs(folder: Path, **options) -> int:
    defaults = {"hosts": "", "client": [], "check": False, "renew": False}
    return certificates.run(Namespace(folder=str(folder), **defaults | options))


def test_renewing_changes_only_the_dates_of_the_certificates_that_the_ca_signed(
    tmp_path: Path, capsys
):
    certificates.make_certificates(tmp_path, ["infra0.example.com"])
    certificates.make_certificate("x", certificates.make_authority("other")).write(tmp_path, "x")
    renewal.renew(tmp_path, days=-1)
    files = {path.name: path.read_bytes() for path in tmp_path.iterdir()}
    old = renewal.load_certificates(tmp_path)[tmp_path / "server.pem"]
    assert certs(tmp_path, check=True) == 0
    assert capsys.readouterr().out.count("EXPIRED") == 3

    assert certs(tmp_path, renew=True) == 0
    assert "EXPIRED" not in capsys.readouterr().out
    changed = {path.name for path in tmp_path.iterdir() if path.read_bytes() != files[path.name]}
    assert changed == {"server.pem", "peer.pem", "client.pem"}
    new = renewal.load_certificates(tmp_path)[tmp_path / "server.pem"]
    assert (new.subject, new.public_key()) == (old.subject, old.public_key())
    assert list(new.extensions) == list(old.extensions)
    assert new.not_valid_after_utc > datetime.now(UTC) + timedelta(days=360)
    assert renewal.is_signed_by(new, certificates.load_authority(tmp_path))


def test_check_and_renew_report_clear_errors(tmp_path: Path):
    with pytest.raises(UserError, match="no certificates"):
        certs(tmp_path / "missing", check=True)
    with pytest.raises(UserError, match=r"ca-key\.pem"):
        certs(tmp_path, renew=True)
    certificates.make_authority("old", days=-1).write(tmp_path, "ca")
    with pytest.raises(UserError, match="has expired"):
        certs(tmp_path, renew=True)
    with pytest.raises(UserError, match="omit --hosts"):
        certs(tmp_path, renew=True, hosts="a")


def test_certificates_with_kubeadms_names_are_listed_but_not_renewed(tmp_path, capsys):
    certificates.make_certificates(tmp_path / "ours")
    for name in ("ca", "server"):
        (tmp_path / f"ours/{name}.pem").rename(tmp_path / f"{name}.crt")
    assert main(["certs", str(tmp_path), "--check"]) == 0
    paths = [line.split()[0] for line in capsys.readouterr().out.splitlines()]
    assert paths == [str(tmp_path / "ca.crt"), str(tmp_path / "server.crt")]
    assert main(["certs", str(tmp_path), "--renew"]) == 2
    assert "kubeadm certs renew" in capsys.readouterr().err
