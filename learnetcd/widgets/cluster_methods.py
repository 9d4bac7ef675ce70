"""Expressions: what a user can do to a cluster, and ask about it, from a cell.

    c.forward()                 S2 votes for itself and stands in term 1 ...   [Raft §5.2]
    c.run_until("leader")       leader: true at 1422 ms, step 7.
    c.put(2, "x", "1")          S2 appends entry 1 ...
    c.why("S2", 1)              x=1 is not committed. ...
    c.rows()                    [{"step": 1, "at_ms": 1400, "member": "S2", "sentence": ...

The methods have the names of `Session`'s. Each does the same as the key of that name: the picture
follows, and the result says in sentences what happened. A member can be given by its name or by its
number. An impossible act raises an error with one sentence.

Not every act has a method; `act` takes any line of a scene.
"""

from __future__ import annotations

import warnings
from collections.abc import Callable
from pathlib import Path
from threading import RLock

from learnetcd.errors import UserError, unknown_name
from learnetcd.session.controller.target import Target
from learnetcd.session.controller.view_state import WhyAnswer
from learnetcd.session.controller.words import number
from learnetcd.session.figures.cluster_map import cluster_map
from learnetcd.session.figures.exports import PICTURES, Wish, figure_of
from learnetcd.session.figures.figure import Figure
from learnetcd.session.session import Grain, Session
from learnetcd.session.views import ClusterView, Narration
from learnetcd.widgets.browser_bridge import BrowserBridge
from learnetcd.widgets.results import ActResult, Reasons, RunResult
from learnetcd.widgets.tables import TABLES, Row


def member_of(name: int | str) -> int:
    """`2` and `"S2"` are the same member."""
    return name if isinstance(name, int) else number(text(name, "A member"), "A member")


def text(given: object, what: str) -> str:
    """Return a text; refuse a number, because it can be written as a text in several ways."""
    if isinstance(given, str):
        return given
    raise UserError(f"{what} is a text, in quotes, and not {given!r}.")


def whole(given: object, what: str) -> int:
    """Return a whole number; refuse anything else."""
    if isinstance(given, int):
        return given
    raise UserError(f"{what} is a whole number, and not {given!r}.")


def refuse_unless_whole(members: object, seed: object) -> None:
    """Check the number of members and the seed, if they are given."""
    for given, what in ((members, "The number of members"), (seed, "A seed")):
        if given is not None:
            whole(given, what)


