"""The story of a run: the same steps, the same sentences."""

import pytest

from learnetcd.errors import UserError
from learnetcd.etcd.tracing import TraceEvent
from learnetcd.stepping.session.session import Session, StepSize


def test_each_step_is_narrated_in_at_least_one_sentence(make_random_session):
    for seed in range(4):
        session = make_random_session(seed, 15)
        narration = session.narration(1, session.view().length)
        assert {sentence.step for sentence in narration} == set(range(1, session.view().length + 1))
        assert all(sentence.text.endswith(".") for sentence in narration)
        assert len({sentence.event_id for sentence in narration}) == len(narration)


def test_narration_is_the_same_for_any_range_and_position(make_random_session):
    session = make_random_session(3, 25)
    length = session.view().length
    full = session.narration(1, length)
    pieces = [
        sentence for first in range(1, length + 1) for sentence in session.narration(first, first)
    ]
    assert list(full) == pieces
    session.seek(0)
    assert session.narration(1, length) == full
    assert session.narration(length - 3, length) == tuple(
        sentence for sentence in full if sentence.step > length - 4
    )


def test_a_branch_has_its_own_narration_after_the_fork(elected: Session):
    elected.run_until("time 1 s")
    main = elected.narration(1, elected.view().length)
    marks = elected.landmarks()
    elected.seek(10)
    elected.crash(2)
    assert elected.narration(1, 10) == tuple(sentence for sentence in main if sentence.step <= 10)
    assert elected.narration(11, 11)[0].text == (
        "S2 crashes: it keeps only what it synced to disk."
    )
    assert elected.landmarks()[-1].kind == "fault"
    elected.switch("main")
    assert elected.narration(1, elected.view().length) == main
    assert tuple(mark for mark in elected.landmarks() if mark.kind != "branch") == marks


def test_a_sentence_has_a_citation_and_a_source():
    session = Session.open("first-leader")
    session.run_until("S2 leads")
    step = session.view().step
    leads = next(sentence for sentence in session.narration(step, step) if sentence.landmark)
    assert leads.text == "S2 becomes the leader of term 1 with votes from S1 and S2."
    assert leads.citation.startswith("Raft §5.2")
    path, first_line, lines = session.source(leads.source)
    assert path == "learnetcd/etcd/raft/election.py"
    assert first_line > 1
    assert lines[0].startswith("def become_leader")


def test_faults_elections_leaders_and_commits_are_marked(elected: Session):
    elected.put(1, "x", "1")
    elected.run_until("all applied 1")
    elected.cut("1|23")
    elected.run_until("S2 leads or S3 leads")
    kinds = [mark.kind for mark in elected.landmarks()]
    assert kinds[:2] == ["election", "leader"]
    assert {"commit", "fault"} <= set(kinds)
    steps = [mark.step for mark in elected.landmarks()]
    assert steps == sorted(steps)


def test_an_election_is_marked_only_at_the_candidate():
    session = Session.open("first-leader")
    session.run_until("quiet and leader")
    marks = [(mark.kind, mark.text) for mark in session.landmarks()]
    assert marks == [
        ("election", "S2 becomes a candidate in term 1."),
        ("leader", "S2 becomes the leader of term 1 with votes from S1 and S2."),
    ]


def test_a_term_without_a_leader_is_marked_where_the_next_one_begins():
    session = Session.open("split")
    session.run_until("leader")
    marks = [mark for mark in session.landmarks() if mark.kind == "leaderless"]
    assert [mark.text for mark in marks] == [
        "Term 1 had no leader, because no candidate won a majority."
    ]
    narration = session.narration(marks[0].step, marks[0].step)
    assert any("starts an election for term 2" in sentence.text for sentence in narration)


def test_a_fork_is_marked_on_both_branches(elected: Session):
    elected.run_until("time 1 s")
    elected.seek(10)
    elected.crash(2)
    for branch, other in (("crash at 10", "main"), ("main", "crash at 10")):
        elected.switch(branch)
        marks = [(mark.step, mark.text) for mark in elected.landmarks() if mark.kind == "branch"]
        assert marks == [(10, f"The branch {other!r} forks here.")]


def test_log_truncation_is_marked_as_a_disk_landmark(elected: Session):
    elected.cut("1|23")
    elected.put(1, "x", "A")
    elected.run_until("S2 leads or S3 leads")
    elected.put(2 if elected.view().members[1].role == "leader" else 3, "x", "B")
    elected.heal()
    elected.run_until("all committed 1 and not conflict")
    marks = [mark.text for mark in elected.landmarks() if mark.kind == "disk"]
    assert any("S1 removes" in text for text in marks)


def test_later_landmarks_remain_after_seeking_back(elected: Session):
    elected.crash(1)
    elected.run_until("leader")
    marks = elected.landmarks()
    elected.seek(0)
    assert elected.landmarks() == marks


def every_kind_of_event() -> list[type[TraceEvent]]:
    found, kinds = [], list(TraceEvent.__subclasses__())
    while kinds:
        kind = kinds.pop()
        kinds += kind.__subclasses__()
        found.append(kind)
    return found


@pytest.mark.parametrize("kind", every_kind_of_event(), ids=lambda kind: kind.__name__)
def test_the_source_of_every_kind_of_event_exists(kind: type[TraceEvent]):
    path, first_line, lines = Session.source(kind.source)
    assert path.startswith("learnetcd/")
    assert first_line >= 1
    assert lines


def test_source_rejects_foreign_and_unknown_symbols():
    for symbol in ("os:system", "learnetcd.etcd.raft.log:Nothing", "learnetcd.nothing:x"):
        with pytest.raises(UserError):
            Session.source(symbol)


def test_each_effect_step_narrates_only_itself(elected: Session):
    for _ in range(30):
        before = elected.view().step
        elected.forward(StepSize.EFFECT)
        assert {
            sentence.step for sentence in elected.narration(before + 1, elected.view().step)
        } == {before + 1}


def test_a_violation_is_narrated_at_its_step_with_the_member():
    session = Session.open("fig8")
    for command in session.script():
        session.act(command)
    narration = session.narration(1, session.view().length)
    broken = [sentence for sentence in narration if sentence.text.startswith("VIOLATED: ")]
    assert [sentence.text.split(": ")[1] for sentence in broken] == list(
        session.view().violated_titles
    )
    assert (
        "VIOLATED: current-term commit: "
        "S1 committed entry 1 of term 1 by counting replicas in term 3."
        in {sentence.text for sentence in broken}
    )
    marks = [mark.step for mark in session.landmarks() if mark.kind == "violation"]
    assert [sentence.step for sentence in broken] == marks


def test_narration_explains_why_an_election_starts():
    session = Session.open()
    session.time_out(1)
    narration = [sentence.text for sentence in session.narration(1, session.view().step)]
    assert "S1 becomes a candidate in term 1." in narration
    assert (
        "S1 starts an election for term 1 and sends RequestVote: it was forced to time out."
        in narration
    )


def test_narration_survives_the_eviction_of_steps_in_its_range(monkeypatch):
    monkeypatch.setattr("learnetcd.stepping.session.build_views.narration.CACHED_STEPS", 4)
    session = Session.open()
    session.run_until("time 3 s")
    expected = session.narration(1, 3)
    session.landmarks()
    session.rename_branch("main", "renamed")  # empties the cache
    for step in range(2, 18):  # fills it, so that caching step 1 evicts steps 2 and 3
        assert session.narration(step, step)
    assert session.narration(1, 3) == expected
