"""Version: the etcd version that this server emulates, and the cluster version.

    GET /version     {"etcdserver":"3.4.45","etcdcluster":"3.4.0"}

The first field is this server's version. The second is the highest version that all members
support, which the leader determines and writes to the internal key `/0/version`. Until then it is
`not_decided`.

Source: etcd 3.4 etcdserver/api/etcdhttp/base.go, version/version.go.
"""

import json

from learnetcd.etcd.api_v2.call import Call
from learnetcd.etcd.api_v2.http import HttpResponse
from learnetcd.etcd.api_v2.responses import json_response
from learnetcd.etcd.member import cluster
from learnetcd.etcd.member.version import SERVER_VERSION
from learnetcd.etcd.store_v2.event_json import encode_value
from learnetcd.etcd.store_v2.store import Store

FALLBACK_VERSION = "2.0.0"
"""Assumed for an etcd without this endpoint (etcdserver/cluster_util.go, getVersion)."""


def version(call: Call) -> HttpResponse:
    """GET /version."""
    return version_response(call.member.store)


def version_response(store: Store) -> HttpResponse:
    """Build the version response, which is also served on the peer port."""
    agreed = cluster.version(store) or "not_decided"
    return json_response(encode_value({"etcdserver": SERVER_VERSION, "etcdcluster": agreed}))


def parse_version(response: HttpResponse, of: str = "etcdserver") -> str:
    """Return the version in a peer's response, or "" if it is missing.

    `of` names the field to read: "etcdserver" or "etcdcluster".
    """
    if response.status == 404:
        return FALLBACK_VERSION
    try:
        document = json.loads(response.body)
    except ValueError:
        return ""
    reported = document.get(of) if isinstance(document, dict) else None
    return reported if isinstance(reported, str) else ""
