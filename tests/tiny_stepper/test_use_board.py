"""The picture of a use: what its programs believe, against what the store has."""

from learnetcd.recipes.demo.reports import Action, DemoState, Report
from learnetcd.tiny.v3 import api
from learnetcd.tiny.v3.store import Store
from learnetcd.tiny_stepper.drawing.frames.v3_keyspace import Keyspace
from learnetcd.tiny_stepper.frontends.uses.board import draw_use


def rows(name, store, *reports):
    programs = tuple(dict.fromkeys(report.program for report in reports))
    board = draw_use(name, DemoState(programs, reports), Keyspace.of(store), {1: 1500})
    return {row.label: row for row in board.rows}


def notes(row):
    return [(note.text, note.tone) for note in row.notes]


def store_with(key, value):
    store = Store()
    store.apply(api.Grant(ttl=4, id=1))
    store.apply(api.Put(key, value, lease=1))
    return store


def test_a_paused_holder_is_contradicted_once_its_key_is_gone():
    store = store_with("/locks/db/1", "Alice")
    reports = Report("Alice", Action.HOLDS_LOCK, token=2), Report("Alice", Action.PAUSED)
    belief = ("(paused) holds the lock: token 2", "active")
    assert notes(rows("lock", store, *reports)["Alice"]) == [belief]
    store.apply(api.Revoke(1))
    first, second = notes(rows("lock", store, *reports)["Alice"])
    assert (first, second[1]) == (belief, "bad")


def test_a_dead_service_is_listed_until_its_lease_ends():
    store = store_with("/services/web/web1", "10.0.0.1")
    reports = Report("web1", Action.SERVES, "10.0.0.1"), Report("web1", Action.KILLED)
    board = draw_use("discovery", DemoState(("web1",), reports), Keyspace.of(store), {1: 1500})
    server, key = board.rows
    assert notes(server) == [("dead, but still listed", "bad")]
    assert (key.card.ring.text, key.card.lines[0].tone) == ("1.5 s", "bad")
    store.apply(api.Revoke(1))
    board = draw_use("discovery", DemoState(("web1",), reports), Keyspace.of(store), {})
    assert notes(board.rows[0]) == [("dead, and no longer listed", "plain")]


def test_a_job_that_was_taken_is_lost_only_when_its_worker_dies():
    reports = Report("Alice", Action.ADDS, "job 1"), Report("Bob", Action.TAKES, "job 1")
    assert rows("queue", Store(), *reports)["job 1"].notes[0].tone == "active"
    killed = Report("Bob", Action.KILLED)
    assert rows("queue", Store(), *reports, killed)["job 1"].notes[0].text.startswith("lost")
