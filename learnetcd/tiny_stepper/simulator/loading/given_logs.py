"""The logs with which the members start, as in an exam question: a row of terms for each."""

import json
from types import ModuleType
from typing import NamedTuple


class GivenLogs(NamedTuple):
    """The entries' terms, and the term that all members are in."""

    rows: tuple[tuple[int, ...], ...]
    term: int

    def records(self, row: int, raft: ModuleType, first_index: int) -> list[object]:
        """One member's WAL. As in the full edition, an entry of term 2 writes the key `t2`."""
        records = [raft.HardState(self.term, "")]
        for index, term in enumerate(self.rows[row], start=first_index):
            command = json.dumps([f"{index}.{term}", "PUT", f"/t{term}", "", None, None, None])
            records.append(raft.Entry(index, term, command))
        return records
