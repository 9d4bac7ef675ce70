"""The methods with which a notebook cell controls and inspects a cluster.

    c.forward()                 S2 starts an election for term 1 ...   [Raft §5.2]
    c.run_until("leader")       leader: true at 1422 ms, step 7.
    c.put(2, "x", "1")          S2 appends entry 1 ...
    c.why("S2", 1)              x=1 is not committed. ...
    c.rows()                    [{"step": 1, "at_ms": 1400, "member": "S2", "sentence": ...

The methods are named after those of `Session`. Each has the same effect as the corresponding key:
the widget updates, and the result describes what happened. A member can be specified by name or by
number. An impossible action raises an error with a one-sentence explanation.

Not every action has a method, but `act` accepts any line of a scene.
"""

from __future__ import annotations

import sys
import warnings
from collections.abc import Callable
from pathlib import Path
from threading import RLock

from learnetcd.errors import UserError, unknown_name_error
from learnetcd.stepping.session.session import Session, StepSize
from learnetcd.stepping.session.views import ClusterView, Narration
from learnetcd.stepping.simulator.language.time_commands import settle_remark
from learnetcd.stepping.simulator.setup import V2
from learnetcd.view_model.target import Target
from learnetcd.views.controller.arguments import parse_number
from learnetcd.views.figures.canvas.figure import Figure
from learnetcd.views.figures.exported.cluster_picture import draw_cluster
from learnetcd.views.figures.exports import PICTURES, ExportRequest, draw_requested_figure
from learnetcd.views.widgets.browser_bridge import BrowserBridge
from learnetcd.views.widgets.results import ActionResult, Evaluated, Output, RunResult, WhyResult
from learnetcd.views.widgets.tables import TABLES, Row

USE_V3 = """ In this cluster, `put` and `get` use v2, and etcdctl uses v3. \
With Cluster(api="v3"), they share a store."""


def parse_member_id(name: int | str) -> int:
    """Return the ID of a member given as `2` or `"S2"`."""
    if isinstance(name, int):
        return name
    return parse_number(require_str(name, "A member"), "A member")


def require_str(given: object, what: str) -> str:
    """Require a string; numbers are rejected because their string form is ambiguous."""
    if isinstance(given, str):
        return given
    raise UserError(f"{what} must be a string, not {given!r}.")


def require_int(given: object, what: str) -> int:
    """Require an integer."""
    if isinstance(given, int):
        return given
    raise UserError(f"{what} must be an integer, not {given!r}.")


def check_members_and_seed(members: object, seed: object) -> None:
    """Check the number of members and the seed, if they are given."""
    if members is not None:
        require_int(members, "The number of members")
    if seed is not None:
        require_int(seed, "A seed")


