"""The judge of a v3 store: it sends the same requests to a copy and to the released code.

    difference = play(load(Path("my_etcd")), [Put("a", "1"), Range(only("a"))])
    difference.methods                                  ["Store.range"], if that is to blame

The requests go straight to a store and its watch streams, so this needs neither Raft nor trio, and
also runs in a browser. Our tests compare the released store with the full edition's, and with etcd.

Modules, in reading order: `recording`, `implementation` (the code under test), `replay` and
`comparison`; for the verdict, `symptoms`, `wording`, `contents` and `reasons`; for the requests,
`short_runs` and `random_runs`. A recording of Kubernetes is a third source.
"""
