"""Which command a request follows from. The controllers may still be busy with an earlier one."""

from dataclasses import replace

from learnetcd.etcd.kubernetes.keys import parse_key
from learnetcd.tiny.v3 import api
from learnetcd.tiny_judge.recording import Command
from learnetcd.tiny_judge.replay import Step

SUFFIXES = {"Deployment": 0, "ReplicaSet": 1, "Pod": 2}
"""How many the controllers add to a Deployment's name, as in `web-64c966cf88-qh6qq`."""


class Causes:
    """The latest command that has changed each Deployment, or one of its ReplicaSets or Pods."""

    def __init__(self) -> None:
        self._commands: dict[tuple[str, str], Command] = {}

    def attribute(self, step: Step) -> Step:
        """Return the next step, with the command that has caused it."""
        request, response = step.record.message, step.outcome.response
        if not (step.command and step.command.line.startswith("kubectl")):
            self._commands.clear()  # after a pause or a fault, the cause is not known
            return step
        if not (isinstance(request, api.Txn) and request.compares):
            return step
        name = parse_key(request.compares[0].key.encode("latin-1", "replace"))
        if name is None or name.kind not in SUFFIXES:
            return step
        deployment = name.namespace, name.name.rsplit("-", SUFFIXES[name.kind])[0]
        if step.record.actor.endswith("-controller"):
            return replace(step, command=self._commands.get(deployment, step.command))
        if response and response.succeeded:
            self._commands[deployment] = step.command
        return step
