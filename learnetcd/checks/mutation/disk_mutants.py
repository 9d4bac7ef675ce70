"""Disk mutants: bugs in the WAL and snapshot files, S01 to S10.

A member can agree with all its peers about the log and still lose it: a crash can tear a record, a
bit can flip, a sync can fail or be skipped, and new writes can be appended after a torn record.

Source: the issues named at each mutant; Alagappan and others, Protocol-Aware Recovery (FAST 2018);
Rebello and others, Can Applications Recover from fsync Failures? (ATC 2020).
"""

from functools import partial

from learnetcd.checks.mutation.mutant import (
    DURABILITY,
    LIVENESS,
    NO_RUN,
    STATE_MACHINE_SAFETY,
    Edit,
    Mutant,
)

disk_mutant = partial(Mutant, tests=("tests/etcd/storage",))

DISK_MUTANTS = (
    disk_mutant(
        "S01",
        "torn-is-damage",
        "refuses to start when a crash has torn the last record",
        LIVENESS,
        module="etcd.storage.tail",
        old="    start = corruption.offset + LENGTH_BYTES\n    kinds: list[int] = []\n",
        new="    return False\n    start = corruption.offset + LENGTH_BYTES\n"
        "    kinds: list[int] = []\n",
        hint="files",
        known_from="etcd #5230, #6378, #6515",
    ),
    disk_mutant(
        "S02",
        "damage-is-torn",
        "mistakes a corrupt record in the middle for a torn one, and truncates the WAL there",
        DURABILITY,
        module="etcd.storage.scan",
        old="if in_head or not is_last or not tail.is_torn(data, corruption):",
        new="if in_head:",
        hint=NO_RUN,
        known_from="Protocol-Aware Recovery: most of the systems tested",
    ),
    disk_mutant(
        "S03",
        "unchecked-sum",
        "reads records without verifying their checksums",
        STATE_MACHINE_SAFETY,
        module="etcd.storage.record",
        old='    running_crc = crc32c.extend(running_crc, record.data or b"")\n'
        "    if running_crc != record.crc:\n",
        new='    running_crc = crc32c.extend(running_crc, record.data or b"")\n    if False:\n',
        hint="files",
    ),
    disk_mutant(
        "S04",
        "leftovers",
        "appends after a torn record without erasing the rest of it",
        LIVENESS,
        module="etcd.storage.wal",
        old="                file.write(self._end, bytes(recovered.scan.remains))\n",
        new="                pass\n",
        hint="files",
        known_from="a comment in etcd wal/wal.go",
    ),
    disk_mutant(
        "S05",
        "no-sync",
        "never syncs its WAL, which survives a killed process but not a power failure",
        DURABILITY,
        module="etcd.storage.wal",
        old="        file.write(self._end, data)\n        file.sync()\n",
        new="        file.write(self._end, data)\n",
        hint="files",
        known_from="etcd #14143",
    ),
    disk_mutant(
        "S06",
        "failed-sync-forgotten",
        "continues after a failed fsync, as if the next one could make up for it",
        DURABILITY,
        module="etcd.storage.wal",
        old="        file.write(self._end, data)\n        file.sync()\n",
        new="        file.write(self._end, data)\n"
        "        try:\n            file.sync()\n        except OSError:\n"
        "            pass  # the next one will do\n",
        hint=NO_RUN,
        known_from="PostgreSQL before version 12",
    ),
    disk_mutant(
        "S07",
        "name-not-synced",
        "creates a new WAL file without syncing the directory",
        DURABILITY,
        module="etcd.storage.wal",
        old='        self._files.rename(path, f"{self._directory.wal}/{name}")\n'
        "        self._files.sync_folder(self._directory.wal)\n",
        new='        self._files.rename(path, f"{self._directory.wal}/{name}")\n',
        hint="files",
    ),
    disk_mutant(
        "S08",
        "released-too-early",
        "purges the WAL before a snapshot that a restart would not use yet",
        f"{DURABILITY}, {LIVENESS}",
        module="etcd.storage.wal",
        old="self._markers.take_valid(self.hard_state.commit)",
        new="self._markers.take_valid(1 << 64)",
        hint="files",
        known_from="etcd #10219",
    ),
    Mutant(
        "S09",
        "applied-twice",
        "labels a snapshot with the previous index, so a restart applies an entry twice",
        STATE_MACHINE_SAFETY,
        module="etcd.member.snapshots",
        old="    term = member.raft.log.term_at(member.applied_index)\n",
        new="    member.applied_index -= 1\n"
        "    term = member.raft.log.term_at(member.applied_index)\n",
        further_edits=(
            Edit(
                "etcd.member.snapshots",
                "    member.own_snapshot = snapshot\n",
                "    member.applied_index += 1\n    member.own_snapshot = snapshot\n",
            ),
        ),
        hint="snapshots",
        known_from="etcd #13766",
    ),
    disk_mutant(
        "S10",
        "amnesia",
        "restarts as a new member with its old ID after losing its WAL",
        DURABILITY,
        module="etcd.storage.recovery",
        old="    if names.segments(files, directory):\n        return False\n",
        new="    return not names.segments(files, directory)\n",
        hint=NO_RUN,
        known_from="etcd #13509, #20269",
    ),
)
"""Bugs in disk storage."""
