"""Calls: a routed request, together with everything its handler may read.

Every handler in this package is a function from a `Call` to a `Result`.
"""

from collections.abc import Callable
from typing import TypeAlias

from learnetcd.etcd.api_v2.http import HttpRequest, Result
from learnetcd.etcd.api_v2.server_info import ServerInfo
from learnetcd.etcd.member.member import Member
from learnetcd.util.fast_dataclass import fast_dataclass


@fast_dataclass(frozen=True, slots=True)
class Call:
    """A request and its context, as passed to a handler."""

    member: Member
    """Read-only. To make the member do something, a handler returns a `Submission`."""
    facts: ServerInfo
    request: HttpRequest
    path: str
    """The decoded, normalized path."""


Handler: TypeAlias = Callable[[Call], Result]
