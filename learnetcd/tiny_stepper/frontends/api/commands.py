"""The etcdctl commands that a program has started on a `TinyCluster`."""

from bisect import bisect_right
from typing import TYPE_CHECKING

from learnetcd.errors import OutcomeUnknownError, RequestRejectedError, UserError
from learnetcd.hooks.common.request import LIMIT_MS
from learnetcd.hooks.results import Output
from learnetcd.tiny_stepper.narration.beats.moment import Command
from learnetcd.tiny_stepper.simulator.client import status_of
from learnetcd.tiny_stepper.simulator.jobs import EtcdctlJob

if TYPE_CHECKING:
    from learnetcd.tiny_stepper.frontends.api.base import TinyBase


class TinyCommand:
    """An etcdctl command, as if in a terminal of its own."""

    def __init__(self, cluster: TinyBase, line: str, position: int) -> None:
        self._cluster = cluster
        self._line = line
        self._position = position
        moments = cluster._run.moments
        self._step = bisect_right(moments, position, key=lambda moment: len(moment.jobs))
        self._cause = moments[self._step].command

    @property
    def output(self) -> str:
        """What it has printed so far."""
        return Output(self._job.output.rstrip("\n"))

    @property
    def done(self) -> bool:
        """Whether it has exited."""
        return not self._job.is_running

    def cancel(self) -> None:
        """Press Ctrl+C, unless it is done. A lock's holder then begins to release it."""
        if not self.done:
            self._cluster._perform(Command("cancel", self._job.name, job=self._job.number))

    def result(self, *, limit_ms: int = LIMIT_MS) -> str:
        """Run until it exits, and return its output or raise `RequestError`."""
        self._cluster._run_until(lambda: self.done, limit_ms, f"`{self._line}` did not exit")
        return self._checked_output()

    def _outcome(self) -> str:
        """Like `result`, but it does not wait for Ctrl+C."""
        if self._job.has_program:
            self.result()
        run, failure = self._cluster._run, f"`{self._line}` got no response"
        self._cluster._settle(lambda: not run.moment.is_serving(self._position), failure)
        return self._checked_output()

    def _checked_output(self) -> str:
        job = self._job
        if not job.exit_code:
            return self.output
        for sent in self._cluster._run.moment.requests:
            if sent.job == job.number and status_of(sent) == "unknown":
                message = f"The outcome of `{self._line}` is unknown. {self.output}"
                raise OutcomeUnknownError(message)
        raise RequestRejectedError(self.output)

    @property
    def _job(self) -> EtcdctlJob:
        run = self._cluster._run
        if run.number < self._step or run.moments[self._step].command is not self._cause:
            raise UserError(f"back() has undone the command `{self._line}`. Run it again.")
        return run.moment.jobs[self._position]

    def __repr__(self) -> str:
        return f"<etcdctl {self._line}>"
