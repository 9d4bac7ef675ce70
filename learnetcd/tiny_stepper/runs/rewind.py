"""Going back: trio's tasks cannot be copied, so a new world repeats the earlier commands."""

from collections.abc import Sequence
from functools import partial

from learnetcd.tiny_stepper.narration.beats.moment import Command, Moment
from learnetcd.tiny_stepper.narration.beats.recorder import Recorder
from learnetcd.tiny_stepper.simulator.host import Host
from learnetcd.tiny_stepper.simulator.system.hiding import hidden
from learnetcd.tiny_stepper.simulator.world import World
from learnetcd.util.progress import checkpoint

BATCH = 20
"""The moments between two reports of progress."""


def rebuild(host: Host, moments: Sequence[Moment], kind: type[Recorder]) -> Recorder:
    """Bring a new host to the last of these moments."""
    recorder = host.call(partial(_new_recorder, kind))
    first_recorded = _start_of_unfinished_calls(moments)

    async def repeat(first: int, _world: World) -> None:
        for number, moment in enumerate(moments[first : first + BATCH], start=first):
            await recorder.repeat(moment, records_calls=number >= first_recorded)

    for first in range(0, len(moments), BATCH):
        checkpoint("Replaying", first, len(moments))
        host.call(partial(repeat, first))
    return recorder


def execute_again(host: Host, recorder: Recorder, command: Command) -> Moment:
    """Record a command whose effects, and whose stops in a debugger, an earlier world has had."""

    async def execute(_world: World) -> Moment:
        with hidden():
            return await recorder.execute(command)

    return host.call(execute)


async def _new_recorder(kind: type[Recorder], world: World) -> Recorder:
    return kind(world)


def _start_of_unfinished_calls(moments: Sequence[Moment]) -> int:
    """A later beat may show the worker thread of a member that is still busy."""
    busy = set(moments[-1].states) if moments else set()
    for number in reversed(range(len(moments))):
        busy &= moments[number].busy
        if not busy:
            return number
    return 0
