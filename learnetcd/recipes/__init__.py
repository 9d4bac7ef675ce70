"""Recipes for seven common uses of etcd, each contrasted with a naive version that fails.

    recipe       purpose                             the naive version fails because
    discovery    list the running services           a dead service stays in the list
    pubsub       send messages to all subscribers    a message between two requests is missed
    balance      spread requests over services       the list is read only once
    coordinate   wait for a condition                it became true before the watch began
    lock         one holder at a time                a paused holder wakes up late, and writes
    queue        do each job once                    a job is lost with its worker
    election     one program leads a group           two programs both act as leader

The cluster only stores small values, orders the writes and reports changes. Everything else is up
to its clients, which can crash, pause for seconds or lose their connections. Each module therefore
states what its recipe does and does not guarantee.

Run `learnetcd demo lock --naive --fault paused` to see a failure, then omit `--naive` to see how
the recipe handles the same fault.

The recipes use only a few client methods (`learnetcd.client.any_client`), so they work with both of
etcd's APIs: `queue.put(v3.Files(etcd), "mail", "hello")`. Locks and elections also accept a
`v3.Client` directly. With either, they interoperate with `etcdctl lock` and `etcdctl elect`.

Modules, in reading order: `discovery`, `pubsub`, `balance`, `coordinate`, `lock`, `queue`,
`election`; `presence` (a key that its owner keeps alive, used by several recipes); `session` (the
same with a v3 lease); `wait_queue` (v3's locks and elections); `arrivals` (a barrier's keys);
`background` (a task beside a block).
`system` runs programs under faults, `uses` has such programs for each recipe, and `demo` runs those
on real members.
"""
