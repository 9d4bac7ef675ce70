"""`learnetcd ctl` with `ETCDCTL_API=3`: the verbs of etcdctl 3.4's v3 half.

    $ export ETCDCTL_API=3
    $ learnetcd ctl put /msg hello           POST /v3/kv/put      {"key":"L21zZw==","value":...}
    OK
    $ learnetcd ctl get --prefix /           POST /v3/kv/range    {"key":"Lw==","range_end":"MA=="}

etcdctl speaks gRPC. These pages send the same messages as JSON to the gateway, which every etcd
from 3.4 on has at `/v3/`. So they use the HTTP client of the v2 verbs, with its certificates and
its way from one endpoint to the next. One call is not in the gateway, and goes by gRPC.

Source: etcd 3.4 etcdctl/ctlv3.

Differs: after a wrong flag, `ctl` names the help; etcdctl prints all of it. A flag takes precedence
over its variable; etcdctl refuses to have both.

| about | pages, in reading order |
|---|---|
| from a command line to a call | `verbs` `flags` `numbers` `settings` `line` |
| the requests | `gateway` `grpc` |
| locks | `session` `supervision` |
| the verbs | the package `commands` |
| what the user reads | `output` `go_fields` `failures` `hints` `explain` |
| more comfort | `completion` `shell` |
"""
