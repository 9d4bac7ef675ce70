"""One transaction either creates the key or reports its owner."""

from learnetcd import OutcomeUnknownError
from learnetcd.client.v3 import Key, get, put


def claim(etcd, me):
    delay = 0.1
    while True:
        try:
            response = etcd.txn(
                when=[Key("owner").create_revision == 0],
                then=[put("owner", me)],
                otherwise=[get("owner")],
            )
            return response.succeeded or response.results[0].value == me
        except OutcomeUnknownError:
            etcd.sleep(delay)
            delay = min(2 * delay, 5)
