"""The section that closes a part of the course, and offers the parts that can follow it."""

from learnetcd.util.text import join_with_and
from learnetcd_lessons.content.chapter import Chapter
from learnetcd_lessons.content.course import ROUTES, Route, routes_after
from learnetcd_lessons.content.unnumbered import UnnumberedPage

AS_LINK = "[{title}]({slug}.ipynb) (chapters {numbers})"
AS_COMMAND = "**{title}** (chapters {numbers}, `learnetcd lesson {first}`)"
"""How a notebook or the site, and how the terminal, names a part and leads to it."""


def offer_after(page: Chapter | UnnumberedPage, form: str = AS_LINK) -> str:
    """Return the section as Markdown if this is the last page of a part, and otherwise ""."""
    ended = next((route for route in ROUTES if route.pages()[-1] == page), None)
    if ended is None:
        return ""
    last = ended.numbers[-1]
    later = [route for route in routes_after(last) if ROUTES.index(route) > ROUTES.index(ended)]
    earlier = [_name(route, form) for route in routes_after(last) if route not in later]
    end = f"This ends the part “{ended.title}”"
    blocks = ["## After this part"]
    if later:
        choice = "any of these" if len(later) > 1 else "the next one"
        blocks.append(f"{end}. You can continue with {choice}:")
        blocks.append("\n".join(f"- {_name(route, form)}. {route.advice}" for route in later))
    else:
        blocks.append(f"{end}, which is the last one.")
    if earlier:
        them = "them" if len(earlier) > 1 else "it"
        blocks.append(f"If you skipped {them}, you can go back to {join_with_and(earlier)}.")
    return "\n\n".join(blocks)


def _name(route: Route, form: str) -> str:
    first = route.chapters()[0]
    return form.format(title=route.title, slug=first.slug, numbers=route.spans, first=first.number)
