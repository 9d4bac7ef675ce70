"""What a screen is drawn from."""

from learnetcd.etcd.member.request import KeyRequest, Method
from learnetcd.stepping.session.session import Session, StepSize
from learnetcd.stepping.session.views import Mark
from learnetcd.stepping.simulator.decisions import Submit


def marks(session: Session, member: int) -> str:
    """The marks of a member's entries as letters: s d c a."""
    view = session.view().members[member - 1]
    return "".join(entry.mark.value[0] for entry in view.entries(1, view.last_index))


def test_an_entry_is_stored_then_durable_then_committed_then_applied(elected: Session):
    """Four moments that learners confuse, one effect after the other."""
    elected.choose(Submit(1, 1, KeyRequest(Method.PUT, "x", "1")))
    seen = [marks(elected, 1)]
    while seen[-1] != "a":
        elected.forward(StepSize.EFFECT)
        if marks(elected, 1) != seen[-1]:
            seen.append(marks(elected, 1))
    assert seen == ["s", "d", "c", "a"]


def test_what_changed_in_the_last_move_is_marked(elected: Session):
    elected.put(1, "x", "1")
    view = elected.view()
    assert {"last_index", "last_term", "durable_index"} <= view.members[0].changed
    assert view.members[0].entries(1, 1)[0].changed
    assert view.members[1].changed == frozenset()
    assert all(packet.new for packet in view.packets)
    elected.forward()
    view = elected.view()
    assert view.members[0].changed == frozenset()
    assert not view.members[0].entries(1, 1)[0].changed
    assert "last_index" in view.members[1].changed


def test_nothing_is_marked_before_anything_happened():
    session = Session.open()
    assert all(not member.changed for member in session.view().members)


def test_what_changed_is_marked_after_going_back_too(elected: Session):
    elected.put(1, "x", "1")
    marked = elected.view().members[0].changed
    elected.forward()
    elected.back()
    assert elected.view().members[0].changed == marked


def test_a_view_does_not_change_when_the_cluster_advances(elected: Session):
    elected.put(1, "x", "1")
    view = elected.view()
    leader = view.members[0]
    before = (leader.entries(1, 9), leader.records(9), leader.after_crash())
    elected.run_until("all applied 1")
    elected.crash(1)
    assert (leader.entries(1, 9), leader.records(9), leader.after_crash()) == before


def test_the_view_of_a_step_is_cached(elected: Session):
    assert elected.view() is elected.view()


def test_a_view_is_rebuilt_when_its_branch_grows(elected: Session):
    """Its picture says how long the branch is, and what changed since the stop before."""
    view = elected.view()
    elected.forward()
    elected.seek(view.step)
    assert elected.view().step == view.step
    assert elected.view().length > view.length


def test_entries_returns_only_the_requested_range(elected: Session):
    for number in range(200):
        elected.put(1, "x", str(number))
    leader = elected.view().members[0]
    assert [entry.text for entry in leader.entries(100, 102)] == ["x=99", "x=100", "x=101"]
    assert [entry.index for entry in leader.entries(199, 999)] == [199, 200]
    assert leader.entries(300, 400) == ()


def test_a_leaders_view_has_the_progress_of_its_peers(elected: Session):
    elected.put(1, "x", "1")
    peers = elected.view().members[0].peers
    assert [(peer.member, peer.next_index, peer.match_index) for peer in peers] == [
        (2, 2, 0),
        (3, 2, 0),
    ]
    assert {peer.mode for peer in peers} == {"replicate"}
    assert {peer.inflight for peer in peers} == {1}


def test_a_dead_member_is_drawn_from_its_disk(elected: Session):
    elected.put(1, "x", "1")
    elected.run_until("all applied 1")
    elected.crash(3)
    dead = elected.view().members[2]
    assert (dead.role, dead.alive, dead.timer) == ("down", False, None)
    assert dead.term == 1
    assert [entry.text for entry in dead.entries(1, 5)] == ["x=1"]
    assert dead.entries(1, 1)[0].mark is Mark.DURABLE
    assert elected.state_lines()[2] == "S3 - t1 v1 c0 [x=1@1]"


