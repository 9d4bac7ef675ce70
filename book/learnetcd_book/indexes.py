"""Generate the indexes and lists that the book's own pages include.

    lists/chapters.md     the chapters, with their summaries            pages/course.md
    lists/parts_menu.md   the sidebar's chapters, under their parts     pages/index.md
    lists/paths.md        the paths through them, with their times      pages/course.md
    lists/glossary.md     the terms and their meanings                  pages/glossary.md
    lists/rules.md        each rule, clause by clause                   pages/rules.md
    lists/events.md       each trace event, with its place in the code  pages/events.md
    lists/claims.md       the appendix of common claims                 pages/claims.md
    lists/beliefs.md      misconceptions, with their chapters           pages/claims.md

Rules and events are extracted from the code, and references from the chapters, so the indexes stay
complete without manual upkeep.
"""

import inspect
from collections.abc import Iterator
from importlib import import_module

from learnetcd.etcd.raft.broken_rules import BROKEN_RULES
from learnetcd.etcd.raft.rules import Rules
from learnetcd.etcd.tracing import Rule, TraceEvent
from learnetcd.views.controller.glossary import ALIASES, GLOSSARY
from learnetcd_book.manual.pages import toctree
from learnetcd_lessons.checks.beliefs import BELIEFS
from learnetcd_lessons.content import claims, lesson, v2_appendix
from learnetcd_lessons.content.chapter import Chapter, chapter_by_number, chapters
from learnetcd_lessons.content.course import (
    LAB_CHAPTER,
    LAB_TIME,
    MAIN_ROUTE,
    SUGGESTED_PATHS,
    listed_routes,
)
from learnetcd_lessons.content.raft_page import raft_page
from learnetcd_lessons.content.unnumbered import UnnumberedPage
from learnetcd_lessons.search import chinese

TRACING = ("elections", "replication", "membership", "storage", "clients")
"""The modules of trace events, in reading order."""


def lists() -> dict[str, str]:
    """All lists, by the names of their files."""
    return {
        "lists/chapters.md": chapter_list(),
        "lists/parts_menu.md": parts_menu(),
        "lists/paths.md": path_list(),
        "lists/glossary.md": glossary_list(),
        "lists/rules.md": rule_list(),
        "lists/events.md": event_list(),
        "lists/claims.md": claim_list(),
        "lists/beliefs.md": misconception_list(),
    }


def chapter_list() -> str:
    """Each part with its chapters and tutorials, and what a reader can do after each."""
    lines = []
    for route in listed_routes():
        lines += [f"### {route.heading}", "", f"{route.advice} Allow about {route.time}.", ""]
        for page in route.pages():
            name = link(page) if isinstance(page, Chapter) else f"Build it: {page.link()}"
            lines.append(f"- **{name}** {page.summary}")
        if LAB_CHAPTER in route.numbers:
            lines += ["", f"The lab adds {LAB_TIME}."]
        lines.append("")
    return "\n".join(lines)


def parts_menu() -> str:
    """The sidebar's section for each part. Its order is also that of Previous and Next."""
    return "\n".join(
        toctree([*map(_menu_entry, route.pages())], f":caption: {route.heading}")
        for route in listed_routes()
    )


def _menu_entry(page: Chapter | UnnumberedPage) -> str:
    return page.slug if isinstance(page, Chapter) else f"Build it: {page.title} <{page.slug}>"


def path_list() -> str:
    """Each path with its readers, its time and its chapters."""
    lines = []
    for path in SUGGESTED_PATHS:
        if path.numbers == MAIN_ROUTE.numbers:
            continue  # the list of chapters begins with it
        if path.story_minutes:
            contents = f"[one night on call]({path.name}.md)"
        else:
            contents = ", ".join(map(link, path.chapters()))
        if path.recommended:
            recommended = (link(chapter_by_number(number)) for number in path.recommended)
            contents += f". Also recommended: {' and '.join(recommended)}"
        name = path.name.capitalize()
        lines.append(f"- **{name}**, {path.audience} (about {path.time}): {contents}.\n")
    return "".join(lines)


