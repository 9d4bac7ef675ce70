"""The strings that a request's `status` and a message's `kind` can be."""

from typing import Literal, TypeAlias

Status: TypeAlias = Literal["pending", "ok", "rejected", "unknown", "closed"]

Kind: TypeAlias = Literal[
    "RequestVote",
    "RequestVoteReply",
    "RequestPreVote",
    "RequestPreVoteReply",
    "AppendEntries",
    "AppendEntriesReply",
    "Heartbeat",
    "HeartbeatReply",
    "InstallSnapshot",
    "TimeoutNow",
    "ForwardProposal",
    "ForwardTransfer",
    "ForwardRead",
    "ForwardReadReply",
]
