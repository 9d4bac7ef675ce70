"""Notify: telling systemd that the server is ready.

With `Type=notify` in its unit, `systemctl start` waits until the server reports that it is ready,
and dependent services start only then. The report is one datagram, `READY=1`, to the socket that
systemd names in the environment. In a terminal there is no such variable, and nothing is sent.

Source: systemd's sd_notify(3); etcd 3.4 etcdmain/main.go.
"""

import os
import socket
from contextlib import suppress


def notify_systemd_ready() -> None:
    """Send `READY=1` to systemd, if it started this process."""
    address = os.environ.get("NOTIFY_SOCKET", "")
    if not address:
        return
    if address.startswith("@"):
        address = "\0" + address[1:]  # a Linux abstract socket, which has no file
    # Keep running even if systemd is unreachable.
    with suppress(OSError), socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as sock:
        sock.setblocking(False)
        sock.sendto(b"READY=1", address)
