"""The example of an animation in `docs/teaching.md`: `make stored`."""

from dataclasses import replace
from xml.etree import ElementTree

from learnetcd.view_model.model import Beat
from learnetcd.views.figures.images.stage_animation import animate_beats
from learnetcd_book import start_page
from tests.support.paths import ROOT

PICTURE = ROOT / "docs" / "stage.svg"
REFRESH = "run `make stored`"


def words_in(svg: str) -> set[str]:
    """What a stored picture says. Its colors and layout may lag behind the code."""
    texts = ElementTree.fromstring(svg).iterfind(".//{*}text")
    return {word for text in texts for word in "".join(text.itertext()).split()}


def story(acts: list[list[Beat]]) -> str:
    """The start page's story as one SVG. A caption replaces the page's last button."""
    *safe, broken = acts
    deletion = "Now delete the line of code that made S3 refuse."
    pause = replace(safe[-1][-1], caption=deletion, flights=(), waypoints=(), subjects=())
    beats = [*(beat for act in safe for beat in act), pause, *broken]
    poster = replace(beats[-1], caption="With one line of code deleted, the confirmed 42 is lost.")
    return animate_beats(beats, poster=poster) + "\n"


if __name__ == "__main__":
    PICTURE.write_text(story(start_page.acts()), encoding="utf-8")
