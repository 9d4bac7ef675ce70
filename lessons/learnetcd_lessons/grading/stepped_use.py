"""One of etcd's seven uses on the learner's etcd, for the cells of a chapter."""

from pathlib import Path
from textwrap import fill

from learnetcd.tiny_stepper.frontends.uses.run import UseRun
from learnetcd.views.widgets.cell_film import CellFilm, film_of


def tell_use(program: Path, name: str, *, naive: bool) -> tuple[str, CellFilm]:
    """Run a use. Return its captions, and a film with its code, which opens at the verdict."""
    run = UseRun(name, program, naive=naive)
    run.finish()
    lines = [moment.step.caption for moment in run.moments]
    lines.append(run.step.reason)
    text = "\n".join(fill(line, 80, subsequent_indent="  ") for line in lines)
    return text, film_of(run.view().title, run.beats_with_code())
