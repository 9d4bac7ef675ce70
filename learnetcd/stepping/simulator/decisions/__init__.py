"""Decisions: small values that represent everything that can happen in a simulated cluster.

The code that drives a cluster repeatedly decides what happens next: a message arrives, a timer
fires, S2's disk finishes a sync, S3 loses power. A list of decisions is a complete history, because
from the same initial state it reproduces the same run, byte for byte. Decisions are therefore what
users step through, record, shrink and share. Each is written as one line:

    campaign S1                  S1 starts an election without waiting for its timer
    deliver S1>S2 1              message 1 on that link arrives
    sync S2                      S2's writes become durable, so it can send its vote
    put S1 c4 /x 1               client request 4 asks S1 to set /x to 1
    put S1 c4 /x 2 prev_value:1  ... to set it to 2 if it is 1
    cut S1>S3 S3>S1              S1 and S3 are partitioned from each other
    crash S2 keep 0              S2 crashes and loses all unsynced writes

Time is implicit. A decision happens when it is due, so delivering a message advances the clock to
its arrival time. This is why a shrinker can remove lines and why recordings contain no ticks. (A
recording of a real server does include actual times, in lines such as `until 1203`.)

Left out: checking whether a decision is possible. If it is not, the `World` raises
`ImpossibleDecisionError` and changes nothing.

Modules, in reading order: `decision`, `due`, `external`, `machines`, `network`, `files`,
`programs`, `parsing`.
"""

from learnetcd.stepping.simulator.decisions.decision import Decision, ImpossibleDecisionError
from learnetcd.stepping.simulator.decisions.due import (
    ApplyCommitted,
    Deliver,
    Dispatch,
    Drop,
    Expire,
    FinishBackendCommit,
    FireTimer,
    KeepSnapshot,
    PassTime,
    Report,
    Sync,
)
from learnetcd.stepping.simulator.decisions.external import (
    AppendNoOp,
    Campaign,
    Cancel,
    ChangeSettings,
    ForgetLeader,
    Note,
    Receive,
    ReportLayer,
    RunLine,
    SetLoad,
    SetProfile,
    SetRule,
    SetTimer,
    Submit,
    TellDelivered,
    TellUnreachable,
    Transfer,
    TypeLine,
)
from learnetcd.stepping.simulator.decisions.files import (
    Configure,
    CopyFile,
    CreateData,
    CreateDatabase,
    ForceNewCluster,
    LoseData,
    MoveData,
    RemoveFile,
    RestoreBackup,
    SaveBackup,
)
from learnetcd.stepping.simulator.decisions.machines import (
    CommitBackend,
    Crash,
    FailDisk,
    HoldGate,
    MeasureDatabase,
    OpenGate,
    Pause,
    Restart,
    Resume,
    SetWallClock,
    Skew,
    SlowApply,
    SlowDisk,
    StartMember,
)
from learnetcd.stepping.simulator.decisions.network import (
    Cut,
    Delay,
    Duplicate,
    Heal,
    Hold,
    LoseNext,
    Release,
    SetWeather,
)
from learnetcd.stepping.simulator.decisions.parsing import KINDS, parse
from learnetcd.stepping.simulator.decisions.programs import (
    ClientDecision,
    CrashClient,
    CutClient,
    HealClient,
    PauseClient,
    ResumeClient,
    StartClient,
)
from learnetcd.util.partitions import Link

__all__ = [
    "KINDS",
    "AppendNoOp",
    "ApplyCommitted",
    "Campaign",
    "Cancel",
    "ChangeSettings",
    "ClientDecision",
    "CommitBackend",
    "Configure",
    "CopyFile",
    "Crash",
    "CrashClient",
    "CreateData",
    "CreateDatabase",
    "Cut",
    "CutClient",
    "Decision",
    "Delay",
    "Deliver",
    "Dispatch",
    "Drop",
    "Duplicate",
    "Expire",
    "FailDisk",
    "FinishBackendCommit",
    "FireTimer",
    "ForceNewCluster",
    "ForgetLeader",
    "Heal",
    "HealClient",
    "Hold",
    "HoldGate",
    "ImpossibleDecisionError",
    "KeepSnapshot",
    "Link",
    "LoseData",
    "LoseNext",
    "MeasureDatabase",
    "MoveData",
    "Note",
    "OpenGate",
    "PassTime",
    "Pause",
    "PauseClient",
    "Receive",
    "Release",
    "RemoveFile",
    "Report",
    "ReportLayer",
    "Restart",
    "RestoreBackup",
    "Resume",
    "ResumeClient",
    "RunLine",
    "SaveBackup",
    "SetLoad",
    "SetProfile",
    "SetRule",
    "SetTimer",
    "SetWallClock",
    "SetWeather",
    "Skew",
    "SlowApply",
    "SlowDisk",
    "StartClient",
    "StartMember",
    "Submit",
    "Sync",
    "TellDelivered",
    "TellUnreachable",
    "Transfer",
    "TypeLine",
    "parse",
]
