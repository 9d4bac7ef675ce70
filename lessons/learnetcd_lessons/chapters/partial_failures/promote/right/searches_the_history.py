"""Write no receipt. Resend the transaction unchanged, and look for its effect in the history."""

from contextlib import suppress

from learnetcd import OutcomeUnknownError
from learnetcd.client.v3 import Key, get, put


def promote(etcd, me):
    while True:
        counter = retry(etcd.txn, then=[get("promotions")]).results[0].pair
        if retry(
            etcd.txn,
            when=[Key("promotions").mod_revision == counter.mod_revision],
            then=[put("primary", me), put("promotions", str(int(counter.value) + 1))],
        ):
            return
        if retry(etcd.get, "primary", revision=counter.mod_revision + 1) == me:
            return


def retry(call, *args, **options):
    while True:
        with suppress(OutcomeUnknownError):
            return call(*args, **options)
