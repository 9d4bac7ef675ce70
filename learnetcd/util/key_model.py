"""What one key does: the model with which `linearizability` checks its history."""

from dataclasses import dataclass
from enum import Enum
from typing import Protocol

from learnetcd.util.linearizability import IMPOSSIBLE, Impossible

Value = str | None
"""A key's value, or None if the key does not exist."""


class Present(Enum):
    """Some error responses reveal only that the key exists."""

    SOME_VALUE = "some value"


SOME_VALUE = Present.SOME_VALUE


@dataclass(frozen=True, slots=True)
class KeyResponse:
    """The response that a client received."""

    done: bool
    """Whether the request succeeded."""
    found: Value | Present
    """The value of the key before the request; of a read, the value that was read."""


class KeyAction(Protocol):
    """A request for a single key, in the terms of the v2 API."""

    @property
    def method(self) -> Enum:
        """Its value is "GET", "PUT" or "DELETE"."""

    @property
    def value(self) -> str:
        """What a put writes."""

    @property
    def prev_value(self) -> str:
        """The value that the key must have, or "" for any."""

    @property
    def prev_exist(self) -> bool | None:
        """Whether the key must exist, or must not."""


def apply_action(
    value: Value, request: KeyAction, response: KeyResponse | None
) -> Value | Impossible:
    """The key's value after a request, or `IMPOSSIBLE` if the response contradicts `value`."""
    done = succeeds(value, request)
    if response is not None and (response.done != done or not matches_value(value, response.found)):
        return IMPOSSIBLE
    return value_after(value, request) if done else value


def succeeds(value: Value, request: KeyAction) -> bool:
    """Whether a request succeeds on a key with this value."""
    if request.prev_exist is False:
        return value is None
    if value is None:
        must_exist = request.method.value != "PUT" or request.prev_exist is True
        return not must_exist and not request.prev_value
    return request.prev_value in {"", value}


def value_after(value: Value, request: KeyAction) -> Value:
    """The value of the key after a successful request."""
    if request.method.value == "GET":
        return value
    return None if request.method.value == "DELETE" else request.value


def matches_value(value: Value, found: Value | Present) -> bool:
    """Whether the response is consistent with the key having this value."""
    if found is SOME_VALUE:
        return value is not None
    return value == found
