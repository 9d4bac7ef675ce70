"""Captions for the faults of a program's clients, which are the same in every picture."""

from __future__ import annotations

from collections.abc import Sequence

from learnetcd.simulator import client_faults, decisions
from learnetcd.stage.captions.phrases import Caption
from learnetcd.stage.reasons import faults
from learnetcd.stage.steps import Step

REASONS = {
    decisions.PauseClient: faults.CLIENT_PAUSE,
    decisions.ResumeClient: faults.CLIENT_PAUSE,
    decisions.CrashClient: faults.CLIENT_CRASH,
    decisions.CutClient: faults.CLIENT_CUT,
    decisions.HealClient: faults.CLIENT_CUT,
}


def client_fault_caption(steps: Sequence[Step]) -> Caption | None:
    """The caption of the last of these steps that starts or ends a client's fault, if any."""
    for step in reversed(steps):
        decision = step.decision
        if isinstance(decision, decisions.ClientDecision) and type(decision) in REASONS:
            sentence = client_faults.describe_decision(decision)
            return Caption(
                sentence, REASONS[type(decision)], evidence=(f"client {decision.client}",)
            )
    return None
