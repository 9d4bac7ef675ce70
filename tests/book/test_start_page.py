"""The start page's story: each act shows what its heading claims."""

import pytest

from learnetcd.view_model.model import Beat
from learnetcd.view_model.model.sentence import Noun
from learnetcd_book import start_page
from tests.views.widgets.example_animation import PICTURE, REFRESH, story, words_in


@pytest.fixture(scope="module")
def acts() -> list[list[Beat]]:
    """Recording them also checks the `=`, `?` and `!` lines of the story's scene."""
    return start_page.acts()


def ending(act: list[Beat]) -> tuple[list[str], str, str]:
    """Each member's status and value, and the shop's last request with its result."""
    frame = act[-1].after
    members = [f"{one.status} {one.log[-1].text.removeprefix('orders=')}" for one in frame.members]
    return members, frame.clients[-1].request, frame.clients[-1].status


def ballots(act: list[Beat]) -> list[tuple[int, int, bool]]:
    """The voter, the candidate, and whether the vote was granted."""
    messages = (flight.message for beat in act for flight in beat.flights)
    return [(m.sender, m.receiver, m.kind == "ballot") for m in messages if "ballot" in m.kind]


def test_one_crash_loses_nothing_and_two_stop_writes(acts: list[list[Beat]]):
    assert [ending(act) for act in acts[:3]] == [
        (["leader 41", "follower 41", "follower 41"], "put orders=41", "✓ OK"),
        (["crashed 41", "leader 42", "follower 42"], "put orders=42", "✓ OK"),
        (["crashed 41", "crashed 42", "candidate 42"], "put orders=43", "waiting…"),
    ]


def test_the_stale_member_is_refused_and_catches_up(acts: list[list[Beat]]):
    assert ballots(acts[3]) == [(3, 1, False), (1, 3, True)]
    assert ending(acts[3]) == (
        ["follower 42", "crashed 42", "leader 42"],
        "get orders",
        "✓ orders=42",
    )


def test_without_the_line_the_stale_member_wins_and_erases_a_write(acts: list[list[Beat]]):
    assert acts[4][0].after == acts[3][0].after, "both endings start from the same state"
    assert ballots(acts[4]) == [(3, 1, True)]
    assert ending(acts[4]) == (
        ["leader 41", "follower 41", "follower 41"],
        "get orders",
        "stale: orders=41",
    )
    assert [one.log[-1].was for one in acts[4][-1].after.members] == ["", "orders=42", "orders=42"]


def test_the_shop_never_goes_back_to_an_earlier_request(acts: list[list[Beat]]):
    for act in acts:
        shown = [client.id for beat in act for client in beat.after.clients]
        assert shown == sorted(shown)


def test_the_last_sentence_points_at_the_lost_value(acts: list[list[Beat]]):
    assert Noun("42", "fault", ("entry-2-1", "entry-3-1")) in acts[4][-1].sentence


def test_the_animation_in_the_manual_has_the_current_text(acts: list[list[Beat]]):
    assert words_in(PICTURE.read_text(encoding="utf-8")) == words_in(story(acts)), REFRESH
