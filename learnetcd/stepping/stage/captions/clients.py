"""Captions for the faults of a program's clients, which are the same in every picture."""

from learnetcd.stepping.simulator import decisions
from learnetcd.stepping.simulator.programs import client_faults
from learnetcd.stepping.stage.captions.phrases import Caption
from learnetcd.stepping.stage.reasons import faults
from learnetcd.util.text import printable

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
