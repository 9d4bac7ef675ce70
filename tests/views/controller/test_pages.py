"""The pages for a member's store and state, after what a user has typed."""

import pytest

from learnetcd.views.pages import Subject, catalog
from tests.views.controller.test_stages import after, rows_of


def text_of(controller, name):
    return str(catalog.build(name, Subject.of(controller)).blocks)


@pytest.mark.parametrize(
    ("condition", "value"),
    [
        ("prev_exist:on", "new"),
        ("prev_exist:off", "old"),
        ("prev_index:2", "new"),
        ("prev_index:3", "old"),
    ],
)
def test_a_conditional_write_becomes_a_transaction(condition, value):
    controller = after("put S1 x=old", "settle")
    controller.do("put", f"x=new {condition}")
    controller.session.act("settle")
    assert rows_of(controller, "store")[0].text == f"x = {value}"
    assert "Last transaction" in text_of(controller, "store")


def test_a_v2_store_shows_a_ttl_and_the_v3_keys_beside_it():
    writes = ("put S1 x=1", "settle", "put S1 x=2 ttl:60", "v3 put S1 y=3", "settle")
    notes = {row.text: row.note for row in rows_of(after(*writes, api="v2"), "store")}
    assert list(notes) == ["x = 2", "y = 3"]
    assert "TTL 60 s" in notes["x = 2"]


def test_the_state_of_a_deposed_leader_marks_the_entry_that_it_will_lose():
    controller = after("partition 1|23", "put S1 x=1", "elect S2", "put S2 x=2", "run 100 ms")
    controller.do("choose_member", "1")
    (doomed,) = [row for row in rows_of(controller, "state") if "conflicts" in row.note]
    assert "x=1" in doomed.text


def test_a_restarted_member_knows_no_leader():
    controller = after("crash S2", "restart S2")
    controller.do("choose_member", "2")
    assert "knows no leader" in text_of(controller, "state")


def test_the_disk_lists_what_the_last_backend_commit_has_saved():
    controller = after("put S1 x=1", "settle", "backend commit S1", "put S1 y=2", "settle")
    controller.do("choose_member", "1")
    (saved,) = [row.text for row in rows_of(controller, "disk") if "consistent index" in row.text]
    assert saved.endswith(": x=1")
