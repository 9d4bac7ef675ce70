"""Decisions about the named clients of a program (see `client_faults`)."""

from typing import TypeAlias

from learnetcd.stepping.simulator.decisions.decision import Decision, Phrase
from learnetcd.util.fast_dataclass import fast_dataclass


@fast_dataclass(frozen=True, slots=True)
class StartClient(Decision):
    """A client starts, or starts again after a crash."""

    form = "start-client {client}"
    client: Phrase


@fast_dataclass(frozen=True, slots=True)
class PauseClient(Decision):
    """A client stops sending and receiving."""

    form = "pause-client {client}"
    client: Phrase


@fast_dataclass(frozen=True, slots=True)
class ResumeClient(Decision):
    """A paused client continues, and receives what was sent to it meanwhile."""

    form = "resume-client {client}"
    client: Phrase


@fast_dataclass(frozen=True, slots=True)
class CrashClient(Decision):
    """A client dies without cleaning up."""

    form = "crash-client {client}"
    client: Phrase


@fast_dataclass(frozen=True, slots=True)
class CutClient(Decision):
    """A client's link to one member, or to all, stops carrying requests, responses or both."""

    form = "cut-client {client}[ S{member}][ requests:{requests}][ responses:{responses}]"
    client: Phrase
    member: int = 0
    requests: bool = True
    responses: bool = True


@fast_dataclass(frozen=True, slots=True)
class HealClient(Decision):
    """A client's link to one member, or to all, works again."""

    form = "heal-client {client}[ S{member}]"
    client: Phrase
    member: int = 0


ClientDecision: TypeAlias = (
    StartClient | PauseClient | ResumeClient | CrashClient | CutClient | HealClient
)
