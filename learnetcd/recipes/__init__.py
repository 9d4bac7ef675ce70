"""Recipes: seven common uses of etcd, each with the mistake of its naive form.

    recipe       purpose                             the naive form fails because
    discovery    list the running services           a dead service stays in the list
    pubsub       send messages to all subscribers    a message between two requests is missed
    balance      spread requests over services       the list is read only once
    coordinate   wait for a condition                it came true before the watch began
    lock         one holder at a time                a paused holder wakes up late, and writes
    queue        do each job once                    a job is lost with its worker
    election     one program leads a group           two programs believe that they lead

A cluster keeps small values in order and reports their changes. The rest is the work of the
programs that use it, and programs crash, pause for seconds and lose connections. So each page says
what its recipe guarantees, and what it can't guarantee.

`learnetcd demo lock --naive --fault paused` shows the failure; without `--naive` it shows the
recipe under the same fault.

A recipe needs only a few methods of a client (`learnetcd.client.any_client`), so it runs on both
APIs of etcd: `queue.put(v3.Files(etcd), "mail", "hello")`. Locks and elections also take a
`v3.Client` itself, and then share their keys with `etcdctl lock` and `etcdctl elect`.

Pages, in reading order: `discovery`, `pubsub`, `balance`, `coordinate`, `lock`, `queue`,
`election`; `presence` (a key that its owner keeps alive, which several recipes use); `place`
(such a key in a v3 queue).
"""