def test_records_beyond_the_sync_line_are_lost_in_a_crash():
    session = Session.open("first-leader")
    session.forward(StepSize.EFFECT)
    candidate = session.view().members[1]
    assert candidate.unsynced_records == 1
    assert [(record.text, record.synced) for record in candidate.records(5)] == [
        ("term 1, vote S2", False)
    ]
    assert candidate.after_crash() == "term 0, vote none, no entries"
    session.crash(2)
    assert session.state_lines()[1] == "S2 - t0 v. c0 []"


def test_conflicting_entries_are_marked():
    session = Session.open("cut-leader")
    session.cut("1|23")
    session.put(1, "x", "A")
    session.run_until("S2 leads or S3 leads")
    leader = 2 if session.view().members[1].role == "leader" else 3
    assert not session.view().members[0].entries(2, 2)[0].conflicts
    session.put(leader, "x", "B")
    assert not session.view().members[0].entries(2, 2)[0].conflicts, "S1 could still win"
    session.run_until(f"S{leader} committed 2")
    assert session.view().members[0].entries(2, 2)[0].conflicts
    assert not session.view().members[leader - 1].entries(2, 2)[0].conflicts


def test_a_packet_view_shows_contents_and_delivery_state(elected: Session):
    elected.put(1, "x", "1")
    packet = elected.view().packets[0]
    assert packet.text == "AppendEntries t1 after 0@0 [x=1] commit 0"
    assert (packet.kind, packet.link, packet.new, packet.held) == ("append", (1, 2), True, False)
    assert dict(packet.fields)["entries"] == "[x=1@1]"
    elected.hold(packet)
    assert elected.view().packets[-1].held
    elected.duplicate(elected.view().packets[0])
    assert [packet.copy_number for packet in elected.view().packets if packet.copy] == [1]
    elected.cut("1|23")
    assert all(packet.blocked for packet in elected.view().packets if 1 in packet.link)
    assert elected.view().walls == "1|23"


def test_a_timer_view_has_its_kind_and_remaining_time(elected: Session):
    timers = [member.timer for member in elected.view().members]
    assert [timer.kind for timer in timers] == ["heartbeat", "election", "election"]
    assert all(0 <= timer.fires_in_ms <= timer.full_ms for timer in timers)
    first = Session.open("first-leader").view()
    assert [member.timer.fires_in_ticks for member in first.members] == [14, 11, 18]


def test_a_fast_clock_fires_earlier():
    session = Session.open("first-leader")
    session.skew(1, 2000)
    view = session.view()
    assert view.members[0].timer.fires_in_ms == 700
    assert view.members[0].timer.full_ms == 700
    assert view.members[0].timer.fires_in_ticks == 14
    assert view.members[0].clock_rate == 2000


def test_a_client_view_separates_the_observed_outcome_from_the_actual_one(elected: Session):
    elected.put(1, "x", "1")
    assert elected.view().clients[0].truth == "stored on 1 of 3, not committed"
    elected.run_until("S1 committed 1")
    assert elected.view().clients[0].outcome == "pending"
    assert elected.view().clients[0].truth == "committed at 1"
    elected.crash(1)
    assert elected.view().clients[0].outcome == "unknown"
    assert elected.view().clients[0].truth == "committed at 1"
    elected.run_until("leader")
    leader = next(member.id for member in elected.view().members if member.role == "leader")
    elected.put(leader, "y", "2")
    elected.run_until("all committed 2", limit_ms=500)
    assert elected.view().clients[0].outcome == "unknown"
    assert elected.view().clients[0].truth == "committed at 1"


def test_an_overwritten_write_stays_unknown_to_its_client():
    session = Session.open("cut-leader")
    session.cut("1|23")
    lost = session.put(1, "x", "A")
    session.run_until("S2 leads or S3 leads")
    leader = 2 if session.view().members[1].role == "leader" else 3
    session.put(leader, "x", "B")
    session.run_until(f"S{leader} committed 2")
    client = {client.id: client for client in session.view().clients}[lost]
    assert client.truth == "will be overwritten: it conflicts with a committed entry"
    session.heal()
    session.run_until("S1 applied x=B")
    session.run_until(f"answered c{lost}")
    client = {client.id: client for client in session.view().clients}[lost]
    assert (client.outcome, client.truth) == ("unknown", "overwritten")


