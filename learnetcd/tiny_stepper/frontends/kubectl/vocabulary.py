"""What etcd does with each request, for someone who knows only kubectl.

A story introduces *revision*, *watch* and *condition* one at a time, and uses none before that:

    etcd writes revision 71
    etcd writes revision 72 and notifies 1 watcher
    mod_revision = 0 holds, so etcd writes revision 74 and notifies 1 watcher
"""

from typing import Literal

from learnetcd.tiny.v3 import api
from learnetcd.tiny_judge.replay import Step
from learnetcd.tiny_stepper.frontends.kubectl.reasons import reasons_for
from learnetcd.tiny_stepper.frontends.kubectl.story import WRITES, Kind, describe
from learnetcd.util.text import count

Term = Literal["revision", "watch", "condition"]
DEFINITIONS: dict[Term, str] = {
    "revision": "Kubernetes stores each object as a key in etcd. Each write gets the next number, "
    "its revision, which kubectl shows as the resourceVersion.",
    "watch": "etcd's watcher is kube-apiserver's watch cache, which informs the controllers. They "
    "also write each object's status, at the revisions that this story skips.",
    "condition": "Each write has a condition on mod_revision, the revision of the key's last "
    "write. For a key that does not exist yet, that is 0.",
}
FAILED_CONDITIONS: tuple[Kind, ...] = ("exists", "conflict", "retried")
SENTENCES: dict[Kind, str] = {
    **dict.fromkeys(FAILED_CONDITIONS, "{result}, so etcd writes nothing"),
    **dict.fromkeys(("read", "stale"), "etcd responds that its {result}"),
    **dict.fromkeys(("list", "watch"), "etcd returns {result}"),
    **dict.fromkeys(("too old", "missed"), "etcd responds: {result}"),
    "missing": "etcd has {result}",
    "cached list": "kube-apiserver asks etcd {result}",
    "revoke": "revoking the lease {result}",
    "compact": "{result}",
}


class Vocabulary:
    """The terms and reasons that a story has given so far."""

    def __init__(self, *, knows_code: bool = False) -> None:
        """Someone who has edited the store needs no definitions, but the names of its methods."""
        self.known: set[Term] = set(DEFINITIONS) if knows_code else set()
        self._knows_code = knows_code
        self._given: set[str] = set()

    def explain(self, step: Step) -> str:
        """What etcd does, and on a second line, at most one new definition or reason."""
        new = [term for term in _terms_of(step) if term not in self.known][:1]
        self.known.update(new)
        reason = DEFINITIONS[new[0]] if new else reasons_for(step)[0]
        if reason in self._given:
            reason = ""
        self._given.add(reason)
        return f"{self._detail(step)}\n{reason}".strip()

    def _detail(self, step: Step) -> str:
        line = describe(step)
        if self._knows_code:
            return line.detail
        if line.kind in SENTENCES:
            return SENTENCES[line.kind].format(result=line.result)
        if not (line.kind in WRITES and step.outcome.response):
            return line.detail
        text = f"etcd writes revision {step.outcome.response.revision}"
        if "watch" in self.known and step.outcome.events:
            text += f" and notifies {count(len(step.outcome.events), 'watcher')}"
        if "condition" in self.known and isinstance(request := step.record.message, api.Txn):
            text = f"mod_revision = {request.compares[0].operand} holds, so {text}"
        return text


def _terms_of(step: Step) -> tuple[Term, ...]:
    """The terms that a request can introduce. The first is the one that it needs most."""
    kind = describe(step).kind
    if kind in FAILED_CONDITIONS:
        return ("condition",)
    if kind == "mark":  # a definition would take the place of why the object is still there
        return ()
    if kind in WRITES:
        return "revision", "watch", "condition"
    if kind in ("cached list", "watch", "missed"):
        return "watch", "revision"
    return ("revision",) if kind in SENTENCES else ()
