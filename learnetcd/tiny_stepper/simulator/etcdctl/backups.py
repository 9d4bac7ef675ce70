"""The verbs for backups, which keep them in the run instead of in files."""

from collections.abc import Callable
from typing import TYPE_CHECKING

from learnetcd.etcd.etcdctl.call import Call
from learnetcd.etcd.etcdctl.client import server_error
from learnetcd.etcd.etcdctl.exchange import Request
from learnetcd.etcd.etcdctl.v3.gateway import stream_responses
from learnetcd.etcd.wire.rpcpb.maintenance import SnapshotRequest, SnapshotResponse
from learnetcd.tiny.state import State
from learnetcd.tiny_stepper.simulator.backups import check_backup

if TYPE_CHECKING:
    from learnetcd.tiny_stepper.simulator.etcdctl.host import SimulatedHost


def save(host: SimulatedHost, call: Call) -> None:
    """Serve `snapshot save`."""
    from learnetcd.etcd.etcdctl.v3.commands import snapshot  # lazy: it loads etcd's file formats

    snapshot.check_one_endpoint(call)
    path = "maintenance/snapshot"
    *parts, _checksum = stream_responses(call.client, path, SnapshotRequest(), SnapshotResponse)
    host.client.backup = b"".join(part.blob for part in parts).decode()
    host.write_line(f"Snapshot saved at {call.arguments[0]}")


def back_up(host: SimulatedHost, call: Call) -> None:
    """Serve v2's `backup`.

    Differs: the real one copies a data directory. This asks the member, as `curl /backup` does.
    """
    response = call.client.send_request(Request("GET", "/backup"))
    if response.status != 200:
        raise server_error(response)
    host.client.backup = response.body.decode().strip()


def show_status(host: SimulatedHost, call: Call) -> None:
    """Serve `snapshot status`."""
    from learnetcd.etcd.etcdctl.v3.commands import snapshot  # lazy, as above
    from learnetcd.tiny_grpc.files import summarize_state

    data = host.simulated_file(call.arguments[0])
    state = State()
    state.restore(check_backup(data.decode()))
    snapshot.show_status(call, *summarize_state(state, len(data)), version="")


VERBS: dict[str, Callable[[SimulatedHost, Call], None]] = {
    "snapshot save": save,
    "backup": back_up,
    "snapshot status": show_status,
}
