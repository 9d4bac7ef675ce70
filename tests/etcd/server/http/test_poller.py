"""The poller: the order of calls, and answers that leave together."""

from functools import partial

from learnetcd.etcd.server.http.poller import Poller


def test_sends_in_a_batch_are_deferred_and_others_are_immediate():
    poller = Poller()
    log: list[str] = []

    def respond(name: str) -> None:
        log.append(f"{name} is answered")
        poller.call_after_round(partial(log.append, f"{name} is sent to"))

    def respond_twice() -> None:
        respond("7")
        poller.in_batch(partial(respond, "12"))  # which is part of this round

    poller.in_batch(respond_twice)
    assert log == ["7 is answered", "12 is answered", "7 is sent to", "12 is sent to"]
    respond("9")
    assert log[4:] == ["9 is answered", "9 is sent to"]
    poller.close()
