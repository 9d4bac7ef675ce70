"""Captions for the faults of a program's clients, which are the same in every picture."""

from __future__ import annotations

from learnetcd.simulator import decisions
from learnetcd.simulator.programs import client_faults
from learnetcd.stage.captions.phrases import Caption
from learnetcd.stage.reasons import faults
from learnetcd.text import printable

FAULTS = {
    decisions.PauseClient: ("paused", faults.CLIENT_PAUSE),
    decisions.ResumeClient: ("resumes", faults.CLIENT_PAUSE),
    decisions.CrashClient: ("crashes", faults.CLIENT_CRASH),
    decisions.CutClient: ("cut off", faults.CLIENT_CUT),
    decisions.HealClient: ("reconnected", faults.CLIENT_CUT),
}
"""The label and the reason of each decision."""


def client_fault_caption(decision: decisions.ClientDecision) -> Caption:
    """The caption of a decision that starts or ends a client's fault."""
    label, reason = FAULTS[type(decision)]
    sentence = client_faults.describe_decision(decision)
    return Caption(sentence, reason, label=f"{printable(decision.client)} {label}")
