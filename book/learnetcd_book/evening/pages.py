"""Render "etcd in one evening", the short course that tells of a night on call.

Each part of the story becomes a page with its recorded runs. The first and last pages are written
by hand, and include lists that this module generates.
"""

from learnetcd.stepping.simulator.language.library import INCIDENTS
from learnetcd.stepping.stage import Stage
from learnetcd.view_model.transcript_format import COMMAND
from learnetcd.views.figures.svg import Markup, element
from learnetcd_book import frames
from learnetcd_book.chapter_page import answer_html, raw_html, spoiler
from learnetcd_book.evening.story import Block, Handover, Part, Question, Run, Task, parts
from learnetcd_book.scene_pages import ORPHAN
from learnetcd_book.workspace import Texts
from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.content.markup import inline_html
from learnetcd_lessons.terminal.pages import played

LAST_PAGE = "morning.html"
LAST_TIME = "06:00"
LAST_TITLE = f"{LAST_TIME} The handover"


def files(has_python: bool) -> Texts:
    """Return everything that the evening adds to the source of the book."""
    texts = {
        "source/lists/evening.md": raw_html(part_list()),
        "source/lists/morning_timeline.md": raw_html(timeline(LAST_PAGE)),
        "source/lists/handover.md": "\n\n".join(map(handover_entry, parts())),
        "source/lists/next_shift.md": raw_html(next_shift_link(has_python)),
    }
    for part in parts():
        texts[f"source/evening/{part.name}.md"] = part_page(part)
        for block in part.blocks:
            if isinstance(block, Task) and has_python:
                script = frames.transcript_script(block.id, block.transcript)
                texts[frames.run_path(block.id)] = script
            elif isinstance(block, Run):
                stage = Stage(played(block.scene()))
                script = frames.run_script(block.file_name, stage, "learnetcd site", has_python)
                texts[frames.run_path(block.file_name)] = script
    return texts


def address(part: Part) -> str:
    """Return a part's address, relative to the root of the site."""
    return f"evening/{part.name}.html"


def part_list() -> Markup:
    """Return the overview's button and its list of the parts."""
    first = address(parts()[0])
    start = element("a", "Take the pager", href=first, class_="next-step", data_continue="evening")
    items = (element("li", element("a", part.title, href=address(part))) for part in parts())
    return element("div", element("p", start), element("ul", *items), class_="evening-parts")


def part_page(part: Part) -> str:
    """Return the Markdown of a part."""
    next_index = parts().index(part) + 1
    if next_index < len(parts()):
        next_part = parts()[next_index]
        onward = next_link(next_part.title, f"{next_part.name}.html")
    else:
        onward = next_link(LAST_TITLE, LAST_PAGE)
    return "\n\n".join(
        [
            f"{ORPHAN}# {part.title}",
            raw_html(timeline(f"{part.name}.html")),
            *map(block_markdown, part.blocks),
            raw_html(f'<p class="still-open"></p>{onward}'),
        ]
    )


def next_link(title: str, page: str) -> Markup:
    """Return the button at the end of a part."""
    return element("p", element("a", f"Next: {title}", href=page, class_="next-step"))


def next_shift_link(has_python: bool) -> Markup:
    """Return the last page's button. Only the site has pages for the incidents."""
    if has_python:
        return next_link("A rolling restart", f"../scenes/{INCIDENTS[0]}.html")
    chapter = chapter_by_number(parts()[-1].chapter)
    return next_link(chapter.title, f"../{chapter.slug}.html")


def timeline(current_page: str) -> Markup:
    """Return the times of the night, as links."""
    stops = [(f"{part.name}.html", part.time, part.title) for part in parts()]
    stops.append((LAST_PAGE, LAST_TIME, LAST_TITLE))
    items = []
    for page, time, title in stops:
        current = "page" if page == current_page else None
        link = element("a", time, href=page, title=title, aria_current=current)
        items.append(element("li", link))
    overview = element("a", "‹ etcd in one evening", href="../evening.html")
    return element("nav", overview, element("ol", *items), class_="night", aria_label="The night")


def block_markdown(block: Block) -> str:
    """Render one block of a part."""
    match block:
        case str():
            return block
        case Task():
            return task_markdown(block)
        case Run(is_incident=True):
            stage = frames.stage_element(block.file_name)
            return raw_html(f'<div class="task" id="{block.id}">{stage}</div>')
        case Run():
            return raw_html(frames.stage_element(block.file_name, has_poster=True))
        case Question():
            return raw_html(question_html(block))
        case Handover():
            return f"```{{admonition}} For the handover\n:class: note\n\n{block.text}\n```"


def task_markdown(task: Task) -> str:
    """Return a hint, and next to it a printed transcript, which a page with Python runs."""
    lines = task.solution.splitlines()
    commands = "\n".join(line for line in lines if COMMAND.match(line) or line.startswith(">"))
    solution = spoiler("Show the commands", f"```transcript\n{commands}\n```")
    return "\n\n".join(
        [
            spoiler("Hint", f"{task.hint}\n\n{solution}"),
            raw_html(f'<div class="transcript task" id="{task.id}" data-name="{task.id}">'),
            f"```transcript\n{task.printed}\n```",
            raw_html("</div>"),
        ]
    )


def question_html(question: Question) -> str:
    """Return a question whose answers each expand to an explanation."""
    rows = [f"<p><strong>{inline_html(question.text)}</strong></p>"]
    for option in question.options:
        verdict = "Correct" if option.is_right else "Incorrect"
        feedback = f"{verdict}. {option.explanation}"
        rows.append(answer_html(option.text, feedback, is_right=option.is_right))
    return f'<div class="quiz" id="{question.id}">{"".join(rows)}</div>'


def handover_entry(part: Part) -> str:
    """Return a symptom, which unfolds to the part's note."""
    (note,) = (block.text for block in part.blocks if isinstance(block, Handover))
    summary = element("span", part.title, data_page=address(part))
    return spoiler(summary, f"{note} [Back to {part.time}]({part.name}.md)")