class ClusterMethods:
    """A cluster with a method for each action and query."""

    def __init__(self, session: Session) -> None:
        """Take control of a session. Actions come from several threads, so each holds the lock."""
        self.bridge = BrowserBridge(session)
        self.lock = RLock()

    def show(self) -> None:
        """Update the display, if there is one."""

    @property
    def session(self) -> Session:
        """The displayed session, which changes while the user visits real members' past."""
        return self.bridge.controller.session.full()

    def view(self) -> ClusterView:
        """Return the current view of the whole cluster."""
        return self.session.view()

    # -- stepping -------------------------------------------------------------------------------

    def forward(self, step_size: StepSize | str = StepSize.MESSAGE) -> ActionResult:
        """Take one step of size `"effect"`, `"message"`, `"turn"` or `"change"`."""
        return self._perform_action(self.session.forward, parse_step_size(step_size))

    def back(self, step_size: StepSize | str = StepSize.MESSAGE) -> ActionResult:
        """Go one step back; nothing is lost."""
        return self._perform_action(self.session.back, parse_step_size(step_size))

    def seek(self, step: int) -> ActionResult:
        """Go to any step of this branch."""
        return self._perform_action(self.session.seek, require_int(step, "A step"))

    def undo(self) -> ActionResult:
        """Undo the last action of any kind."""
        return self._perform_action(self.session.undo)

    def redo(self) -> ActionResult:
        """Redo the last undone action."""
        return self._perform_action(self.session.redo)

    def run_until(self, condition: str, limit_ms: int = 60_000) -> RunResult:
        """Run until a condition holds: `"leader"`, `"S2 committed 3"`, `"quiet"`."""
        before = self.view()
        reached = self.session.run_until(require_str(condition, "A condition"), limit_ms)
        self._refresh(before)
        return RunResult(reached.came_true, reached.sentence)

    def choices(self) -> list[str]:
        """List the possible next steps, earliest first."""
        return [choice.text for choice in self.session.choices()]

    def choose(self, index: int) -> ActionResult:
        """Take one of the `choices`, given its index in the list."""
        choices = self.session.choices()
        if not 0 <= require_int(index, "The index of a choice") < len(choices):
            raise UserError(f"There is no choice {index}. Expected 0 to {len(choices) - 1}.")
        return self._perform_action(self.session.choose, choices[index])

    def switch(self, branch: str) -> ActionResult:
        """Go to another branch."""
        return self._perform_action(self.session.switch, branch)

    # -- faults and recovery --------------------------------------------------------------------

    def crash(self, member: int | str) -> ActionResult:
        """Crash a member, which loses its memory but keeps its disk."""
        return self._perform_action(self.session.crash, parse_member_id(member))

    def restart(self, member: int | str) -> ActionResult:
        """Restart a member from its disk."""
        return self._perform_action(self.session.restart, parse_member_id(member))

    def pause(self, member: int | str) -> ActionResult:
        """Pause a member's process."""
        return self._perform_action(self.session.pause, parse_member_id(member))

    def resume(self, member: int | str) -> ActionResult:
        """Resume a paused member."""
        return self._perform_action(self.session.resume, parse_member_id(member))

    def time_out(self, member: int | str) -> ActionResult:
        """Fire a member's election timer now."""
        return self._perform_action(self.session.time_out, parse_member_id(member))

    def cut(self, groups: str) -> ActionResult:
        """Partition the network into groups (`"1|23"`) or in one direction (`"1>3"`)."""
        return self._perform_action(self.session.cut, require_str(groups, "A partition"))

    def heal(self) -> ActionResult:
        """Heal all partitions."""
        return self._perform_action(self.session.heal)

    def fail_disk(self, member: int | str, fault: str) -> ActionResult:
        """Set a disk fault: `"full"`, `"torn"`, `"lying"` or `"flipped"`; `"sound"` clears it."""
        return self._perform_action(
            self.session.fail_disk, parse_member_id(member), require_str(fault, "A fault")
        )

    def lose_next(self, count: int, kind: str = "message") -> ActionResult:
        """Drop the next messages of a kind: `(3, "vote")`."""
        return self._perform_action(
            self.session.lose_next,
            require_int(count, "The count"),
            require_str(kind, "A message type"),
        )

    def align_timers(self) -> ActionResult:
        """Make all election timers fire at once, to cause a split vote."""
        return self._perform_action(self.session.align_timers)

    def spread_timers(self) -> ActionResult:
        """Make the election timers fire far apart, to avoid split votes."""
        return self._perform_action(self.session.spread_timers)

    def set_rule(self, name: str, on: bool) -> ActionResult:
        """Enable or disable a safety rule."""
        return self._perform_action(self.session.set_rule, name, on)

    def act(self, line: str) -> ActionResult:
        """Execute a line of a scene: `"put S1 x=1"`, `"elect S2"`."""
        result = self._perform_action(self.session.act, require_str(line, "A command"))
        if remark := settle_remark(line, self.session.history.timeline.world):
            print(f"Note: {remark}", file=sys.stderr)
        return result

    # -- as a client ----------------------------------------------------------------------------

    def put(
        self, member: int | str, key: str, value: str = "", ttl: int | None = None
    ) -> ActionResult:
        """Send a member a request to set a key."""
        require_str(key, "A key")
        require_str(value, "A value")
        if ttl is not None:
            require_int(ttl, "A TTL")
        return self._perform_action(self.session.put, parse_member_id(member), key, value, ttl)

    def get(self, member: int | str, key: str, read: str = "local") -> ActionResult:
        """Send a member a read: `"serializable"` (or `"local"`), `"linearizable"`, `"quorum"`."""
        return self._perform_action(
            self.session.get, parse_member_id(member), require_str(key, "A key"), read
        )

    def ctl(self, member: int | str, line: str) -> ActionResult:
        """Send a member the request for a v2 command: `c.ctl("S1", "mk /x 1")`."""
        return self._perform_action(
            self.session.ctl, parse_member_id(member), require_str(line, "A command")
        )

    def etcdctl(self, line: str) -> Output:
        """Type a line at the prompt, and return its output or error: `c.etcdctl("put x 1")`."""
        with self.lock:
            before = self.view()
            lines = self.bridge.controller.prompt.run(require_str(line, "A command"))
            self._refresh(before)
            store_hints = [text for kind, text, _ in lines if kind == "hint" and "v2 store" in text]
            if store_hints:
                self._print_store_note(store_hints[0])
        return Output("\n".join(text for kind, text, _ in lines if kind in ("output", "error")))

    def delete(self, member: int | str, key: str) -> ActionResult:
        """Send a member a request to delete a key."""
        return self._perform_action(
            self.session.delete, parse_member_id(member), require_str(key, "A key")
        )

    def watch(self, member: int | str, key: str) -> ActionResult:
        """Send a member a request to watch a key."""
        return self._perform_action(
            self.session.watch, parse_member_id(member), require_str(key, "A key")
        )

    # -- asking ---------------------------------------------------------------------------------

    def why(self, what: int | str, index: int | None = None) -> WhyResult:
        """Explain a member `"S1"`, an entry `("S1", 5)`, a request `"c2"` or `"term 3"`."""
        with self.lock:
            controller = self.bridge.controller
            self.bridge.stage.act_on(parse_target(what, index), "why")
            explanation = controller.explanation
            notice = controller.notice
            self.show()
        if explanation is None or notice:
            raise UserError(notice)
        return WhyResult(explanation.title, explanation.lines + explanation.causes)

    def compare_reads(self, member: int | str, key: str) -> WhyResult:
        """Read a key from a member in each mode, and compare their costs."""
        with self.lock:
            reads = self.session.compare_reads(parse_member_id(member), require_str(key, "A key"))
        return WhyResult(reads.title, tuple(reads.lines))

    def evaluate(self, expression: str) -> str:
        """Evaluate an expression or a condition: `"max(members.term)"`, `"S2 leads"`."""
        return Evaluated(self.session.evaluate(require_str(expression, "An expression")))

    def draw(
        self,
        picture: str = "now",
        first: int = 1,
        last: int | None = None,
        of: str = "",
        axis: str = "logical",
    ) -> Figure:
        """Draw one of `PICTURES` for steps `first` through `last`, as a static figure.

        `axis` is the time axis of `space-time`: `"logical"` or `"real"`.
        """
        if picture not in PICTURES:
            raise unknown_name_error("picture", require_str(picture, "A picture"), PICTURES)
        if not last:
            last = self.view().step or None  # step 0 would end the range before it begins
        return draw_requested_figure(
            self.session, ExportRequest("svg", picture, first, last, of, axis)
        )

    def rows(self, of: str = "story") -> list[Row]:
        """Return the story, members, entries, etc. as rows, for `pandas.DataFrame(c.rows())`."""
        if of not in TABLES:
            raise unknown_name_error("table", require_str(of, "A table"), TABLES)
        with self.lock:
            return list(TABLES[of](self.session))

    def save(self, path: str | Path) -> None:
        """Save this run to a file that can be opened elsewhere."""
        self.session.save(path)
        if warning := self.session.sharing_warning():
            warnings.warn(f"Saved: {path}. {warning}", stacklevel=2)

    # -- the common part ------------------------------------------------------------------------

    def _perform_action(self, action: Callable[..., object], *arguments: object) -> ActionResult:
        """Perform an action, update the display, and return what happened."""
        with self.lock:
            before = self.view()
            result = action(*arguments)
            self._refresh(before)
            request_id = 0
            if isinstance(result, int):  # an action that sends a request returns its ID
                request_id = result
                if note := self.session.other_store_note(request_id):
                    self._print_store_note(note)
            after = self.view()
            sentences: tuple[Narration, ...] = ()
            if after.step > before.step and after.branch == before.branch:
                sentences = self.session.narration(before.step + 1, after.step)
            position = f"At step {after.step} of branch {after.branch}."
            return ActionResult(sentences, position, request_id)

    def _print_store_note(self, note: str) -> None:
        """Explain a read that looked in the wrong store. Its result stays as it is."""
        if self.session.history.timeline.setup.api == V2:
            note += USE_V3
        print(f"Note: {note}", file=sys.stderr)

    def _refresh(self, before: ClusterView) -> None:
        """Update the controller and the display after an action."""
        with self.lock:
            controller = self.bridge.controller
            controller.notice = ""
            controller.pause()
            controller.highlight_new_sentences(before)
            self.bridge.stage.keyboard.answer = None
            self.show()


def parse_step_size(name: StepSize | str) -> StepSize:
    """Look up a step size by name."""
    if isinstance(name, StepSize):
        return name
    names = [step_size.name.lower() for step_size in StepSize]
    if name not in names:
        raise unknown_name_error("step size", require_str(name, "A step size"), names)
    return StepSize[name.upper()]


def parse_target(what: int | str, index: int | None) -> Target:
    """Return the target that a question refers to."""
    name = str(what)
    if index is not None:
        return Target("entry", member=parse_member_id(what), index=require_int(index, "An index"))
    if name.startswith("term "):
        return Target("term", index=parse_number(name.removeprefix("term "), "A term"))
    if name.startswith("c"):
        return Target("client", index=parse_number(name.removeprefix("c"), "A request"))
    return Target("member", member=parse_member_id(what))


def draw_current_step(session: Session) -> Figure:
    """Draw the cluster at the current step, along with what happened in that step."""
    view = session.view()
    narration = session.narration(view.step, view.step) if view.step else ()
    return draw_cluster(
        session, view, [sentence.text for sentence in narration if not sentence.aside]
    )
