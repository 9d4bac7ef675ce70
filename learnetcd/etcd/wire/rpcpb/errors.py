"""v3 API errors: a failed call ends with a gRPC status code and an etcd error message.

    raise RpcError(errors.KEY_NOT_PROVIDED)     grpc-status 3
                                                grpc-message "etcdserver: key is not provided"

Clients identify errors by their messages, so ours match etcd's exactly.

Source: etcd 3.4 etcdserver/api/v3rpc/rpctypes/error.go; gRPC's status codes.
"""

from enum import IntEnum

from learnetcd.util.fast_dataclass import fast_dataclass


class Code(IntEnum):
    """The standard gRPC status codes."""

    OK = 0
    CANCELED = 1
    UNKNOWN = 2
    INVALID_ARGUMENT = 3
    DEADLINE_EXCEEDED = 4
    NOT_FOUND = 5
    ALREADY_EXISTS = 6
    PERMISSION_DENIED = 7
    RESOURCE_EXHAUSTED = 8
    FAILED_PRECONDITION = 9
    ABORTED = 10
    OUT_OF_RANGE = 11
    UNIMPLEMENTED = 12
    INTERNAL = 13
    UNAVAILABLE = 14
    DATA_LOSS = 15
    UNAUTHENTICATED = 16


UNKNOWN_OUTCOME_CODES = frozenset(
    {Code.CANCELED, Code.UNKNOWN, Code.DEADLINE_EXCEEDED, Code.INTERNAL, Code.UNAVAILABLE}
)
"""Error codes that indicate a failed member. Another member may still respond."""


@fast_dataclass(frozen=True, slots=True)
class Status:
    """The outcome of a call."""

    code: Code
    message: str = ""


class RpcError(Exception):
    """The call fails with this status."""

    def __init__(self, status: Status) -> None:
        super().__init__(status)
        self.status = status

    def __str__(self) -> str:
        """The message that the client receives."""
        return self.status.message


def etcd_status(code: Code, text: str) -> Status:
    """Create a status whose message has etcd's `etcdserver:` prefix."""
    return Status(code, f"etcdserver: {text}")


DONE = Status(Code.OK)

# --- keys ---------------------------------------------------------------------------------------

KEY_NOT_PROVIDED = etcd_status(Code.INVALID_ARGUMENT, "key is not provided")
KEY_NOT_FOUND = etcd_status(Code.INVALID_ARGUMENT, "key not found")
"""A put tried to keep the value or lease of a missing key. Also used for an empty operation."""
VALUE_PROVIDED = etcd_status(Code.INVALID_ARGUMENT, "value is provided")
LEASE_PROVIDED = etcd_status(Code.INVALID_ARGUMENT, "lease is provided")
TOO_MANY_OPERATIONS = etcd_status(Code.INVALID_ARGUMENT, "too many operations in txn request")
DUPLICATE_KEY = etcd_status(Code.INVALID_ARGUMENT, "duplicate key given in txn request")
COMPACTED = etcd_status(Code.OUT_OF_RANGE, "mvcc: required revision has been compacted")
FUTURE_REVISION = etcd_status(Code.OUT_OF_RANGE, "mvcc: required revision is a future revision")
NO_SPACE = etcd_status(Code.RESOURCE_EXHAUSTED, "mvcc: database space exceeded")

# --- leases -------------------------------------------------------------------------------------

LEASE_NOT_FOUND = etcd_status(Code.NOT_FOUND, "requested lease not found")
LEASE_EXISTS = etcd_status(Code.FAILED_PRECONDITION, "lease already exists")
LEASE_TTL_TOO_LARGE = etcd_status(Code.OUT_OF_RANGE, "too large lease TTL")

# --- members ------------------------------------------------------------------------------------

