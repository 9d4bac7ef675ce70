"""Views: immutable descriptions of the cluster at one step, which every user interface renders.

A user interface (the TUI, a notebook, a scenario) computes nothing about Raft. It renders a
`ClusterView`, which holds the members and their logs, the messages in flight, and the clients.

Modules, in reading order: `pieces`, `keyspace`, `v3_store`, `member`, `cluster`, `run`.
"""

from learnetcd.stepping.session.views.cluster import (
    BranchView,
    Choice,
    ClientView,
    ClusterView,
    InvariantView,
    PacketView,
    ProxyView,
    RuleView,
)
from learnetcd.stepping.session.views.keyspace import KeyspaceView, KeyView
from learnetcd.stepping.session.views.member import (
    EntryView,
    FileView,
    Mark,
    MemberView,
    PeerView,
    RecordView,
    TaskView,
    TimerView,
    WorkView,
)
from learnetcd.stepping.session.views.pieces import ExchangeView, PieceView, WireView
from learnetcd.stepping.session.views.run import (
    CauseView,
    LandmarkView,
    MarkerView,
    MessageView,
    Narration,
    SpanView,
    StepView,
    StretchView,
)

__all__ = [
    "BranchView",
    "CauseView",
    "Choice",
    "ClientView",
    "ClusterView",
    "EntryView",
    "ExchangeView",
    "FileView",
    "InvariantView",
    "KeyView",
    "KeyspaceView",
    "LandmarkView",
    "Mark",
    "MarkerView",
    "MemberView",
    "MessageView",
    "Narration",
    "PacketView",
    "PeerView",
    "PieceView",
    "ProxyView",
    "RecordView",
    "RuleView",
    "SpanView",
    "StepView",
    "StretchView",
    "TaskView",
    "TimerView",
    "WireView",
    "WorkView",
]
