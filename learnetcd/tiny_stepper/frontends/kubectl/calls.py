"""The calls that one request makes in the store and its watcher, with their values."""

from collections import Counter
from dataclasses import replace
from pathlib import Path
from types import CodeType

from learnetcd.tiny.v3 import api
from learnetcd.tiny_judge.implementation import Implementation
from learnetcd.tiny_judge.recording import Recording
from learnetcd.tiny_judge.replay import Replay, Step
from learnetcd.tiny_stepper.frontends.kubectl.implementation import changes_of
from learnetcd.tiny_stepper.frontends.kubectl.story import key_of
from learnetcd.tiny_stepper.simulator.loading.changes import with_marks
from learnetcd.tiny_stepper.simulator.loading.folds import apply_folds, read_folds
from learnetcd.view_model.code import Call, CodeLine, CodeView, record, view_of
from learnetcd.view_model.code.tracer import own_lines

POLL = "Watcher.poll"
METHODS: dict[type, tuple[str, ...]] = {
    api.Range: ("Store.range",),
    api.Txn: ("Store.txn", "Store.holds", "Store.put", "Store.delete"),
    api.Put: ("Store.txn", "Store.put"),
    api.Delete: ("Store.txn", "Store.delete"),
    api.Compact: ("Store.compact",),
    api.Grant: ("Store.grant",),
    api.Revoke: ("Store.revoke", "Store.txn"),
    api.Watch: ("Watcher.__init__",),
}
"""What is worth reading for each request, besides `poll`."""


class Tracer:
    """Executes a step again to record it. Only a step back starts from the snapshot."""

    def __init__(self, recording: Recording, code: Implementation) -> None:
        self._recording, self._code = recording, code
        self._replay = Replay(recording.snapshot, code)
        self._changes = changes_of(code)
        folders = {Path(path).parents[1] for path in code.texts}
        self._folds = [fold for folder in folders for fold in read_folds(folder, code.texts)]

    def views(self, step: Step, first: tuple[str, int] | None = None) -> list[CodeView]:
        """One view for each method. `first` names one more, and which of its calls to show."""
        if self._replay.number >= step.number:
            self._replay = Replay(self._recording.snapshot, self._code)
        replay = self._replay
        for item in self._recording.items[replay.number + 1 : step.number]:
            replay.take(item)
        wanted = dict.fromkeys(METHODS.get(type(step.record.message), ()), 0)
        watchers = enumerate(replay.watchers.values())
        watching = [number for number, one in watchers if key_of(step.record) in one.request.keys]
        if isinstance(step.record.message, api.Watch) or watching:
            wanted[POLL] = 0 if isinstance(step.record.message, api.Watch) else watching[0]
        if first:
            wanted = {first[0]: first[1]} | wanted | {first[0]: first[1]}
        names = {self._code.methods[name].__code__: name for name in wanted}
        seen: Counter[str] = Counter()

        def is_wanted(code: CodeType) -> bool:
            name = names.get(code, "")
            seen[name] += 1
            return seen[name] - 1 == wanted.get(name)

        with record(self._code.texts, only=is_wanted) as calls:
            replay.take(step.record)
        if step.outcome.error and not first:
            first = POLL, 0  # it is what refuses a watch
        if first:
            calls.sort(key=lambda call: not first[0].endswith(f".{call.function}"))
        views = (with_marks(_whole_view(call), call, self._changes) for call in calls)
        return [apply_folds(view, self._folds) for view in views]


def _whole_view(call: Call) -> CodeView:
    """Any line may have the bug, so none is left out, and none is emphasized."""
    view = view_of(call, "")
    values = {own_lines(node)[-1]: note.text for node, note in call.ran.items() if note}
    head = own_lines(call.definition)
    arguments = call.argument_texts.items()
    values[head[-1]] = ", ".join(f"{name} = {text}" for name, text in arguments if text)
    ran = {*head, *call.lines}
    docstring = own_lines(call.definition.body[0]) if view.summary else ()
    lines = tuple(
        CodeLine(
            number,
            call.source.lines[number - 1][call.definition.col_offset :],
            number in ran,
            values.get(number, ""),
        )
        for number in range(head[0], (call.definition.end_lineno or 0) + 1)
        if number not in docstring
    )
    return replace(view, path=f"v3/{Path(call.path).name}", callers=(), lines=lines)
