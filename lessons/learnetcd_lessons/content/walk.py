"""The guided walk through the tiny edition, whose steps are in its chapter's `walk.toml`."""

import tomllib
from functools import cache
from typing import TYPE_CHECKING, Any

from learnetcd_lessons.content.chapter import chapter_by_number

if TYPE_CHECKING:
    from learnetcd.view_model.model import Beat

CHAPTER = 18
TITLE = "An election, a write, a crash and a snapshot"
COMMAND = "learnetcd lesson film walk"


@cache
def storyboard() -> dict[str, Any]:
    """Return the seed and the steps."""
    return tomllib.loads(chapter_by_number(CHAPTER).text("walk.toml"))


@cache
def beats() -> list[Beat]:
    """Run the walk, and return a beat (a captioned picture) for each step."""
    from learnetcd.tiny_stepper.frontends.films.walk import record

    return record(storyboard()["steps"], storyboard()["seed"])


def script() -> dict[str, Any]:
    """Return what the browser's stage needs to play the walk."""
    from learnetcd.views.widgets.stage_script import build_film_script

    layers = ["timers", "logs", "disks", "client"]
    return build_film_script(TITLE, beats()) | {"layers": layers, "is_guided": True}


def markdown(*, runs: bool = True) -> str:
    """Return the walk as text. Unless it `runs`, each step shows only its one line of code."""
    texts = []
    for number, step in enumerate(storyboard()["steps"]):
        code = listing(beats()[number]) if runs else step["line"]
        if "part" in step:
            texts.append(f"### {step['part']}")
        paragraph = f"**{step['caption']}**"
        if not step.get("is_basic"):
            paragraph += f" {step['why']}"
        texts += [paragraph, f"```python\n{code}\n```"]
    return "\n\n".join(texts)


def listing(beat: Beat) -> str:
    """Return the lines that ran, and point at the one that the beat is about."""
    assert beat.code
    rows = [f"# {beat.code.member}, {beat.code.path}"]
    for line in beat.code.lines:
        indent = line.text.removesuffix(line.text.lstrip())
        is_code = bool(line.text) and not line.text.lstrip().startswith("#")
        if line.ran:
            rows.append(line.text)
        elif is_code and rows[-1].strip() != "...":  # one ellipsis for each skipped stretch
            rows.append(f"{indent}...")
        if line.is_decisive:
            rows.append(f"{indent}# ^^^ {line.value or 'this line'}")
    return "\n".join(rows)
