"""The path `evening` in the book: its overview, and the navigation between its excerpts.

An excerpt has no page of its own. Its address is that of the chapter with `?evening` appended, and
`theme/excerpt.js` then hides the other sections, and puts the excerpts in the sidebar.
"""

from __future__ import annotations

import json

from learnetcd.figures.svg import Markup, element
from learnetcd_lessons.content.chapter import Chapter
from learnetcd_lessons.content.course import EVENING
from learnetcd_lessons.content.excerpt import Excerpt

OVERVIEW = "evening.html"


def excerpt_list() -> Markup:
    """Return the overview's list of the excerpts."""
    stops = (
        element(
            "li",
            link(address(excerpt), excerpt.question),
            element("small", f" {EVENING.minutes(excerpt.chapter)} min"),
        )
        for excerpt in EVENING.excerpts
    )
    start = link(address(EVENING.excerpts[0]), "Start", "next-step")
    return element("div", element("ol", *stops), element("p", start), class_="excerpt-list")


def excerpt_template(chapter: Chapter) -> str:
    """Return the HTML that turns a chapter's page into its excerpt, or "" if it has none."""
    excerpt = EVENING.excerpt_of(chapter)
    if excerpt is None:
        return ""
    position = EVENING.excerpts.index(excerpt) + 1
    header = element(
        "p",
        link(OVERVIEW, "etcd in one evening"),
        f", part {position} of {len(EVENING.excerpts)} · ",
        link(f"{chapter.slug}.html", f"Show all of chapter {chapter.number}"),
        class_="excerpt-header",
    )
    if remaining := EVENING.excerpts[position:]:
        onward = link(address(remaining[0]), f"Next: {remaining[0].question}", "next-step")
    else:
        onward = link(f"{OVERVIEW}#after-this-evening", "You are done. What next?", "next-step")
    selection = {
        "title": excerpt.question,
        "preview": excerpt.preview,
        "headings": excerpt.headings,
        "exercises": excerpt.exercise_names,
    }
    parts = header, element("p", onward), sidebar(excerpt)
    return element("template", *parts, id="excerpt", data_selection=json.dumps(selection))


def sidebar(current: Excerpt) -> Markup:
    """Return the menu of the excerpts, with the theme's class names."""
    items = (
        element(
            "li",
            link(address(excerpt), f"{number}. {excerpt.question}", "reference"),
            class_="current-page" if excerpt == current else None,
        )
        for number, excerpt in enumerate(EVENING.excerpts, 1)
    )
    caption = element("p", "etcd in one evening", class_="caption")
    return element("div", caption, element("ul", *items), class_="sidebar-tree")


def address(excerpt: Excerpt) -> str:
    """Return the relative address of an excerpt."""
    return f"{excerpt.chapter.slug}.html?{EVENING.name}"


def link(target: str, text: str, css_class: str | None = None) -> Markup:
    """Return a link."""
    return element("a", text, href=target, class_=css_class)
