"""`learnetcd ctl`: a client with the commands, output and exit codes of etcdctl 3.4 in v2 mode.

    $ learnetcd ctl set /msg hello           a verb becomes a request      keys
    hello                                    the response is printed       output
    $ learnetcd ctl --debug get /msg         which member is contacted?    client, endpoints
    $ learnetcd ctl watch --forever /msg     a long-polling request        watch_commands

The client works with any etcd that serves the v2 API. It uses only HTTP and does not import Raft,
the store or trio, so a command takes little longer than starting Python. (`backup` and `restore`
operate on files, and import the storage modules only when they run.)

Because scripts depend on etcdctl's behavior, stdout, stderr and exit codes match it exactly, quirks
included. An explanation may follow on stderr, where terminal control characters are escaped.

For the v3 commands (`learnetcd etcdctl`, or `ETCDCTL_API=3`), see `learnetcd.etcd.etcdctl.v3`.

Source: etcd 3.4 etcdctl/ctlv2, client.

| topic | modules, in reading order |
|---|---|
| parsing the command line | `verbs` `flags` `settings` `line` `call` |
| commands | `keys` `read_commands` `write_commands` `watch_commands` |
| | `members` `health` `accounts` |
| files | `backup` `restore`, and the package `files` |
| sending requests | `host` `credentials` `exchange` `endpoints` `client` |
| output | `output` `failures` `hints` `explain` `help` |
| interactive use | `completion` `shell` |
"""
