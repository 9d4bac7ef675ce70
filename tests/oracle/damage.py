"""Damage etcd's data directories, and compare `replay`'s verdict with whether etcd starts.

    python -m tests.oracle.damage        every case; `test_data_files.py` tries a sample

etcd *starts* if it elects itself, applies its log, becomes ready for clients, and shuts down
without a panic.
"""

import json
import os
import shutil
import signal
import subprocess
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from random import Random
from tempfile import TemporaryDirectory

from learnetcd.etcd.storage.record import unpack_record
from learnetcd.etcd.storage.tail import SECTOR
from learnetcd.views.data_files.contents import read_data_files
from learnetcd.views.data_files.paths import locate, numbers_in_name
from learnetcd.views.data_files.verdict import headline
from tests.support.openers import OPENER
from tests.support.processes import REAL, Process, environment
from tests.support.waiting import TIMEOUT_S, wait_until

FAST = ("--heartbeat-interval=5", "--election-timeout=25", "--unsafe-no-fsync")
LIMITED = ("prlimit", "--data=1000000000", "--core=0", *REAL)
"""A damaged length can make etcd allocate without end."""
WAL_BYTES = 128 * 1024
"""Copies need not have 64 MB of zeros."""

SOUND, FATAL, UNSURE = "no damage", "will not start", "may fail"


def etcdctl(etcd: Process, *words: str, stdin: bytes = b"") -> str:
    command = ["etcdctl", f"--endpoints={etcd.url}", f"--command-timeout={TIMEOUT_S}s", *words]
    command.insert(1, f"--dial-timeout={TIMEOUT_S}s")
    done = subprocess.run(
        command, input=stdin, capture_output=True, env=environment(), timeout=TIMEOUT_S, check=False
    )
    assert done.returncode == 0, done.stderr
    return done.stdout.decode()


def overwrite(path: Path, offset: int, content: bytes) -> None:
    with path.open("r+b") as file:
        file.seek(offset)
        file.write(content)


# --- sound directories --------------------------------------------------------------------------


def make_directories(folder: Path) -> list[Path]:
    """Three stages of one member, with leases, users, roles, a learner and a removed member.

    - `crashed` has no snapshot, and a database that lags behind its WAL.
    - `stopped` has snapshots, a compaction, a NOSPACE alarm, and authentication enabled.
    - `receiving` has yet to move the database that came with a snapshot into place.
    """
    crashed, stopped, receiving = (folder / name for name in ("crashed", "stopped", "receiving"))
    run = partial(_run_etcd, stopped)
    run(_add_keys_and_accounts)
    early_database = (stopped / "member/snap/db").read_bytes()
    run(_change_members)
    shutil.copytree(stopped, crashed)
    (crashed / "member/snap/db").write_bytes(early_database)
    run(_fill_and_lock, "--snapshot-count=12", "--quota-backend-bytes=1000000")
    shutil.copytree(stopped, receiving)
    snap = receiving / "member/snap"
    (snap / "db").rename(snap / f"{numbers_in_name(max(snap.glob('*.snap')))[1]:016x}.snap.db")
    (snap / "db").write_bytes(early_database)
    return [crashed, stopped, receiving]


def _run_etcd(data: Path, use: Callable[[Process], None], *flags: str) -> None:
    etcd = Process(REAL, data, *FAST, "--bcrypt-cost=4", *flags, name="n1")
    try:
        use(etcd.wait_until_serving())
        etcd.stop()
    finally:
        etcd.kill()
    for unused in data.glob("member/wal/*.tmp"):
        unused.unlink()
    os.truncate(next(data.glob("member/wal/*.wal")), WAL_BYTES)


def _add_keys_and_accounts(etcd: Process) -> None:
    for number in range(32):  # enough to need a page of their own
        lease = 2**62 + number
        post(etcd, "lease/grant", {"ID": lease, "TTL": 10**8})
        post(etcd, "kv/put", {"key": f"key{number % 9}", "value": "dmFs" * 40, "lease": lease})
    etcdctl(etcd, "put", "large", stdin=b"x" * 5000)
    post(etcd, "kv/deleterange", {"key": "key0"})
    for name in ("root", "ann", "bob"):
        post(etcd, "auth/user/add", {"name": name, "password": "secret"})
        post(etcd, "auth/role/add", {"name": name})
        post(etcd, "auth/role/grant", {"name": name, "perm": {"key": "key1", "range_end": "key5"}})
        post(etcd, "auth/user/grant", {"user": name, "role": name})


def _change_members(etcd: Process) -> None:
    learner = {"peerURLs": ["unix://absent:1"], "isLearner": True}
    post(etcd, "cluster/member/remove", post(etcd, "cluster/member/add", learner)["member"])
    post(etcd, "cluster/member/add", learner | {"peerURLs": ["unix://absent:2"]})
    post(etcd, "lease/revoke", {"ID": 2**62 + 31})
    post(etcd, "kv/put", {"key": "key1", "value": "dmFs" * 400})
    etcd.put("/v2", "1")


