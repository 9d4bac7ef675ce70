"""Saved runs of version 2, which learnetcd 0.19 wrote.

Its members put each read and renewal into the log. That took more steps and other random numbers,
and a file has neither the IDs that its leases drew, nor what each Next did. To learn both, the run
is first played, unseen, on the tiny edition of that release.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from importlib.resources import files
from io import BytesIO
from tempfile import TemporaryDirectory
from zipfile import ZipFile

from learnetcd.tiny.v3.api import Revoke
from learnetcd.tiny_stepper.beats.bare import BareRecorder
from learnetcd.tiny_stepper.beats.moment import Command, Moment
from learnetcd.tiny_stepper.beats.step import Step
from learnetcd.tiny_stepper.frames.v3_labels import requests_in
from learnetcd.tiny_stepper.loading.sources import read_sources
from learnetcd.tiny_stepper.runs.replay import find_obstacle, same_message
from learnetcd.tiny_stepper.runs.run import TinyRun

SNAPSHOT_WAIT_MS = 5200


class OldRecorder(BareRecorder):
    """Divides a run into steps as 0.19 did."""

    def _is_notable(self, step: Step) -> bool:
        """A leader's own revocation waited in its inbox, which was a step."""
        waiting = (request for gate in step.gates for request in requests_in(gate.command))
        is_expiry = any(isinstance(one, Revoke) and one.renewals is not None for one in waiting)
        return (step.cause == "tick" and is_expiry) or super()._is_notable(step)

    async def _snapshot(self, name: str) -> Step:
        """A snapshot replaced its entries only once no client could be waiting for them."""
        step = await super()._snapshot(name)
        if step.cause != "idle":
            return step
        return await self._next(Command("next", until_ms=self.world.now_ms + SNAPSHOT_WAIT_MS))


@contextmanager
def on_old_code(run: TinyRun) -> Iterator[TinyRun]:
    """A new run with the same settings, on the code of 0.19."""
    archive = files("learnetcd.old_files").joinpath("tiny_0_19.zip").read_bytes()
    with TemporaryDirectory() as folder:
        ZipFile(BytesIO(archive)).extractall(folder)
        old = read_sources(folder, v3=True)
        sources = replace(run.sources, paths=old.paths, texts=old.texts, folds=(), changes=())
        yield TinyRun(sources, run.seed, recorder=OldRecorder)


def adapt(command: Command, then: Moment, now: Moment) -> Command:
    """The command that does now what this one did then, or else one that does nothing."""
    # Without its extra steps, a read is over sooner. A spare Next must not wait for a lease to end.
    is_spare = command.verb == "next" and now.is_quiet and not then.is_quiet
    if is_spare or find_obstacle(command, then, now):
        return Command("next", until_ms=now.beat.after.now_ms)
    return replace(command, message=same_message(command, then, now))
