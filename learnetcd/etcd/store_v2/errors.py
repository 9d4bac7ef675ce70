"""Errors: the reasons why a request can fail, with etcd's error codes.

    {"errorCode": 100, "message": "Key not found", "cause": "/greeting", "index": 7}

Each code has a fixed message. The cause names the key or condition that made the request fail, and
the index is the etcd index at the time. For a malformed request the index is 0, because the request
never reaches the store.

    100 ... 110    the command conflicts with the store's contents; detected by the store
    200 ... 212    the request is malformed; detected before it becomes a command
    300            Raft: the command was valid, but the cluster returned no result for it
    401            the watch starts at an index that is no longer in the event history

A store error is a result like any other. It depends only on the store's contents, so every member
that applies the same command gets the same error.

Source: etcd 2.3 error/error.go; the messages are those of etcd 3.4.

Left out: codes that etcd still defines but no longer returns (peers and standbys in etcd 0.4).
"""

KEY_NOT_FOUND = 100
COMPARE_FAILED = 101
NOT_A_FILE = 102
NOT_A_DIRECTORY = 104
KEY_EXISTS = 105
ROOT_READ_ONLY = 107
DIRECTORY_NOT_EMPTY = 108
UNAUTHORIZED = 110
PREV_VALUE_REQUIRED = 201
TTL_NOT_A_NUMBER = 202
INDEX_NOT_A_NUMBER = 203
INVALID_FIELD = 209
INVALID_FORM = 210
REFRESH_WITH_VALUE = 211
REFRESH_WITHOUT_TTL = 212
RAFT_INTERNAL = 300
EVENT_INDEX_CLEARED = 401

MESSAGES = {
    KEY_NOT_FOUND: "Key not found",
    COMPARE_FAILED: "Compare failed",
    NOT_A_FILE: "Not a file",
    NOT_A_DIRECTORY: "Not a directory",
    KEY_EXISTS: "Key already exists",
    ROOT_READ_ONLY: "Root is read only",
    DIRECTORY_NOT_EMPTY: "Directory not empty",
    UNAUTHORIZED: "The request requires user authentication",
    PREV_VALUE_REQUIRED: "PrevValue is Required in POST form",
    TTL_NOT_A_NUMBER: "The given TTL in POST form is not a number",
    INDEX_NOT_A_NUMBER: "The given index in POST form is not a number",
    INVALID_FIELD: "Invalid field",
    INVALID_FORM: "Invalid POST form",
    REFRESH_WITH_VALUE: "Value provided on refresh",
    REFRESH_WITHOUT_TTL: "A TTL must be provided on refresh",
    RAFT_INTERNAL: "Raft Internal Error",
    EVENT_INDEX_CLEARED: "The event in requested index is outdated and cleared",
}
"""The message for each code, exactly as etcd sends it."""


class EtcdError(Exception):
    """An error response."""

    def __init__(self, code: int, cause: str, index: int) -> None:
        """`cause` says why the request failed, and `index` is the etcd index at that time."""
        super().__init__(code, cause, index)
        self.code = code
        self.cause = cause
        self.index = index

    @property
    def message(self) -> str:
        """The message for this error's code."""
        return MESSAGES[self.code]

    # Errors compare by value, like every other part of a response.

    def __eq__(self, other: object) -> bool:
        return isinstance(other, EtcdError) and self.args == other.args

    def __hash__(self) -> int:
        return hash(self.args)

    def __str__(self) -> str:
        return f"{self.code}: {self.message} ({self.cause}) [{self.index}]"
