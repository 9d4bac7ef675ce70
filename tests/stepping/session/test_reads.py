"""What each way to read a key costs: the numbers of the textbook, counted in the run."""

from learnetcd.stepping.session.session import Session


def costs(session: Session, member: int) -> list[str]:
    """The cost of each way to read."""
    return [text.partition("Cost: ")[2] for _, text, _ in session.compare_reads(member, "x").lines]


def test_read_costs_at_the_leader_for_local_log_and_read_index_reads():
    assert costs(Session.open("read-index", api="v3"), 1) == ["nothing.", "4 messages."]
    assert costs(Session.open("read-index", api="v2"), 1) == [
        "nothing.",
        "8 messages, 1 log entry, 3 disk writes.",
        "4 messages.",
    ]


def test_a_read_index_read_at_a_follower_costs_two_more_messages():
    assert costs(Session.open("read-at-follower"), 3)[-1] == "6 messages."


def test_a_lease_makes_a_linearizable_read_free():
    assert costs(Session.open("lease-read"), 1)[-1] == "nothing."


def test_a_missing_key_is_a_result_for_every_read_kind():
    found = Session.open("read-index", api="v2").compare_reads(1, "nothing")
    assert ["100 Key not found" in text for _, text, _ in found.lines] == [True] * 3
