"""A reason: what was the case in this run, the rule that applied, and what that guarantees.

facts        S1 and S2 have acknowledged entry 2, and 2 of the 3 voters are a majority.
rule         An entry is committed once the leader knows that a majority has it on disk.
guarantee    It can never be lost: every future leader needs a vote from that majority, and ...
"""

from typing import NamedTuple

from learnetcd.view_model.model.kinds import Topic


class Reason(NamedTuple):
    """Why something happened. Any part may be empty."""

    topic: Topic
    """What it explains, such as "commit" or "two-leaders"."""
    rule: str = ""
    citation: str = ""
    """A source that says this: the paper (`Raft`) or the thesis if they do, and otherwise etcd."""
    states: tuple[str, ...] = ()
    """The safety rules that `rule` describes. If one is off, the text says that instead."""
    guarantee: str = ""
    """It is left out of a run in which Raft's guarantees may fail."""
    facts: str = ""

    def given(self, *facts: str) -> Reason:
        """The same reason, with more sentences about this run."""
        return self._replace(facts=join_sentences(self.facts, *facts))


NO_REASON = Reason("")


def join_sentences(*sentences: str) -> str:
    """Join the sentences that are not empty."""
    return " ".join(sentence for sentence in sentences if sentence)
