"""Execute order 7 exactly once, reading the receipt only after a failure.

This saves two reads in the common case. A failed transaction can mean either that the order is done
or that another client got in first, and the receipt tells the two apart.
"""

from learnetcd import OutcomeUnknownError
from learnetcd.client.v3 import Key, get, put
from learnetcd_lessons.checks.etcd_client import Etcd


def promote(etcd: Etcd, me: str) -> None:
    """Retry until the receipt exists."""
    try:
        counter = etcd.txn(then=[get("promotions")]).results[0].pair
        assert counter is not None, "the counter always exists"
        response = etcd.txn(
            when=[
                Key("order/7").version == 0,
                Key("promotions").mod_revision == counter.mod_revision,
            ],
            then=[
                put("order/7", me),
                put("primary", me),
                put("promotions", str(int(counter.value) + 1)),
            ],
            otherwise=[get("order/7")],
        )
        if response.succeeded or response.results[0].value is not None:
            return
    except OutcomeUnknownError:
        pass
    promote(etcd, me)