MEMBER_ID_EXISTS = etcd_status(Code.FAILED_PRECONDITION, "member ID already exist")
PEER_URLS_EXIST = etcd_status(Code.FAILED_PRECONDITION, "Peer URLs already exists")
MEMBER_URLS_INVALID = etcd_status(Code.INVALID_ARGUMENT, "given member URLs are invalid")
MEMBER_NOT_FOUND = etcd_status(Code.NOT_FOUND, "member not found")
MEMBER_NOT_LEARNER = etcd_status(Code.FAILED_PRECONDITION, "can only promote a learner member")
LEARNER_NOT_READY = etcd_status(
    Code.FAILED_PRECONDITION, "can only promote a learner member which is in sync with leader"
)
TOO_MANY_LEARNERS = etcd_status(Code.FAILED_PRECONDITION, "too many learner members in cluster")
NOT_ENOUGH_STARTED = etcd_status(
    Code.UNKNOWN, "re-configuration failed due to not enough started members"
)

# --- the server ---------------------------------------------------------------------------------

REQUEST_TOO_LARGE = etcd_status(Code.INVALID_ARGUMENT, "request is too large")
NO_LEADER = etcd_status(Code.UNAVAILABLE, "no leader")
NOT_LEADER = etcd_status(Code.FAILED_PRECONDITION, "not leader")
BAD_LEADER_TRANSFEREE = etcd_status(Code.FAILED_PRECONDITION, "bad leader transferee")
STOPPED = etcd_status(Code.UNAVAILABLE, "server stopped")
TIMEOUT = etcd_status(Code.UNAVAILABLE, "request timed out")
UNHEALTHY = etcd_status(Code.UNAVAILABLE, "unhealthy cluster")
CORRUPT = etcd_status(Code.DATA_LOSS, "corrupt cluster")
NOT_FOR_LEARNERS = etcd_status(Code.UNAVAILABLE, "rpc not supported for learner")
DEADLINE_EXCEEDED = Status(Code.DEADLINE_EXCEEDED, "context deadline exceeded")

# --- users and roles ----------------------------------------------------------------------------

ROOT_USER_MISSING = etcd_status(Code.FAILED_PRECONDITION, "root user does not exist")
ROOT_ROLE_MISSING = etcd_status(Code.FAILED_PRECONDITION, "root user does not have root role")
USER_EXISTS = etcd_status(Code.FAILED_PRECONDITION, "user name already exists")
USER_EMPTY = etcd_status(Code.INVALID_ARGUMENT, "user name is empty")
USER_NOT_FOUND = etcd_status(Code.FAILED_PRECONDITION, "user name not found")
ROLE_EXISTS = etcd_status(Code.FAILED_PRECONDITION, "role name already exists")
ROLE_EMPTY = etcd_status(Code.INVALID_ARGUMENT, "role name is empty")
ROLE_NOT_FOUND = etcd_status(Code.FAILED_PRECONDITION, "role name not found")
ROLE_NOT_GRANTED = etcd_status(Code.FAILED_PRECONDITION, "role is not granted to the user")
PERMISSION_NOT_GIVEN = etcd_status(Code.INVALID_ARGUMENT, "permission not given")
PERMISSION_NOT_GRANTED = etcd_status(
    Code.FAILED_PRECONDITION, "permission is not granted to the role"
)
AUTH_FAILED = etcd_status(
    Code.INVALID_ARGUMENT, "authentication failed, invalid user ID or password"
)
AUTH_NOT_ENABLED = etcd_status(Code.FAILED_PRECONDITION, "authentication is not enabled")
AUTH_INVALID_MANAGEMENT = etcd_status(Code.INVALID_ARGUMENT, "invalid auth management")
AUTH_OLD_REVISION = etcd_status(Code.INVALID_ARGUMENT, "revision of auth store is old")
PERMISSION_DENIED = etcd_status(Code.PERMISSION_DENIED, "permission denied")
INVALID_TOKEN = etcd_status(Code.UNAUTHENTICATED, "invalid auth token")