def test_rules_and_invariants_have_descriptions(elected: Session):
    view = elected.view()
    assert view.safe == view.invariants == len(elected.invariants()) > 8
    assert all(invariant.sentence and invariant.citation for invariant in elected.invariants())
    assert all(rule.on and rule.sentence and rule.breaks for rule in elected.rules())
    elected.set_rule("own-term", False)
    assert [rule.name for rule in elected.rules() if not rule.on] == ["own-term"]
    assert elected.view().broken_rules == ("own-term",)


def test_the_view_follows_membership_changes(elected: Session):
    elected.add_member(4)
    elected.run_until("all applied 1")
    view = elected.view()
    assert [member.name for member in view.members] == ["S1", "S2", "S3", "S4"]
    assert {member.configuration for member in view.members} == {"voters=(1 2 3 4)"}
    assert view.members[0].entries(1, 1)[0].text == "+S4"
    elected.remove_member(2)
    elected.run_until("S1 applied 2")
    assert elected.view().members[0].configuration == "voters=(1 3 4)"
    elected.add_learner(5)
    elected.run_until("S5 applied 3")
    assert elected.view().members[4].learner


def test_a_view_of_a_long_run_has_a_bounded_client_list(elected: Session):
    """No time is measured: what grows is counted by what is looked at."""
    for number in range(150):
        elected.put(1, "x", str(number))
        elected.forward()
    assert len(elected.view().clients) == 60
    assert elected.view().clients[-1].id == 150


def test_an_unrecoverable_disk_is_still_shown(elected: Session):
    """A broken member may write what no history is: here, that it forgot its vote."""
    elected.set_rule("vote-memory", False)
    elected.crash(2)
    elected.restart(2)
    for _ in range(60):
        elected.forward()
    elected.set_rule("vote-memory", True)
    description = elected.view().members[1].after_crash()
    assert description == "cannot restart: the vote changes from 1 to 0 within one term"
    elected.crash(2)
    assert (elected.view().members[1].role, elected.view().members[1].term) == ("down", 1)


def test_the_keyspace_view_shows_a_members_keys_watchers_and_events(elected: Session):
    elected.watch(1, "jobs", stream=True)
    elected.put(1, "jobs/1", "a")
    elected.put(1, "lock", "me", ttl=5)
    elected.run_until("quiet")
    first, second, _ = elected.view().members
    keyspace = first.keyspace(10)
    assert [(key.path, key.value, key.is_dir) for key in keyspace.keys] == [
        ("/jobs", "", True),
        ("/jobs/1", "a", False),
        ("/lock", "me", False),
    ]
    assert [key.seconds_left for key in keyspace.keys] == [None, None, 5]
    assert keyspace.watchers == (f"c{elected.view().clients[0].id} watches /jobs recursively",)
    assert keyspace.events == (f"{keyspace.etcd_index} set lock=me ttl 5", "1 set jobs/1=a")
    assert keyspace.ring == (1, keyspace.etcd_index), "nothing is forgotten yet"
    assert keyspace.ring_size == 1000
    assert second.keyspace(10).keys == keyspace.keys
    assert second.keyspace(10).watchers == (), "who watches, watches at one member"
    assert len(first.keyspace(1).keys) == 1
    elected.crash(1)
    assert elected.view().members[0].keyspace(10).keys == ()


def test_internal_keys_are_hidden(elected: Session):
    keyspace = elected.view().members[0].keyspace(10)
    assert (keyspace.keys, keyspace.events) == ((), ())


def test_the_keyspace_of_an_old_view_does_not_change(elected: Session):
    elected.put(1, "x", "1")
    elected.run_until("quiet")
    before = elected.view().members[0]
    keyspace = before.keyspace(10)
    elected.put(1, "x", "2")
    elected.run_until("quiet")
    assert before.keyspace(10) == keyspace
    assert elected.view().members[0].keyspace(10).keys[0].value == "2"
