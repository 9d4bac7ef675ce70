"""Parsing the JSON errors that a gateway returns to its clients.

    {"error":"etcdserver: user name is empty","message":"etcdserver: ...","code":3}     etcd 3.4
    {"error":{"grpc_code":14,"http_code":503,"message":"etcdserver: no leader"}}        in a stream
    {"code":3,"message":"etcdserver: user name is empty","details":[]}                  etcd 3.6

Source: grpc-gateway runtime/errors.go, in its versions 1 and 2.
"""

import json

from learnetcd.etcd.wire.rpcpb.errors import Code, Status

CERTIFICATE_HINT = (
    "(with --client-cert-auth, etcd's gateway works only if the server's certificate is valid for "
    "clients, too)"
)
"""Why a gateway may fail to reach its own member: it presents the server's certificate."""


def parse_status(body: bytes) -> Status | None:
    """Parse an error body, returning None if it is not a gateway error."""
    try:
        fields = json.loads(body)
        if isinstance(fields.get("error"), dict):
            fields = fields["error"]
        message = fields["message"]
        code = Code(fields.get("grpc_code", fields.get("code")))
    except ValueError, LookupError, TypeError, AttributeError:
        return None  # the body is not JSON, or has none of the three forms
    if message == "connection closed":
        return Status(code, f"{message} {CERTIFICATE_HINT}")
    return Status(code, message)
