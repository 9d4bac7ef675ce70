"""The stage as one self-contained web page, for slides and for sharing.

    Path("run.html").write_text(render_stage_page(session), encoding="utf-8")

The page holds the script, the style sheet and the beats, and loads nothing. It fills its window or
its frame, starts to play by itself, and follows a clicker.
"""

import html
import json
from typing import Any

from learnetcd.stepping.session.session import Session
from learnetcd.stepping.stage import Stage
from learnetcd.view_model.json_form import to_json
from learnetcd.view_model.model import Beat
from learnetcd.views.controller.acts.excerpt import MAX_BEATS, omission, page_beats, page_notice
from learnetcd.views.pages.editions import page_of_beat
from learnetcd.views.widgets import scripts
from learnetcd.views.widgets.stage_script import (
    build_film_script,
    build_switchable_script,
    heading,
    stops_to_json,
)
from learnetcd.views.widgets.styles import stage_style_sheet

PAGE = """\
<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>{title}</title>
<link rel="icon" href="data:,">
<style>body {{ margin: 0; }}
{style}</style>
<body{theme}>
<script>
const stage = new ({stage}).Stage();
stage.element.classList.add("fills");
const isInCell = location.href === "about:srcdoc";
if (isInCell) stage.element.classList.add("in-cell");
const notebook = window.frameElement?.ownerDocument.body;
if (notebook?.dataset.jpThemeLight) {{ // a frame does not inherit JupyterLab's theme
  const follow = () => {{
    document.body.dataset.theme = notebook.dataset.jpThemeLight === "true" ? "light" : "dark";
  }};
  new MutationObserver(follow).observe(notebook, {{ attributeFilter: ["data-jp-theme-light"] }});
  follow();
}}
document.body.append(stage.element);
stage.show({script});
if (!isInCell) stage.element.focus({{ focusVisible: false }}); // a notebook keeps its keyboard
if (stage.script.poster) stage.showPoster(stage.script.poster);
else if (!stage.script.is_guided) stage.autoplay();
</script>
</body>
</html>
"""


def render_stage_page(
    session: Session, first: int | None = None, last: int | None = None, *, light: bool = False
) -> str:
    """Build the page for steps `first` to `last`. Without `light`, the browser picks the theme."""
    return render_page(build_page_script(session, first, last), light=light)


def build_page_script(session: Session, first: int | None, last: int | None) -> dict[str, Any]:
    """The script of that page. Its notice says so if the steps do not all fit."""
    stage = Stage(session)
    last = last or session.view().length
    if first is not None:
        start = max(0, first - 1)  # open just before the step, so that it is played
    elif session.history.storyboard.question:  # the page opens with the question
        start = min(stage.opening_step(), last)
    else:
        start = 0
    script = build_switchable_script(stage, MAX_BEATS, start, last, has_code=True)
    end = script["stops"][-1]["step"]
    if end < last:
        script["notice"] = omission("page", start + 1, end, session.view().length)
    return script


def render_shown_page(stage: Stage) -> str:
    """Build the page for the run that a view shows, in its picture. The session does not move."""
    view = stage.view()
    numbers = page_beats(stage)
    beats = [beat for number in numbers for beat in stage.beats(number, number)]
    stops = [view.stops[number] for number in numbers]
    script = build_film_script(heading(view.title), beats)
    script["stops"] = stops_to_json(stops)
    script["notice"] = page_notice(stage)
    if stops[0].step > stage.opening_step():  # the first known beat is called the start
        script["stops"][0]["label"] = f"step {stops[0].step:,}"
    script["is_scene"] = bool(stage.session.view().scene)
    script["layers"] = sorted({*view.layers, "logs"})
    script["code"] = [to_json(page_of_beat(stage, beat)) for beat in beats]
    return render_page(script, light=False)


def render_beats_page(title: str, beats: list[Beat]) -> str:
    """Build the page for a run that has no session, such as a run of the tiny edition."""
    return render_page(build_film_script(title, beats), light=False)


def render_page(script: dict[str, Any], *, light: bool) -> str:
    """Build the page that plays a script."""
    theme = ' data-theme="light"' if light else ""
    return PAGE.format(
        title=html.escape(script["title"]),
        style=stage_style_sheet("pane", "code"),
        theme=theme,
        stage=scripts.script("player/stage.js"),
        # User text must not be able to end the script element.
        script=json.dumps(script, separators=(",", ":")).replace("<", "\\u003c"),
    )
