"""The v3 commands of `learnetcd etcdctl`, `learnetcd etcdutl` and `learnetcd ctl`.

    $ export ETCDCTL_API=3
    $ learnetcd etcdctl put /msg hello       POST /v3/kv/put      {"key":"L21zZw==","value":...}
    OK
    $ learnetcd etcdctl get --prefix /       POST /v3/kv/range    {"key":"Lw==","range_end":"MA=="}

etcdctl uses gRPC. These modules send the same messages as JSON to the gRPC gateway, which etcd 3.4
and later serve at `/v3/`. This lets them reuse the v2 HTTP client, including its certificate
handling and endpoint failover. One call that the gateway lacks uses gRPC directly.

Source: etcd 3.4 etcdctl/ctlv3.

Differs: after an invalid flag, `ctl` points to the help, whereas etcdctl prints all of it.

| topic | modules, in reading order |
|---|---|
| parsing the command line | `verbs` `account_verbs` `programs` `lookup` `flags` `numbers` |
| | `settings` `line` |
| sending requests | `gateway` `balancer` `grpc` |
| locks | `session` `supervision` |
| commands | the package `commands` |
| output | `output`, `kubernetes_output` `go_fields` `failures` `hints` `explain` |
| interactive use | `completion` `shell` |
"""
