"""The scenes of chapter 5 about a client that retries."""

from learnetcd.tiny.v3.api import Compare, Operation, Put, Txn
from learnetcd.tiny_stepper.frontends.scenarios.driver import Driver, Script
from learnetcd.tiny_stepper.frontends.scenarios.scenario import scene
from learnetcd.tiny_stepper.frontends.scenarios.scenes.clients import Client, stored
from learnetcd.tiny_stepper.frontends.scenarios.scenes.steps import (
    S1,
    S2,
    elect,
    have_one_log,
    is_acknowledged,
    start_store,
)
from learnetcd.view_model.pictures import DATA

SERIAL = "serial/ann"

SURVIVES = "The new leader has the entry, and commits it along with its own no-op."
NEW_REQUEST = "Raft does not recognize a retry. Each attempt is an entry of its own."
IN_THE_STORE = "The number is in the state machine, so every member that applies the log has it."
WHEN_APPLIED = "The retry is committed like any other entry. It is recognized when it is applied."


@scene("A retry that pays twice", picture=DATA, v3=True)
def paid_twice(driver: Driver) -> Script:
    """A client that retries after a timeout can move the money twice."""
    ann = Client(driver, "Ann")
    yield from start_store(driver, Txn([], _balances(10, 0)))
    driver.say("Ann pays Ben 3 coins, but gets no response. Should she try again?")
    yield from _lose_response(ann, Txn([], _balances(7, 3)), "Ann sends the transfer")
    yield from elect(driver, S2)
    read = yield from ann.get("ann")
    driver.say(
        "A new leader applies the transfer. Ann starts over, and reads her balance.",
        read.value == "7",
        why=SURVIVES,
        about="txn",
        is_key=True,
    )
    yield from ann.call(Txn([], _balances(4, 6)))
    driver.say(
        "Ann subtracts 3 again, so the money moves twice.",
        stored(driver, S2).get("ben") == "6",
        why=NEW_REQUEST,
        is_key=True,
        labels={"ben": "received 6 instead of 3"},
    )


@scene("Serial numbers", picture=DATA, v3=True)
def serial_numbers(driver: Driver) -> Script:
    """A state machine that records each client's last serial number applies a request once."""
    ann = Client(driver, "Ann")
    transfer = Txn([Compare(SERIAL, "value", "<", "1")], [*_balances(7, 3), Put(SERIAL, "1")])
    yield from start_store(driver, Txn([], [*_balances(10, 0), Put(SERIAL, "0")]))
    driver.say("Ann numbers her requests. Can the state machine recognize a retry?")
    yield from _lose_response(ann, transfer, "Ann sends the transfer as her request 1")
    yield from elect(driver, S2)
    driver.say(
        "The new leader applies the transfer, and records its serial number.",
        stored(driver, S2).get(SERIAL) == "1",
        why=IN_THE_STORE,
    )
    before = driver[S2].keys_of(v3=True)
    yield from ann.call(transfer)
    driver.say(
        "Ann resends request 1, which is recognized and not applied again.",
        driver[S2].keys_of(v3=True) == before,
        why=WHEN_APPLIED,
        is_key=True,
        labels={SERIAL: "request 1 is already applied"},
    )


def _balances(ann: int, ben: int) -> list[Operation]:
    return [Put("ann", str(ann)), Put("ben", str(ben))]


def _lose_response(client: Client, transfer: Txn, sending: str) -> Script:
    driver = client.driver
    last_index = driver[S1].log.last_index
    request = yield from client.send(transfer)
    yield from driver.wait(lambda: driver[S2].log.last_index > last_index and have_one_log(driver))
    yield from driver.sync()
    driver.say(f"{sending}, and it reaches every log.", have_one_log(driver), about="propose")
    yield from driver.crash(S1)
    driver.say(
        "The leader crashes before it responds. Ann can't tell whether she has paid.",
        not is_acknowledged(driver, request),
    )
