"""Maintenance commands that keep the database small and manage its space alarm.

    $ learnetcd etcdctl compaction 1000          discard the history before revision 1000
    $ learnetcd etcdctl defrag                   return free space to the file system
    $ learnetcd etcdctl alarm disarm             allow writes again

Once the database reaches its quota, the cluster rejects writes. To recover, run all three commands
in this order.

Source: etcd 3.4 etcdctl/ctlv3/command/compaction_command.go, defrag_command.go, alarm_command.go.
"""

from contextlib import closing

from learnetcd.etcd.etcdctl.call import Call
from learnetcd.etcd.etcdctl.failures import CommandEnded, RequestError, print_error
from learnetcd.etcd.etcdctl.host import host
from learnetcd.etcd.etcdctl.v3.commands.cluster import format_elapsed_time, selected_endpoints
from learnetcd.etcd.etcdctl.v3.failures import REJECTED, error
from learnetcd.etcd.etcdctl.v3.gateway import send_request
from learnetcd.etcd.etcdctl.v3.numbers import InvalidNumberError, parse_int64
from learnetcd.etcd.etcdctl.v3.output import print_lines, show
from learnetcd.etcd.wire.rpcpb.kv import CompactionRequest, CompactionResponse
from learnetcd.etcd.wire.rpcpb.maintenance import (
    AlarmAction,
    AlarmMember,
    AlarmRequest,
    AlarmResponse,
    DefragmentRequest,
    DefragmentResponse,
    format_alarm,
)


def compaction(call: Call) -> None:
    """Discard the history before a revision."""
    try:
        revision = parse_int64(call.arguments[0])
    except InvalidNumberError as failure:
        raise error(str(failure)) from None
    request = CompactionRequest(revision, physical=call.bool_flag("physical"))
    send_request(call.client, "kv/compaction", request, CompactionResponse)
    print_lines([f"compacted revision {revision}"])


def defragment(call: Call) -> None:
    """Have each endpoint rewrite its database. It serves no other requests in the meantime."""
    if folder := call.text("data-dir"):
        if call.bool_flag("cluster") and call.emulates_etcd_3_6:
            raise error("--data-dir defragments one stopped member, so it cannot take --cluster")
        defragment_folder(folder)
        return
    has_failed = False
    for endpoint, client in selected_endpoints(call):
        began = host().now()
        try:
            send_request(client, "maintenance/defragment", DefragmentRequest(), DefragmentResponse)
        except RequestError as failure:
            took = f". took {format_elapsed_time(began)}." if call.emulates_etcd_3_6 else ""
            print_error(f"Failed to defragment etcd member[{endpoint}]{took} ({failure})\n")
            has_failed = True
        else:
            took = f". took {format_elapsed_time(began)}" if call.emulates_etcd_3_6 else ""
            print_lines([f"Finished defragmenting etcd member[{endpoint}]{took}"])
    if has_failed:
        raise CommandEnded(REJECTED)


def defragment_offline(call: Call) -> None:
    """Run `etcdutl defrag`, which never connects to a member."""
    if not call.text("data-dir"):
        raise error('required flag(s) "data-dir" not set')
    defragment_folder(call.text("data-dir"))


def defragment_folder(folder: str) -> None:
    """Defragment the database of a stopped member."""
    # Lazy imports: few commands need the storage modules.
    from learnetcd.etcd.etcdctl.files.snapshot_file import open_database
    from learnetcd.etcd.etcdctl.files.staging import clean_up_on_sigterm
    from learnetcd.etcd.storage.bolt.database import Database
    from learnetcd.etcd.storage.directory import Directory
    from learnetcd.etcd.storage.real_files import RealFiles

    path = Directory(folder).db
    # `open_database` rejects a missing or foreign file before it is opened for writing.
    with open_database(path), clean_up_on_sigterm():
        try:
            with closing(Database(RealFiles(), path)) as database:
                database.defragment()
        except OSError as failure:
            raise error(f"cannot rewrite {path}: {str(failure.strerror).lower()}") from None


# --- alarms -------------------------------------------------------------------------------------


def list_alarms(call: Call) -> None:
    """Show the alarms."""
    show_alarms(call, send_alarm_request(call, AlarmRequest()))


def disarm(call: Call) -> None:
    """Disarm all alarms, and print them."""
    disarmed: list[AlarmMember] = []
    for active in send_alarm_request(call, AlarmRequest()).alarms:
        request = AlarmRequest(AlarmAction.DEACTIVATE, active.memberID, active.alarm)
        disarmed += send_alarm_request(call, request).alarms
    show_alarms(call, AlarmResponse(alarms=tuple(disarmed)))


def send_alarm_request(call: Call, request: AlarmRequest) -> AlarmResponse:
    """Send a request about alarms."""
    return send_request(call.client, "maintenance/alarm", request, AlarmResponse)


def show_alarms(call: Call, response: AlarmResponse) -> None:
    """Print alarms, each with a trailing space as in etcdctl."""
    show(call, response, map(format_alarm, response.alarms))
