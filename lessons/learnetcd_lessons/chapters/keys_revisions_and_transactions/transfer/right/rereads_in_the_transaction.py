"""A failed transaction returns the current balances, as in the Kubernetes apiserver."""

from learnetcd.client.v3 import Key, get, put


def transfer(etcd, me):
    reads = [get("ann"), get("ben")]
    response = etcd.txn(then=reads)
    while int(response.results[0].value) >= 7:
        pairs = [result.pair for result in response.results]
        response = etcd.txn(
            when=[Key(pair.key).version == pair.version for pair in pairs],
            then=[
                put(pair.key, str(int(pair.value) + change))
                for pair, change in zip(pairs, (-7, 7), strict=True)
            ],
            otherwise=reads,
        )
        if response:
            return response
    return False
