"""One of etcd's seven uses on the learner's etcd, for the cells of a chapter."""

from pathlib import Path
from textwrap import fill

from learnetcd.tiny_stepper.uses.run import UseRun
from learnetcd.views.widgets.stage_page import render_page
from learnetcd.views.widgets.stage_script import build_film_script


def tell_use(program: Path, name: str, *, naive: bool) -> tuple[str, str]:
    """Run a use. Return its captions, and a web page that steps through it with its code."""
    run = UseRun(name, program, naive=naive)
    run.finish()
    lines = [moment.step.caption for moment in run.moments]
    lines.append(run.step.reason if run.step.verdict else "The programs have still not finished.")
    text = "\n".join(fill(line, 80, subsequent_indent="  ") for line in lines)
    script = build_film_script(run.view().title, run.beats_with_code())
    return text, render_page(script | {"is_guided": True}, light=False)
