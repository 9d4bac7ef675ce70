"""The table of role changes: what happens is in it, and what is in it happens."""

import re
from contextlib import suppress
from itertools import product
from pathlib import Path

import pytest

from learnetcd.errors import UserError
from learnetcd.etcd.raft import election
from learnetcd.etcd.raft.raft import Raft
from learnetcd.etcd.raft.roles import FIRST_ROLE, TRANSITIONS, Candidate, Follower, Leader, Role
from learnetcd.etcd.raft.seeded_random import draw
from learnetcd.stepping.session.session import Session, StepSize

ROLES: dict[str, Role] = {
    role.name: role for role in (Follower(), Candidate(pre_vote=True), Candidate(), Leader({}, 0))
}


pytestmark = pytest.mark.plain("its member has no more than a role")


class StubMember:
    """As much of a member as changes its role."""

    def __init__(self, role: Role) -> None:
        self.role = role


def test_member_starts_in_the_initial_role():
    session = Session.open()
    assert {member.role for member in session.view().members} == {FIRST_ROLE}


@pytest.mark.parametrize("change", sorted(product(ROLES, ROLES)))
def test_role_change_is_allowed_only_if_the_transition_table_has_it(change: tuple[str, str]):
    before, after = change
    member = StubMember(ROLES[before])
    if change in TRANSITIONS:
        election.enter_role(member, ROLES[after])  # type: ignore[arg-type]
        assert member.role is ROLES[after]
    else:
        with pytest.raises(AssertionError, match=f"a {before} cannot become a {after}"):
            election.enter_role(member, ROLES[after])  # type: ignore[arg-type]


def test_every_transition_in_the_table_occurs_in_some_run(monkeypatch: pytest.MonkeyPatch):
    observed: set[tuple[str, str]] = set()
    enter_role = election.enter_role

    def recording_enter_role(raft: Raft, role: Role) -> None:
        observed.add((raft.role.name, role.name))
        enter_role(raft, role)

    monkeypatch.setattr(election, "enter_role", recording_enter_role)
    for profile, seed in product(("paper", "etcd-3.5"), (1, 2, 3)):
        session = Session.open(profile=profile, seed=seed)
        for number in range(60):
            member = 1 + draw(seed, 900, number, 3)
            with suppress(UserError):
                match draw(seed, 901, number, 5):
                    case 0:
                        session.time_out(member)
                    case 1:
                        session.cut(f"{member}|{member % 3 + 1}")
                    case 2:
                        session.heal()
                    case _:
                        session.forward(StepSize.CHANGE)
    assert observed == TRANSITIONS.keys()


def test_no_code_changes_the_role_without_the_transition_table():
    paths = Path(election.__file__).parent.glob("*.py")
    changes = [
        (path.name, line.strip())
        for path in sorted(paths)
        for line in path.read_text(encoding="utf-8").splitlines()
        if re.search(r"\.role(: Role)? = ", line)
    ]
    assert changes == [
        ("election.py", "raft.role = role"),
        ("raft.py", "self.role: Role = Follower()"),
        ("raft.py", "copy.role = self.role.fork()"),
    ]
