"""What the experiments' plots share: a finding, a threshold, and a measure of uncertainty.

    plots.percentages({0: [True, True], 10: [True, False]}, "serializable")
    plots.threshold("longest delay", x=20)
    plots.finding("Stale reads end after 20 ms", x="gap (ms)", y="stale reads (%)")

These functions draw on pyplot's current figure, so a cell can mix them with its own calls.
"""

from collections.abc import Mapping, Sequence
from io import StringIO
from math import sqrt
from statistics import NormalDist, mean

from matplotlib import pyplot

from learnetcd.views.figures.canvas.figure import Figure
from learnetcd_lessons.jupyter.plot_output import Plot, title_lines, without_prolog

SIZE_INCHES = (4.9, 4)
"""A phone shows this width whole, with legible letters."""
Z_95 = NormalDist().inv_cdf(0.975)


def percentages(trials: Mapping[float, Sequence[bool]], label: str, style: str = "o-") -> None:
    """Draw the percentage of true trials at each x, in a band of its 95% confidence intervals."""
    xs = list(trials)
    (line,) = pyplot.plot(xs, [100 * mean(trials[x]) for x in xs], style, label=label)
    lows, highs = zip(*map(confidence_interval, trials.values()), strict=True)
    pyplot.fill_between(xs, lows, highs, color=line.get_color(), alpha=0.15, linewidth=0)


def confidence_interval(trials: Sequence[bool]) -> tuple[float, float]:
    """Wilson's 95% interval for the percentage of true trials. It has a width even at 0%."""
    count = len(trials)
    hits = sum(trials)
    center = hits + Z_95**2 / 2
    margin = Z_95 * sqrt(hits * (count - hits) / count + Z_95**2 / 4)
    scale = 100 / (count + Z_95**2)
    return scale * (center - margin), scale * (center + margin)


def ranges(samples: Mapping[float, Sequence[float]], label: str, style: str = "o-") -> None:
    """Draw the mean at each x, with a bar from the smallest sample to the largest."""
    xs = list(samples)
    (line,) = pyplot.plot(xs, [mean(samples[x]) for x in xs], style, label=label)
    lows = [min(samples[x]) for x in xs]
    highs = [max(samples[x]) for x in xs]
    pyplot.vlines(xs, lows, highs, color=line.get_color(), alpha=0.35, linewidth=12)


def threshold(label: str, *, x: float | None = None, y: float | None = None) -> None:
    """Mark a value on one axis with a dashed line, which is labeled outside the axes."""
    axes = pyplot.gca()
    if x is not None:
        axes.axvline(x, color="dimgray", linestyle="--", linewidth=1)
        axes.text(x, 1.02, label, transform=axes.get_xaxis_transform(), ha="center")
    if y is not None:
        axes.axhline(y, color="dimgray", linestyle="--", linewidth=1)
        axes.text(1.01, y, label, transform=axes.get_yaxis_transform(), va="center")


def finding(title: str, *, x: str, y: str, note: str = "") -> Plot:
    """Finish a plot. Its title is also its alt text, and `note` explains its bands or bars."""
    axes = pyplot.gca()
    axes.set(xlabel=x, ylabel=y)
    axes.spines[["top", "right"]].set_visible(False)
    figure = pyplot.gcf()
    figure.set_size_inches(SIZE_INCHES)
    figure.set_layout_engine("constrained")
    figure.suptitle("\n".join(title_lines(title)), fontweight="bold")
    figure.legend(loc="outside lower center", ncols=2, frameon=False, title=note)
    return Plot(capture())


def capture() -> Figure:
    """Close pyplot's current figure, and return it with its title and axis labels as its text."""
    figure = pyplot.gcf()
    pyplot.close(figure)
    svg = StringIO()
    with pyplot.rc_context({"svg.hashsalt": "learnetcd"}):  # the same plot gives the same file
        metadata = {"Date": None, "Creator": None}
        figure.savefig(svg, format="svg", bbox_inches="tight", metadata=metadata)
    quantities = " and ".join(axes.get_ylabel() for axes in figure.axes)
    text = f"A plot of {quantities} against {figure.axes[-1].get_xlabel()}."
    if title := figure.get_suptitle().replace("\n", " "):
        text = f"{title}. {text}"
    return Figure(without_prolog(svg.getvalue()), text)
