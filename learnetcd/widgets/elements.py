"""Elements: the small HTML fragments from which the page's panes are built.

paragraph("no messages in flight", "dim")          <p class="dim">no messages ...
"""

from __future__ import annotations

from collections.abc import Sequence

from learnetcd.figures.svg import Markup, element


def button(text: str | Markup, **attributes: str | None) -> Markup:
    """A button that does not submit its form."""
    return element("button", text, type="button", **attributes)


def paragraph(text: str | Markup, css_class: str = "") -> Markup:
    """A paragraph."""
    return element("p", text, class_=css_class or None)


def span(text: str, css_class: str) -> Markup:
    """Colored text."""
    return element("span", text, class_=css_class)


def line_marker(text: str) -> Markup:
    """A marker at the start of a line, hidden from screen readers."""
    return element("span", text, class_="star", aria_hidden="true")


def join_markup(*parts: str) -> Markup:
    """Join parts with spaces, escaping any that aren't already markup."""
    return Markup(" ".join(map(_as_markup, parts)))


def _as_markup(text: str) -> Markup:
    return text if isinstance(text, Markup) else span(text, "")


def html_list(items: Sequence[Markup], name: str = "ul") -> Markup:
    """A list of items. `name` is its tag: `ul` or `ol`."""
    return element(name, *(element("li", item) for item in items))
