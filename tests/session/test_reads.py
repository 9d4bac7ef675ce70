"""What each way to read a key costs: the numbers of the textbook, counted in the run."""

from learnetcd.session.session import Session


def costs(session: Session, member: int) -> list[str]:
    """The three ways, from their costs on."""
    return [text.partition("Cost: ")[2] for _, text, _ in session.compare_reads(member, "x").lines]


def test_at_the_leader_a_fresh_read_takes_one_round_and_the_log_takes_two_and_the_disks():
    assert costs(Session.open("read-index"), 1) == [
        "nothing.",
        "8 messages, 1 log entry, 3 disk writes.",
        "4 messages.",
    ]


def test_a_follower_has_to_ask_the_leader_first():
    assert costs(Session.open("read-at-follower"), 3)[2] == "6 messages."


def test_a_lease_makes_a_fresh_read_free():
    assert costs(Session.open("lease-read"), 1)[2] == "nothing."


def test_a_key_that_is_not_there_is_an_answer():
    found = Session.open("read-index").compare_reads(1, "nothing")
    assert ["100 Key not found" in text for _, text, _ in found.lines] == [True] * 3