class Expressions:
    """A cluster with a method for each act and question."""

    def __init__(self, session: Session) -> None:
        """Take over a session. Each act holds the lock, because acts come from several threads."""
        self.bridge = BrowserBridge(session)
        self.lock = RLock()

    def show(self) -> None:
        """Show the cluster as it is now, if there is a picture of it."""

    @property
    def seat(self) -> BrowserBridge:
        """The old name of `bridge`."""
        return self.bridge

    @property
    def session(self) -> Session:
        """The session that is shown; another one while the user is in the past of real members."""
        return self.bridge.controller.session.full()

    def view(self) -> ClusterView:
        """The whole cluster, now, as values."""
        return self.session.view()

    # -- going on and back ----------------------------------------------------------------------

    def forward(self, grain: Grain | str = Grain.MESSAGE) -> ActResult:
        """Take one step, as long as its grain: `"effect"`, `"message"`, `"turn"` or `"change"`."""
        return self._do(self.session.forward, grain_of(grain))

    def back(self, grain: Grain | str = Grain.MESSAGE) -> ActResult:
        """Go one step back; nothing is lost."""
        return self._do(self.session.back, grain_of(grain))

    def seek(self, step: int) -> ActResult:
        """Go to any step of this branch."""
        return self._do(self.session.seek, whole(step, "A step"))

    def undo(self) -> ActResult:
        """Undo the last act of any kind."""
        return self._do(self.session.undo)

    def redo(self) -> ActResult:
        """Do again what was undone."""
        return self._do(self.session.redo)

    def run_until(self, condition: str, limit_ms: int = 60_000) -> RunResult:
        """Go on until a condition holds: `"leader"`, `"S2 committed 3"`, `"quiet"`."""
        before = self.view()
        reached = self.session.run_until(text(condition, "A condition"), limit_ms)
        self._after(before)
        return RunResult(reached.came_true, reached.sentence)

    def choices(self) -> list[str]:
        """What can happen next, the earliest first."""
        return [one.text for one in self.session.choices()]

    def choose(self, place: int) -> ActResult:
        """Let one of the `choices` happen, by its place in the list."""
        choices = self.session.choices()
        if not 0 <= whole(place, "The place of a choice") < len(choices):
            raise UserError(f"There is no choice {place}: there are 0 to {len(choices) - 1}.")
        return self._do(self.session.choose, choices[place])

    def switch(self, branch: str) -> ActResult:
        """Go to another branch."""
        return self._do(self.session.switch, branch)

    # -- breaking and mending -------------------------------------------------------------------

    def crash(self, member: int | str) -> ActResult:
        """Switch a member off: it loses its memory, and keeps its disk."""
        return self._do(self.session.crash, member_of(member))

    def restart(self, member: int | str) -> ActResult:
        """Start it again, from its disk."""
        return self._do(self.session.restart, member_of(member))

    def pause(self, member: int | str) -> ActResult:
        """Stop a member's process."""
        return self._do(self.session.pause, member_of(member))

    def resume(self, member: int | str) -> ActResult:
        """Let it go on."""
        return self._do(self.session.resume, member_of(member))

    def time_out(self, member: int | str) -> ActResult:
        """Let a member's election timer fire now."""
        return self._do(self.session.time_out, member_of(member))

    def cut(self, groups: str) -> ActResult:
        """Cut links: groups `"1|23"`, or one way `"1>3"`."""
        return self._do(self.session.cut, text(groups, "What is cut"))

    def heal(self) -> ActResult:
        """Make all links whole."""
        return self._do(self.session.heal)

    def fail_disk(self, member: int | str, fault: str) -> ActResult:
        """Let a member's disk fail: `"full"`, `"torn"`, `"lying"`, `"flipped"`; or be `"sound"`."""
        return self._do(self.session.fail_disk, member_of(member), text(fault, "A fault"))

    def lose_next(self, count: int, kind: str = "message") -> ActResult:
        """Lose the next messages of a kind: `(3, "vote")`."""
        return self._do(self.session.lose_next, whole(count, "How many"), text(kind, "A kind"))

    def align_timers(self) -> ActResult:
        """Let all election timers fire at once, for a split vote."""
        return self._do(self.session.align_timers)

    def spread_timers(self) -> ActResult:
        """Let the election timers fire far apart, against split votes."""
        return self._do(self.session.spread_timers)

    def set_rule(self, name: str, on: bool) -> ActResult:
        """Switch a safety rule off, or on again."""
        return self._do(self.session.set_rule, name, on)

    def act(self, line: str) -> ActResult:
        """Do what a line of a scene says: `"put S1 x=1"`, `"elect S2"`."""
        return self._do(self.session.act, text(line, "An act"))

    # -- as a client ----------------------------------------------------------------------------

    def put(
        self, member: int | str, key: str, value: str = "", ttl: int | None = None
    ) -> ActResult:
        """Set a key, as a client of a member."""
        key, value = text(key, "A key"), text(value, "A value")
        ttl = None if ttl is None else whole(ttl, "A time to live")
        return self._do(self.session.put, member_of(member), key, value, ttl)

    def get(self, member: int | str, key: str, read: str = "local") -> ActResult:
        """Read a key, as a client of a member: `"local"`, `"quorum"` or `"index"`."""
        return self._do(self.session.get, member_of(member), text(key, "A key"), read)

    def ctl(self, member: int | str, line: str) -> ActResult:
        """Ask a member what etcdctl would ask for a line: `c.ctl("S1", "mk /x 1")`."""
        return self._do(self.session.ctl, member_of(member), text(line, "A command"))

    def delete(self, member: int | str, key: str) -> ActResult:
        """Delete a key, as a client of a member."""
        return self._do(self.session.delete, member_of(member), text(key, "A key"))

    def watch(self, member: int | str, key: str) -> ActResult:
        """Wait for the next event at a key or below it, as a client of a member."""
        return self._do(self.session.watch, member_of(member), text(key, "A key"))

    # -- asking ---------------------------------------------------------------------------------

    def why(self, what: int | str, index: int | None = None) -> Reasons:
        """Why (not)? Asks about `"S1"`, its entry `("S1", 5)`, a request `"c2"` or a `"term 3"`."""
        with self.lock:
            self.bridge.controller.choose(asked_about(what, index))
            self.bridge.controller.do("why")
            answer, notice = self.bridge.controller.answer, self.bridge.controller.notice
            self.show()
        if answer is None or notice:
            raise UserError(notice)
        return reasons(answer)

    def compare_reads(self, member: int | str, key: str) -> Reasons:
        """Read a key at a member in each of the three ways, and see what each costs."""
        with self.lock:
            found = self.session.compare_reads(member_of(member), text(key, "A key"))
        return Reasons(found.title, tuple(found.lines))

    def evaluate(self, expression: str) -> str:
        """The value of a Python expression over what is seen: `"S1.term > 3 and not leader"`."""
        return self.session.evaluate(text(expression, "An expression"))

    def draw(
        self,
        picture: str = "now",
        first: int = 1,
        last: int | None = None,
        of: str = "",
        axis: str = "logical",
    ) -> Figure:
        """Draw one of `PICTURES`, of the steps first to last. It does not change afterwards.

        `axis` is the time axis of `space-time`: `"logical"` or `"real"`.
        """
        if picture not in PICTURES:
            raise unknown_name("picture", text(picture, "A picture"), PICTURES)
        last = last or self.view().step or None
        return figure_of(self.session, Wish("svg", picture, first, last, of, axis))

    def rows(self, of: str = "story") -> list[Row]:
        """The story, the members, the entries ... as rows, for `pandas.DataFrame(c.rows())`."""
        if of not in TABLES:
            raise unknown_name("table", text(of, "A table"), TABLES)
        with self.lock:
            return list(TABLES[of](self.session))

    def save(self, path: str | Path) -> None:
        """Write this run to a file, to be opened anywhere else."""
        self.session.save(path)
        if warning := self.session.sharing_warning():
            warnings.warn(f"Saved: {path}. {warning}", stacklevel=2)

    # -- the common part ------------------------------------------------------------------------

    def _do(self, act: Callable[..., object], *arguments: object) -> ActResult:
        """Carry out an act, show the cluster, and return what happened."""
        with self.lock:
            before = self.view()
            result = act(*arguments)
            self._after(before)
            after, sentences = self.view(), tuple[Narration, ...]()
            if after.step > before.step and after.branch == before.branch:
                sentences = self.session.narration(before.step + 1, after.step)
            where = f"At step {after.step} of branch {after.branch}."
            return ActResult(sentences, where, result if isinstance(result, int) else 0)

    def _after(self, before: ClusterView) -> None:
        """Update the controller after an act, and show the cluster."""
        with self.lock:
            controller = self.bridge.controller
            controller.notice = ""
            controller.stand_still()
            controller.look_back(before)
            controller.ask_again()
            self.show()


def grain_of(name: Grain | str) -> Grain:
    """Find a grain by its name."""
    if isinstance(name, Grain):
        return name
    names = [grain.name.lower() for grain in Grain]
    if name not in names:
        raise unknown_name("grain", text(name, "A grain"), names)
    return Grain[name.upper()]


def asked_about(what: int | str, index: int | None) -> Target:
    """The thing that a question is about."""
    words = str(what)
    if index is not None:
        return Target("entry", member=member_of(what), index=whole(index, "An index"))
    if words.startswith("term "):
        return Target("term", index=number(words.removeprefix("term "), "A term"))
    if words.startswith("c"):
        return Target("client", index=number(words.removeprefix("c"), "A request"))
    return Target("member", member=member_of(what))


def reasons(answer: WhyAnswer) -> Reasons:
    """The answer of the controller, as a cell shows it."""
    return Reasons(answer.title, answer.lines)


def figure_of_now(session: Session) -> Figure:
    """The cluster at this step, and what happened in it."""
    view = session.view()
    story = session.narration(view.step, view.step) if view.step else ()
    return cluster_map(view, [one.text for one in story if not one.aside])
