"""Check the health of each member, and of the cluster as a whole.

    $ learnetcd ctl cluster-health
    member 8211f1d0f64f3269 is healthy: got healthy result from http://10.0.0.1:2379
    member 91bc3c398fb3c146 is unreachable: [http://10.0.0.2:2379] are all unreachable
    cluster is degraded

A member is healthy if it has a leader and can commit a write. The result comes from the first of
its client URLs that responds, so check the URL in the output: if several members advertise
`127.0.0.1`, the member on your own machine responds for all of them.

Source: etcd 3.4 etcdctl/ctlv2/command/cluster_health.go.
Differs: if a member hangs, `cluster-health` gives up after `--total-timeout`; etcdctl waits
forever.
"""

import json

from learnetcd.etcd.etcdctl import endpoints
from learnetcd.etcd.etcdctl.call import Call
from learnetcd.etcd.etcdctl.endpoints import InvalidUrlError
from learnetcd.etcd.etcdctl.exchange import Request
from learnetcd.etcd.etcdctl.failures import UNHEALTHY, CommandEnded, RequestError, error
from learnetcd.etcd.etcdctl.host import host, print_line
from learnetcd.etcd.etcdctl.members import Member, list_members

PAUSE_S = 10


def cluster_health(call: Call) -> None:
    """Check each member, once or repeatedly."""
    try:
        members = list_members(call.client)
    except RequestError as failure:
        print_line("cluster may be unhealthy: failed to list members")
        raise error(failure) from None
    if call.bool_flag("forever"):
        _report_until_interrupted(call, members)
    elif not _report_health(call, members):
        raise CommandEnded(UNHEALTHY)


def _report_until_interrupted(call: Call, members: list[Member]) -> None:
    try:
        while True:
            _report_health(call, members)
            print_line(f"\nnext check after {PAUSE_S} second...\n")
            host().sleep(PAUSE_S)
    except KeyboardInterrupt:
        raise CommandEnded(0) from None


def _report_health(call: Call, members: list[Member]) -> bool:
    """Print the health of each member and of the cluster. Return whether all are healthy."""
    healthy = [member for member in members if is_healthy(call, member)]
    print_line(f"cluster is {cluster_state(len(healthy), len(members))}")
    return len(healthy) == len(members)


def cluster_state(healthy_count: int, members: int) -> str:
    """Return the state of the cluster for this number of healthy members."""
    if healthy_count == members:
        return "healthy"
    return "degraded" if healthy_count else "unavailable"


def is_healthy(call: Call, member: Member) -> bool:
    """Try a member's client URLs until one responds, and print the result."""
    if not member.client_urls:
        print_line(f"member {member.id} is unreachable: no available published client urls")
        return False
    for url in member.client_urls:
        try:
            healthy = check_health(call, url)
        except RequestError as failure:
            where = f"member {member.id} on {url}"
            print_line(f'failed to check the health of {where}: Get "{url}/health": {failure}')
            continue
        state = "healthy" if healthy else "unhealthy"
        print_line(f"member {member.id} is {state}: got {state} result from {url}")
        return healthy
    urls = " ".join(member.client_urls)
    print_line(f"member {member.id} is unreachable: [{urls}] are all unreachable")
    return False


def check_health(call: Call, url: str) -> bool:
    """Whether the member at this URL is healthy; raise `RequestError` if it does not respond."""
    try:
        response = call.client.probe(endpoints.parse(url), Request("GET", "/health"))
        return json.loads(response.body)["health"] in ("true", True)
    except InvalidUrlError as failure:
        raise RequestError(str(failure)) from None
    except ValueError, LookupError, TypeError:
        raise RequestError("not an etcd response") from None
