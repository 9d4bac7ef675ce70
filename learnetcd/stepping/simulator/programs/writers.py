"""Which request created each recent revision. A client that got no response cannot know that."""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import TYPE_CHECKING

from learnetcd.etcd.member.member import Member
from learnetcd.stepping.simulator.invariants.v3 import v3_command_of

if TYPE_CHECKING:
    from learnetcd.stepping.simulator.world import World

REMEMBERED_REVISIONS = 100


@contextmanager
def recording(world: World, member: Member) -> Iterator[None]:
    """Add the revisions that a member creates during the block to `Clients.writers`."""
    store = member.v3.store.fork()
    first = max(member.applied_index, store.consistent_index) + 1
    yield
    last = member.applied_index
    log = member.raft.log
    revision = member.v3.store.revision
    is_news = revision > store.revision and revision not in world.clients.writers
    if not is_news or not log.first_index <= first <= last:
        return
    writers = world.clients.writers.copy()
    # One step can apply several entries, so repeat them one by one.
    for entry in log.entries(first, last):
        if command := v3_command_of(entry):
            previous = store.revision
            store.apply(command.raft_request, entry.index)
            if store.revision > previous:
                writers[store.revision] = command.request_id
    world.clients.writers = dict(sorted(writers.items())[-REMEMBERED_REVISIONS:])
