"""The picture of a fault test. Each member has a lane: its role, and above it, its responses."""

from collections.abc import Container, Iterator, Sequence
from itertools import groupby, pairwise
from textwrap import fill
from typing import TYPE_CHECKING, Any, NamedTuple

from matplotlib import pyplot
from matplotlib.axes import Axes

from learnetcd_lessons.fault_test.history import MEMBERS, Change, Operation
from learnetcd_lessons.jupyter.plots import capture

if TYPE_CHECKING:
    from learnetcd_lessons.fault_test.report import Report

SIZE_INCHES = (9, 4.6)
WIDTH_IN_LETTERS = 115
BLUE = "#2b6cb0"
RED = "#c81e1e"
GREEN = "#23794a"
GRAY = "#6b727b"
DARK = "#3d434b"
VERDICT_COLORS = {"Passed": GREEN, "Failed": RED, "Stalled": GRAY, "Inconclusive": GRAY}
LANES = {member: -number for number, member in enumerate(MEMBERS)}
HEIGHTS = {"write": 0.5, "read": 0.29, "watch": 0.0}
"""Of an operation's mark, above the middle of the bar."""
FAULTS_HEIGHT = 1.25
MIN_TIMEOUT_S = 1
"""A request that ended sooner without a response found its member down, as the bar shows."""


class Bar(NamedTuple):
    """How a member's state is drawn. It gets the first label that fits."""

    color: str
    labels: tuple[str, ...] = ()
    text_color: str = "black"


BARS = {
    "leader": Bar("#f2c14e", ("leader of term {term}", "leader")),
    "candidate": Bar("#d9ccf0", ("candidate",)),
    "follower": Bar("#e3e7ec"),
    "started": Bar("#e3e7ec"),
    "killed": Bar(DARK, ("down",), "white"),
    "crashed": Bar(RED, ("crashed",), "white"),
    "exited": Bar(DARK, ("exited",), "white"),
}


def draw_timeline(report: Report) -> str:
    """Return the picture as SVG."""
    figure, axes = pyplot.subplots(figsize=SIZE_INCHES, layout="constrained")
    _draw_verdict(axes, report)
    _draw_faults(axes, report)
    _draw_operations(axes, report)
    for member in MEMBERS:
        _draw_member(axes, report, member)
    axes.set(xlim=(0, report.duration_s), ylim=(-2.3, FAULTS_HEIGHT))
    axes.set_yticks(list(LANES.values()), MEMBERS)
    axes.xaxis.set_major_formatter("{x:g} s")
    axes.tick_params(left=False)
    axes.spines[["left", "top", "right"]].set_visible(False)
    handles, labels = axes.get_legend_handles_labels()
    if legend := dict(zip(labels, handles, strict=True)):
        figure.legend(
            legend.values(),
            legend.keys(),
            loc="outside lower center",
            ncols=len(legend),
            frameon=False,
            columnspacing=1,
            handletextpad=0.3,
        )
    return capture().svg


def _draw_verdict(axes: Axes, report: Report) -> None:
    """Write the headline, and below it the promises in two columns."""
    line_points = 14
    lines = report.checklist()
    rows = (len(lines) + 1) // 2
    color = VERDICT_COLORS[report.verdict]
    padding = (rows + 1.3) * line_points
    axes.set_title(report.headline, loc="left", color=color, weight="bold", pad=padding)
    for number, (verdict, line) in enumerate(lines):
        column, row = divmod(number, rows)
        axes.annotate(
            line,
            xy=(column / 2, 1),
            xycoords="axes fraction",
            xytext=(0, (rows - row) * line_points),
            textcoords="offset points",
            color=VERDICT_COLORS[verdict],
            parse_math=False,
        )


def _draw_faults(axes: Axes, report: Report) -> None:
    letter_s = report.duration_s / WIDTH_IN_LETTERS
    for (start, title), (end, _) in pairwise([*report.history.faults, (float("inf"), "")]):
        label = fill(title, 11)
        if max(map(len, label.splitlines())) * letter_s > end - start:
            label, *_ = title.split()  # its number
        axes.axvline(start, color=GRAY, linewidth=0.7, zorder=0)
        axes.text(start + letter_s / 2, FAULTS_HEIGHT, label, size=9, va="top", parse_math=False)


def _draw_operations(axes: Axes, report: Report) -> None:
    def mark(label: str, operations: Sequence[Operation], **style: Any) -> None:  # noqa: ANN401
        if operations:
            times = [each.end for each in operations]
            heights = [LANES[each.member] + HEIGHTS[each.kind] for each in operations]
            axes.scatter(times, heights, label=label, zorder=3, **style)

    history = report.history
    requests = history.ended("read") + history.ended("write")
    timeouts = [
        each for each in requests if not each.status and each.end - each.start > MIN_TIMEOUT_S
    ]
    # Later promises often break as a consequence, so only the first broken one is marked.
    evidence = next(filter(None, report.violations.values()), ())
    wrong = [each for each in evidence if isinstance(each, Operation)]
    writes = [write for write in history.ok("write") if write not in wrong]
    mark("acknowledged write", writes, color=BLUE, s=14, linewidth=0)
    mark("read", history.ok("read"), color=GRAY, s=22, marker="|", linewidth=0.8)
    mark("timeout", timeouts, color="white", edgecolor=GRAY, s=22)
    mark("violation", wrong, color=RED, s=50, marker="X", edgecolor="white", linewidth=0.4)


def _draw_member(axes: Axes, report: Report, member: str) -> None:
    lane = LANES[member]
    for change, seconds in _periods(report, member, ("isolated", "healed")):
        if change.kind == "isolated":
            style: dict[str, Any] = {"color": "#f7f3ec", "edgecolor": DARK, "linestyle": "--"}
            axes.barh(lane + 0.22, seconds, 0.88, change.time, label="isolated", **style)
    for change, seconds in _periods(report, member, BARS):
        bar = BARS[change.kind]
        axes.barh(lane, seconds, 0.3, change.time, color=bar.color)
        room = WIDTH_IN_LETTERS * seconds / report.duration_s
        labels = (label.format(term=change.term) for label in bar.labels)
        text = next((label for label in labels if len(label) < room), "")
        middle = change.time + seconds / 2
        axes.text(middle, lane, text, ha="center", va="center", color=bar.text_color, size=9)
    # A follower that is only one entry behind may be sent a snapshot too, which would distract.
    periods = _periods(report, member, ("healed", "snapshot", "killed"))
    for before, change in pairwise(change for change, _ in periods):
        if before.kind == "healed" and change.kind == "snapshot":
            axes.plot(change.time, lane, "D", color=GREEN, mec="white", label="snapshot arrives")


def _periods(report: Report, member: str, kinds: Container[str]) -> Iterator[tuple[Change, float]]:
    """Yield a member's changes of these kinds, without repetitions, and how long each lasts."""
    own = [each for each in report.history.changes if each.member == member and each.kind in kinds]
    changes = [next(repeated) for _, repeated in groupby(own, lambda change: change.kind)]
    for change, following in pairwise([*changes, Change(report.duration_s, member, "end")]):
        yield change, following.time - change.time
