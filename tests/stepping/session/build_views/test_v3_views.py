"""What the screens show of the v3 store, and why: the same for the terminal and the notebook."""

import pytest

from learnetcd.errors import UserError
from learnetcd.stepping.session.opening import new_cluster
from learnetcd.stepping.session.session import Session, Subject
from learnetcd.stepping.session.views.v3_store import V3StoreView
from learnetcd.stepping.simulator.setup import Setup


def send_v3(session: Session, *lines: str) -> V3StoreView:
    """Ask the v3 interface, and look at S1 when all is done."""
    for line in lines:
        session.act(f"v3 {line}")
        session.run_until("quiet")
    return session.view().members[0].v3_store(10)


def why(session: Session, subject: Subject) -> list[str]:
    found = session.why(subject)
    return [found.title, *(f"{symbol} {sentence}" for symbol, sentence, _ in found.lines)]


def client(session: Session, number: int = -1) -> Subject:
    return Subject.client(session.view().clients[number].id)


# --- the store ------------------------------------------------------------------------------------


def test_a_read_is_still_shown_when_every_member_is_down(elected: Session):
    send_v3(elected, "put S1 x=1", "get S1 x serializable")
    for member in (1, 2, 3):
        elected.act(f"crash S{member}")
    assert elected.view().clients[-1].outcome == "done"


def test_a_key_keeps_its_versions_until_compaction(elected: Session):
    store = send_v3(elected, "put S1 x=1", "put S1 x=2", "delete S1 x", "put S1 x=3")
    (key,) = store.keys
    assert [f"{version.value} {version.when}" for version in key.versions] == [
        "3 version 1 at 5",
        '"" deleted at 4',
        "2 version 2 at 3",
        "1 version 1 at 2",
    ]
    assert (store.title, key.is_cut) == ("revision 5", False)
    store = send_v3(elected, "put S1 y=1", "compact S1 3")
    assert store.title == "revision 6, compacted at 3"
    assert store.keys[0].is_cut, "its first version is forgotten"
    assert len(store.keys[0].versions) == 3


def test_narration_describes_what_a_compaction_discarded(elected: Session):
    send_v3(elected, "put S1 x=1", "delete S1 x", "put S1 x=2", "put S1 z=1", "delete S1 z")
    send_v3(elected, "put S1 y=1", "compact S1 7")
    narration = [sentence.text for sentence in elected.narration(1, elected.view().step)]
    assert (
        "S1 compacts its history before revision 7: it discards 4 old versions, including all of z."
    ) in narration


def test_changed_in_lists_the_keys_of_a_revision_and_defaults_to_the_latest(elected: Session):
    store = send_v3(elected, "txn S1 then put a=1, put b=1", "put S1 c=1")
    assert [key.key for key in store.keys_changed_in(2)] == ["a", "b"]
    assert [key.key for key in store.keys_changed_in(0)] == ["c"]


def test_only_the_leader_shows_the_remaining_ttl_of_a_lease(elected: Session):
    send_v3(elected, "lease S1 grant 30 id:7", "put S2 here=ann lease:7")
    first, second, _ = (member.v3_store(10).leases[0] for member in elected.view().members)
    assert (first.clock, first.keys) == ("30 of 30 s left", ("here",))
    assert (second.clock, second.keys) == ("granted for 30 s", ("here",))


def test_users_and_roles_are_shown_a_line_each(elected: Session):
    store = send_v3(
        elected,
        "user S1 add root",
        "user S1 grant-role root root",
        "role S1 add clerk",
        "role S1 grant-permission clerk write a to c",
        "auth S1 enable",
    )
    assert store.accounts == (
        "authentication is enabled",
        "user root: root",
        "role clerk: write a to c",
    )


def test_a_watcher_has_seen_what_its_own_member_applied(elected: Session):
    send_v3(elected, "put S1 a/1=x", "watch S2 a/ prefix")
    elected.act("v3 put S1 a/2=y")
    elected.run_until("S1 applied v3 a/2=y")
    first, second, _ = (member.v3_store(10) for member in elected.view().members)
    assert (first.revision, first.watchers) == (3, ()), "a watcher watches at one member"
    assert [str(watcher) for watcher in second.watchers] == ["c2 watches a/*, has seen 2"]
    elected.run_until("S2 applied v3 a/2=y")
    assert elected.view().members[1].v3_store(10).watchers[0].seen == 3


def test_the_latest_change_and_its_watchers_are_shown_despite_the_limit(elected: Session):
    send_v3(elected, "put S1 a=1", "put S1 b=1", "watch S1 a", "watch S1 z", "put S1 z=1")
    store = elected.view().members[0].v3_store(1)
    assert [key.key for key in store.keys] == ["z"]
    assert [(watcher.keys, watcher.is_woken) for watcher in store.watchers] == [("z", True)]
    later = send_v3(elected, "watch S1 z").watchers
    assert [item.is_woken for item in later] == [True, False, False]


def test_the_last_transaction_shows_which_comparison_failed(elected: Session):
    send_v3(elected, "put S1 x=1")
    store = send_v3(elected, "txn S2 if version(x)=1 and value(x)=2 then put x=3 else get x")
    assert store.branch == "else"
    assert store.comparisons == (
        (True, "the version of x is 1, which is equal to 1"),
        (False, "the value of x is 1, which is not equal to 2"),
    )


# --- why ------------------------------------------------------------------------------------------