def glossary_list() -> str:
    """Return the terms as a Sphinx glossary, so that other pages can link to them."""
    lines = ["```{glossary}"]
    for word, meaning in GLOSSARY.items():
        aliases = [
            alias for alias, name in ALIASES.items() if name == word and alias != word.lower()
        ]
        translation, _, _ = chinese.NAMES[word].partition(", ")  # the first, if there are several
        lines += [word, *aliases, f'  {meaning} (<span lang="zh-Hans">{translation}</span>)', ""]
    return "\n".join([*lines, "```", ""])


def rule_list() -> str:
    """List every rule in the table that members use to make decisions."""
    lines = []
    broken = {
        (broken_rule.rule, broken_rule.clause): broken_rule for broken_rule in BROKEN_RULES.values()
    }
    taught_in = {guard.switch: guard.chapter for guard in raft_page().guards}
    for field, rule in rules():
        lines += [f"## To {rule.name}", "", f"{rule.citation}. Checked in `{rule.source}`.", ""]
        for clause in rule.clauses:
            item = f"- **{clause.name}.**"
            if broken_rule := broken.get((field, clause.name)):
                item += f" Without it (`rule {broken_rule.name} off`): {broken_rule.sentence}"
                if number := taught_in.get(broken_rule.name):
                    item += f" See {link(chapter_by_number(number))}."
            lines.append(item)
        citing_chapters = [
            chapter for chapter in chapters() if rule.source in chapter.text("lesson.md")
        ]
        if citing_chapters:
            lines += ["", f"Shown in {', '.join(map(link, citing_chapters))}."]
        lines.append("")
    return "\n".join(lines)


def rules() -> Iterator[tuple[str, Rule[object]]]:
    """Yield each rule, with the name of its field in `Rules`."""
    for name in Rules.__slots__:
        rule = getattr(Rules(), name)
        if isinstance(rule, Rule):
            yield name, rule


def event_list() -> str:
    """List every trace event, with its summary, its citation and the code that emits it."""
    lines = []
    for name in TRACING:
        module = import_module(f"learnetcd.etcd.tracing.{name}")
        lines += [f"## {first_line(module).rstrip('.')}", ""]
        for kind in vars(module).values():
            if isinstance(kind, type) and issubclass(kind, TraceEvent) and kind is not TraceEvent:
                where = f"{kind.citation}. In `{kind.source}`."
                lines += [f"**{kind.__name__}**", f": {first_line(kind)} {where}", ""]
    return "\n".join(lines)


def first_line(obj: object) -> str:
    """Return the first line of a docstring."""
    return (inspect.getdoc(obj) or "").partition("\n")[0]


def claim_list() -> str:
    """Return the appendix without its title, with a stepper for each scene."""
    from learnetcd_book import frames  # these imports need the `book` extra
    from learnetcd_book.chapter_page import part_text, raw_html

    v2_link = f"[the appendix on the v2 API]({v2_appendix.SLUG}.ipynb)"
    texts = []
    for part in claims.parts("[chapter {chapter.number}]({chapter.slug}.ipynb)", v2_link):
        if isinstance(part, lesson.ScenePart):
            texts.append(raw_html(frames.collapsible_stepper(part.scene)))
        else:
            # The appendix belongs to no chapter, but `part_text` requires one.
            texts.append(part_text(chapters()[0], part))
    _, _, without_title = "\n\n".join(texts).partition("\n\n")
    return without_title + "\n"


def misconception_list() -> str:
    """Common misconceptions, each with the chapters whose quizzes refute it."""
    return "".join(misconception_entry(id_, belief) for id_, belief in BELIEFS.items())


def misconception_entry(id_: str, text: str) -> str:
    """Format one misconception, with a link target."""
    discussed_in = [chapter for chapter in chapters() if id_ in chapter.targets]
    where = f" See {', '.join(map(link, discussed_in))}." if discussed_in else ""
    return f"(belief-{id_.lower()})=\n**{id_}** {text.rstrip('.')}.{where}\n\n"


def link(chapter: Chapter) -> str:
    """A link to a chapter."""
    return f"[{chapter.number} {chapter.title}]({chapter.slug}.ipynb)"