def _fill_and_lock(etcd: Process) -> None:
    post(etcd, "kv/compaction", {"revision": 6, "physical": True})
    for _ in range(12):
        post(etcd, "kv/put", {"key": "key2", "value": "dmFs"})
    post(etcd, "maintenance/alarm", {"action": "ACTIVATE", "memberID": 1, "alarm": "NOSPACE"})
    post(etcd, "auth/enable", {})


def post(etcd: Process, path: str, request: dict) -> dict:
    with OPENER.open(f"{etcd.url}/v3/{path}", json.dumps(request).encode(), TIMEOUT_S) as response:
        return json.load(response)


# --- damage -------------------------------------------------------------------------------------


@dataclass(frozen=True)
class Case:
    """One kind of damage at one place."""

    original: Path
    file: Path
    kind: str
    offset: int = 0

    def __str__(self) -> str:
        return f"{self.original.name}/{self.file}: {self.kind} at {self.offset}"

    def write(self, data: Path) -> None:
        """Make a damaged copy of the directory."""
        shutil.rmtree(data, ignore_errors=True)
        shutil.copytree(self.original, data)
        path, offset, random = data / self.file, self.offset, Random(str(self))
        content = path.read_bytes() if path.is_file() else b""
        match self.kind:
            case "zeros":
                overwrite(path, offset, bytes(SECTOR))
            case "noise":
                overwrite(path, offset, random.randbytes(SECTOR))
            case "misplaced":  # the disk wrote another sector here
                source = random.choice(_used_sectors(content))
                overwrite(path, offset, content[source : source + SECTOR])
            case "bit":
                overwrite(path, offset, bytes([content[offset] ^ 1 << random.randrange(8)]))
            case "record type":  # no checksum covers it
                others = [kind for kind in range(1, 6) if kind != content[offset]]
                overwrite(path, offset, bytes([random.choice(others)]))
            case "truncated":
                os.truncate(path, offset)
            case "deleted":
                path.unlink()
            case "folder":
                path.unlink(missing_ok=True)
                path.mkdir()


def list_cases(original: Path) -> Iterator[Case]:
    """Every case for a directory. Sectors that hold only zeros are left alone."""
    yield Case(original, Path("proxy"), "folder")
    for path in sorted(original.glob("member/*/*")):
        case, content = partial(Case, original, path.relative_to(original)), path.read_bytes()
        yield from map(case, ("deleted", "folder", "truncated"))
        if original.name == "receiving" and not path.name.endswith(".snap.db"):
            continue  # the other directories have the same files
        for sector in _used_sectors(content):
            yield from (case(kind, sector) for kind in ("zeros", "noise", "misplaced"))
            used = len(content[sector : sector + SECTOR].rstrip(b"\0"))
            offset = sector + Random(sector).randrange(used)
            yield case("bit", offset)
            if path.suffix == ".wal" or sector % 4096 == 0:
                yield case("truncated", offset)
            if path.name.endswith("db") and sector % 4096 == 0:  # a page's type, count and length
                yield from (case("bit", sector + field) for field in (8, 9, 10, 12))
        end = 0
        while path.suffix == ".wal" and (record := unpack_record(content, end)):
            end = record.end
            if record.offset < SECTOR or not any(content[end + SECTOR :]):
                yield case("record type", record.body + 1)
                yield case("truncated", record.offset)


def _used_sectors(content: bytes) -> list[int]:
    return [at for at in range(0, len(content), SECTOR) if any(content[at : at + SECTOR])]


# --- comparing ----------------------------------------------------------------------------------


def verdict_on(data: Path) -> str:
    """What `replay` promises."""
    files = read_data_files(locate(str(data)))
    return SOUND if files.is_usable else FATAL if FATAL in headline(files) else UNSURE


def etcd_starts(data: Path, timeout_s: float = TIMEOUT_S) -> bool:
    etcd = Process(LIMITED, data, *FAST, name="n1")

    def is_ready() -> bool:
        return "serving insecure client requests" in etcd.server_log()

    try:
        with suppress(AssertionError):  # it may wait for a leader forever
            wait_until(lambda: is_ready() or etcd.process.poll() is not None, timeout_s=timeout_s)
        if "address already in use" in etcd.server_log():
            return etcd_starts(data, timeout_s)
        return is_ready() and etcd.stop() in (0, -signal.SIGTERM)
    finally:
        etcd.kill()


def compare(case: Case, data: Path) -> tuple[str, bool]:
    """The verdict, and whether etcd starts. Only a promise that it does is worth a long wait."""
    case.write(data)
    verdict = verdict_on(data)
    return verdict, etcd_starts(data, TIMEOUT_S if verdict == SOUND else 5)


WRONG = {(SOUND, False), (FATAL, True)}


def main() -> int:
    counts: Counter[tuple[str, bool]] = Counter()
    with TemporaryDirectory() as folder:
        for original in make_directories(Path(folder)):
            for case in list_cases(original):
                counts[result := compare(case, Path(folder, "damaged"))] += 1
                if result in WRONG:
                    print(f"Wrong verdict ({result[0]}): {case}", flush=True)
    for verdict in (SOUND, UNSURE, FATAL):
        print(f"{verdict}: etcd started {counts[verdict, True]}, failed {counts[verdict, False]}")
    return int(not WRONG.isdisjoint(counts))


if __name__ == "__main__":
    raise SystemExit(main())
