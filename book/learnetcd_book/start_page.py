"""The start page below its first paragraph: four choices, a running election, and other topics."""

from __future__ import annotations

from learnetcd.figures.svg import Markup, element
from learnetcd_book import evening, frames
from learnetcd_book.chapter_page import raw_html
from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.content.course import EVENING

OPENING_SCENE = "first-leader"

TOPICS = {
    "v3-history": (10, "Every change gets a revision"),
    "v3-watch-resumes": (11, "A watch misses nothing"),
    "v3-lease": (15, "A lease expires with its owner"),
}
"""For each scene that is shown as a picture: its chapter and its title."""

MENU = """
```{toctree}
:hidden:
:caption: Explore

playground
on-call
walk
scenes/index
```
"""


def text(*, has_python: bool) -> str:
    """Return `lists/start.md`."""
    place = "Here it runs in your browser, where you can" if has_python else "Here you can"
    topics = (topic_card(name, has_python=has_python) for name in TOPICS)
    return "\n\n".join(
        [
            f"{place} watch it work, step by step{', and break it' * has_python}.",
            raw_html(element("div", *choices(has_python=has_python), class_="scene-cards choices")),
            raw_html(frames.stage_element(OPENING_SCENE, "Crash the leader")),
            "That is Raft, which keeps the copies identical. etcd builds a database on top of it:",
            raw_html(element("div", *topics, class_="scene-cards")),
            MENU * has_python,
        ]
    )


def choices(*, has_python: bool) -> list[Markup]:
    """Return the ways to begin. The playground and the incidents need Python."""
    if has_python:
        middle = [
            card("playground.html", "Open the playground", "Slow a disk, cut a link, see the cost"),
            card("on-call.html", "Go on call", "Find the cause of an alert, and repair it"),
        ]
    else:
        middle = [
            card(chapter_address(1), "Take the course", "From a first cluster to your own Raft"),
            card(chapter_address(19), "Prepare for on-call", "What goes wrong, and the repairs"),
        ]
    parts = f"{len(EVENING.excerpts)} parts, about {EVENING.time}"
    return [
        card(evening.OVERVIEW, "Learn etcd in one evening", f"Start here: {parts}"),
        *middle,
        card("walk.html", "Read the code", "Follow one run through a tiny etcd"),
    ]


def card(address: str, title: str, subtitle: str) -> Markup:
    """Return one choice."""
    return element("a", element("strong", title), element("span", subtitle), href=address)


def topic_card(scene: str, *, has_python: bool) -> Markup:
    """Return a scene's picture, which links to the scene's page or else to its chapter."""
    number, title = TOPICS[scene]
    picture = element("img", src=f"_static/thumbnails/{scene}.svg", alt="", loading="lazy")
    address = f"scenes/{scene}.html" if has_python else chapter_address(number)
    return element("a", picture, element("strong", title), href=address)


def chapter_address(number: int) -> str:
    """Return the relative address of a chapter."""
    return f"{chapter_by_number(number).slug}.html"
