"""The requests that a user can send in a session."""

from learnetcd.errors import UserError
from learnetcd.etcd.member.request import KeyRequest, MembershipRequest, Method, Request
from learnetcd.etcd.raft.configuration import Change, ChangeKind, ConfigChange
from learnetcd.stepping.session import reads, stores
from learnetcd.stepping.session.explain.subjects import Explanation
from learnetcd.stepping.session.lock import locked
from learnetcd.stepping.session.methods.state import SessionState
from learnetcd.stepping.simulator import calls, decisions, world_queries
from learnetcd.stepping.simulator.decisions import Decision
from learnetcd.stepping.simulator.language import limits
from learnetcd.stepping.simulator.server import reconfiguration
from learnetcd.stepping.simulator.setup import V2

NO_LEADER = "There is no leader to change the membership. Run until one is elected."


class RequestMethods(SessionState):
    """Each request returns its ID, and the session's later steps bring its response."""

    @property
    def user_api(self) -> str:
        """The API that keys and clicks use."""
        return self.history.user_api

    @locked
    def api_for(self, key: str, default: str = "") -> str:
        """The API of a request that names none: the setup's, unless only v2 has the key.

        A TTL and `ctl` write to the v2 store even in a v3 cluster, and such a key stays readable.
        """
        if stores.only_store_with(self._world, key) == V2:
            return V2
        return default or self._world.setup.api

    @locked
    def other_store_note(self, request_id: int) -> str:
        """If this request reads a key that only the other store has, a sentence that says so."""
        record = self._world.clients.get(request_id)
        return stores.other_store_note(self._world, record.request) if record else ""

    def put(
        self, member: int, key: str, value: str = "", ttl: int | None = None, *, api: str = ""
    ) -> int:
        """Set a key as a client of a member, and return the request's id.

        `api` is `"v2"` or `"v3"`, and defaults to the cluster's. Only v2 has a `ttl`, in seconds.
        """
        if ttl is None:
            return self._submit(member, stores.put_request(api or self.api_for(key), key, value))
        if api not in ("", V2):
            raise UserError("Only v2 keys have a TTL. In v3, attach the key to a lease.")
        limits.TTL.parse(ttl)  # raises if it is out of range
        return self._submit(member, KeyRequest(Method.PUT, key, value, ttl=ttl))

    def get(self, member: int, key: str, read: str = "local", *, api: str = "") -> int:
        """Read a key: `serializable` or `linearizable`, or v2's `local`, `quorum` or `index`."""
        return self._submit(member, stores.get_request(api or self.api_for(key), key, read))

    @locked
    def compare_reads(self, member: int, key: str, *, api: str = "") -> Explanation:
        """Read a key in each read mode of an API, without affecting the run."""
        return reads.compare_reads(self._world, member, key, api or self.api_for(key))

    def delete(self, member: int, key: str, *, api: str = "") -> int:
        """Delete a key, as a client of a member."""
        return self._submit(member, stores.delete_request(api or self.api_for(key), key))

    def watch(self, member: int, key: str, *, stream: bool = False, api: str = "") -> int:
        """Watch a key. A v2 watch includes descendants, and ends at an event unless it streams."""
        request = stores.watch_request(api or self.api_for(key), key, stream=stream)
        return self._submit(member, request)

    def cancel(self, request_id: int) -> None:
        """Close the connection of a client that waits or watches."""
        record = self._world.clients.get(request_id)
        if record is None:
            raise UserError(f"There is no request c{request_id}.")
        self._perform(decisions.Cancel(record.member, request_id), member=record.member)

    def ctl(self, member: int, line: str) -> int:
        """Send the request of a v2 etcdctl command, such as `mk /x 1` or `rm --recursive /dir`."""
        from learnetcd.stepping.session.command_lines import request_of  # lazy: few runs need `ctl`

        return self._submit(member, request_of(line))

    @locked
    def append_first_entry(self) -> bool:
        """Give a leader an entry of its term if it has none, and return whether it needed one.

        Without one it serves no linearizable read, and in the paper's Raft it appends none by
        itself.
        """
        leader = world_queries.leader_of_latest_term(self._world)
        if not calls.lacks_first_entry(self._world, leader):
            return False
        self._perform(decisions.AppendNoOp(leader), member=leader)
        return True

    def add_member(self, member: int) -> int:
        """Start a new machine and ask the leader to make it a voter."""
        return self._change_membership(ChangeKind.ADD_VOTER, member)

    def add_learner(self, member: int) -> int:
        """Start a new machine and ask the leader to make it a learner."""
        return self._change_membership(ChangeKind.ADD_LEARNER, member)

    def remove_member(self, member: int) -> int:
        """Ask the leader to remove a member."""
        return self._change_membership(ChangeKind.REMOVE, member)

    @locked
    def check_membership_change(self, kind: ChangeKind, member: int) -> None:
        """Raise `UserError` if this change could not be proposed now."""
        leader = world_queries.leader_of_latest_term(self._world)
        if not leader:
            raise UserError(NO_LEADER)
        change = ConfigChange((Change(kind, member),))
        reconfiguration.require_allowed(self._world, leader, change)
        self._stepper.check(self._plan_start(kind, member))

    @locked
    def _change_membership(self, kind: ChangeKind, member: int) -> int:
        self.check_membership_change(kind, member)
        leader = world_queries.leader_of_latest_term(self._world)
        request = MembershipRequest(ConfigChange((Change(kind, member),)))
        return self._submit(leader, request, *self._plan_start(kind, member))

    def _plan_start(self, kind: ChangeKind, member: int) -> list[Decision]:
        """Start a member that is about to be added, if it is new or has exited after a removal."""
        if kind is ChangeKind.REMOVE:
            return []
        if member not in self._world.member_ids:
            return [decisions.StartMember(member)]
        if member in self._world.removed_ids and not self._world.alive(member):
            return [decisions.Restart(member)]
        return []

    @locked
    def _submit(self, member: int, request: Request, *first: Decision) -> int:
        """Execute the decisions `first` and send a request, as one move. Return its ID."""
        request_id = self._stepper.next_request_id()
        self._perform(*first, decisions.Submit(member, request_id, request), member=member)
        return request_id