def test_why_explains_a_transactions_branch(elected: Session):
    send_v3(elected, "txn S2 if version(x)=0 then put x=1", "txn S3 if version(x)=0 then put x=2")
    assert why(elected, client(elected, 0))[1:3] == [
        "+ x does not exist, so its version counts as 0, which is equal to 0",
        "  all comparisons are true, so the transaction took its then branch",
    ]
    assert why(elected, client(elected))[1:3] == [
        "- the version of x is 1, which is not equal to 0",
        "  a comparison is false, so the transaction took its else branch",
    ]


def test_why_explains_a_read_only_transactions_branch(elected: Session):
    send_v3(elected, "put S1 y=1", "txn S2 if version(x)=0 then get x else get y")
    elected.run_until("answered c2")
    assert "  all comparisons are true, so the transaction took its then branch" in why(
        elected, client(elected)
    )
    assert elected.view().clients[-1].truth == "", "it is in no log"


def test_two_transactions_applied_in_one_step_are_explained_separately(elected: Session):
    elected.act("v3 txn S1 if version(x)=0 then put x=1")
    elected.act("v3 txn S1 if version(x)=0 then put x=2")
    elected.run_until("quiet")
    first, second = (" ".join(why(elected, client(elected, index))) for index in (0, 1))
    assert "its then branch" in first
    assert "its else branch" in second


@pytest.mark.parametrize(
    ("line", "reason"),
    [
        ("put S1 x=1 lease:9", "- lease 9 does not exist"),
        ("compact S1 7", "- revision 7 is in the future (current: 1)"),
        ("txn S1 then put x=1, put x=2", "- a transaction is a single revision, so it "
         "can write a key only once"),
    ],
)  # fmt: skip
def test_why_explains_a_rejected_request(elected: Session, line: str, reason: str):
    send_v3(elected, line)
    assert elected.view().clients[-1].outcome == "refused"
    assert reason in why(elected, client(elected))


def test_why_explains_a_renewal_that_no_server_forwards():
    session = Session(new_cluster(Setup(engine=1)))  # as in a live run
    session.act("elect S1")
    send_v3(session, "lease S2 keep-alive 7")
    assert "- only the leader tracks the TTLs of leases" in why(session, client(session))


def test_a_rejected_transaction_may_still_have_written(elected: Session):
    """Its read was checked before it was proposed, and a compaction came between."""
    send_v3(elected, "put S1 x=1", "put S1 x=2")
    elected.act("v3 txn S1 then put y=1, get x revision:2")
    elected.act("v3 compact S1 3")
    elected.run_until("answered c3 and answered c4")
    rejected = elected.view().clients[2]
    assert (rejected.outcome, rejected.truth) == ("refused", "committed at 4")
    assert elected.run_until("S1 applied v3 y=1").came_true


def test_a_stale_serializable_read_is_marked_as_stale(elected: Session):
    send_v3(elected, "put S1 x=1")
    elected.cut("12|3")
    elected.act("v3 put S1 x=2")
    elected.run_until("answered c2")
    elected.act("v3 get S3 x serializable")
    last = elected.view().clients[-1]
    assert (last.result, last.truth) == (
        "x=1 at revision 2",
        "stale: misses put x=2 at revision 3",
    )
    assert "- the result may be stale: S3 cannot tell if it is behind" in why(
        elected, client(elected)
    )


def test_why_explains_which_reads_see_a_revision(elected: Session):
    send_v3(elected, "put S1 x=1", "put S1 x=2", "delete S1 x")
    assert why(elected, Subject.revision(1, 2)) == [
        "Revision 2: put x=1.",
        "  it is version 1 of x, which was created at revision 2",
        "  a read of x returns this value at revision 2",
    ]
    assert why(elected, Subject.revision(1, 4)) == [
        "Revision 4: delete x.",
        "  a read of x returns nothing at revision 4 or later",
    ]
    with pytest.raises(UserError, match="S1 has no revision 9"):
        elected.why(Subject.revision(1, 9))


def test_why_explains_which_member_tracks_a_lease(elected: Session):
    send_v3(elected, "lease S1 grant 30 id:7", "put S1 here=ann lease:7")
    assert why(elected, Subject.lease(1, 7))[1].startswith("+ S1 is the leader and tracks the TTL")
    assert why(elected, Subject.lease(2, 7))[1].startswith("- S2 is not the leader")
    assert why(elected, Subject.lease(1, 8)) == ["S1 has no lease 8: it ended or never existed."]


def test_why_explains_a_deletion_caused_by_a_lease(elected: Session):
    send_v3(elected, "lease S1 grant 30 id:7", "put S1 y=1 lease:7", "lease S1 revoke 7")
    expected = "  y had lease 7, and a lease's keys are deleted when it ends"
    assert why(elected, Subject.revision(1, 3))[1] == expected


@pytest.mark.parametrize(("lease", "is_missing"), [(7, False), (8, True)])
def test_keeping_a_missing_lease_alive_is_explained(elected: Session, lease: int, is_missing: bool):
    send_v3(elected, "lease S1 grant 30 id:7", f"lease S1 keep-alive {lease}")
    elected.act("run 100 ms")  # a quorum must confirm the leader
    expected = f"- lease {lease} expired or never existed; etcd does not report an error"
    assert (expected in why(elected, client(elected))) == is_missing


def test_why_explains_how_to_recover_from_a_compacted_watch(elected: Session):
    send_v3(elected, "put S1 x=1", "put S1 x=2", "compact S1 3", "watch S1 x revision:2")
    assert elected.view().clients[-1].outcome == "ended"
    assert why(elected, client(elected))[2] == (
        "- the events before revision 3 were compacted: the client must reread the keys and "
        "start a new watch"
    )
