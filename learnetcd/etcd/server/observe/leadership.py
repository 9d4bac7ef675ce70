"""Leadership: logs a line whenever this member finds a new leader or loses its leader.

    m3 | 2026-11-22 18:52:09.001 I | elected leader (leader: 227ea1e695d5f4e5, term: 2)
    m1 | 2026-11-22 18:53:40.270 I | lost leader (leader: 227ea1e695d5f4e5, term: 3)

This is the first thing that an operator wants to know. It reflects only one member's view: a
partitioned member may still believe in a leader that the others have replaced.

Source: etcd 3.4 raft/node.go (run), which logs the same messages.
"""

from learnetcd.etcd.member.member import Member
from learnetcd.etcd.raft.entry import NO_MEMBER
from learnetcd.etcd.server import server_log
from learnetcd.etcd.server.member_driver import MemberDriver
from learnetcd.etcd.tracing.log_lines import describe_leader_change


async def report_leaders(driver: MemberDriver) -> None:
    """Report each change, for as long as the member runs."""
    last_leader = NO_MEMBER

    def has_changed(member: Member) -> bool:
        return member.raft.leader != last_leader

    while True:
        await driver.wait_until(has_changed)
        raft = driver.member.raft
        message, leader = describe_leader_change(last_leader, raft.leader)
        server_log.info(message, leader=f"{leader:x}", term=raft.term)
        last_leader = raft.leader
