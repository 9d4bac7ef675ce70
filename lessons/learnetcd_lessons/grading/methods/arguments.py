"""Blame a wrong argument of `save` or `send` on the line that passes it, not on a later symptom."""

from typing import Any
from unittest.mock import patch

from learnetcd.checks.raft_lab.cluster import Cluster
from learnetcd.checks.raft_lab.guard import Program
from learnetcd.checks.raft_lab.runner import Failure, replay


class ArgumentError(Exception):
    """A student's method has called one of ours with the wrong kind of value."""


def find_wrong_argument(program: Program, failure: Failure) -> str:
    """Replay a failure with the arguments checked. Describe the first wrong one, or return ""."""
    module = program.module
    save = module.Raft.save
    send = module.Raft.send

    def checked_save(raft: object, record: Any) -> None:  # noqa: ANN401 (a student's value)
        if not isinstance(record, module.Record):
            raise ArgumentError(
                f"`save` takes a `HardState(term, voted_for)` or one `Entry`, but got {record!r}."
            )
        if isinstance(record, module.HardState) and not isinstance(record.voted_for, str):
            raise ArgumentError(f'`voted_for` is a name or "", but `save` got {record!r}.')
        save(raft, record)

    def checked_send(raft: Any, receiver: object, body: object) -> None:  # noqa: ANN401
        if receiver not in raft.peers:
            raise ArgumentError(f"`send` takes a peer's name first, but got {receiver!r}.")
        if not isinstance(body, module.Body):
            raise ArgumentError(
                f"`send` takes a request or a reply, as in the stub, but got {body!r}."
            )
        send(raft, receiver, body)

    with patch.multiple(module.Raft, save=checked_save, send=checked_send), program.watchdog():
        error = replay(Cluster(program, failure.setup), failure.events, failure.goal)
    if error is None or error.title != ArgumentError.__name__:
        return ""
    place, _, _ = error.detail.partition("\n    called from")
    return place.replace(f"{error.title}: ", "")
