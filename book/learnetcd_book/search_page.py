"""The data of the site's search: the course's index, and a second one of the manual.

`templates/search.html` loads the data and `theme/search.js`, which ranks the entries in the same
way as `learnetcd_lessons.search.index`. Both are scripts, so they also load from a local file.
"""

import json
import re
from collections.abc import Iterable, Iterator
from dataclasses import asdict
from pathlib import Path

from docutils.nodes import make_id  # type: ignore[import-untyped]

from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.content.unnumbered import PAGES, V2
from learnetcd_lessons.search import chinese, index, words
from learnetcd_lessons.search.entries import course_index, plain, split_sections
from learnetcd_lessons.search.index import Entry
from learnetcd_lessons.search.synonyms import SYNONYMS

PATH = "_static/search-index.js"
APPENDICES = ("rules", "events", "claims", "api")
INCLUDE = re.compile(r"^```\{include\} (\S+)\n```$", re.M)
DIRECTIVE = re.compile(r"^```\{(?:raw|toctree)\}.*?^```$|^\(\S+\)=$|\{[\w:]+\}(?=`)", re.M | re.S)
"""MyST markup that is not searched: raw HTML, menus, `(link-targets)=` and `{role}` prefixes."""


def index_script(source: Path, python_names: Iterable[tuple[str, str]]) -> str:
    """Return the script that defines `SEARCH_INDEX`. Python names come with their addresses."""
    api_entries = [_api_entry(name, address) for name, address in python_names]
    data = {
        "word": words.WORD,
        "negation": words.NEGATION,
        "logNoise": words.LOG_NOISE,
        "logLineLengths": words.LOG_LINE_LENGTHS,
        "stopWords": sorted(words.STOP_WORDS),
        # In a replacement, JavaScript writes `$1` where Python writes `\1`.
        "endings": [(pattern, new.replace("\\", "$")) for pattern, new in words.ENDINGS],
        "synonyms": list(SYNONYMS.items()),
        "chinese": {"terms": chinese.TERMS, "name": chinese.NAME, "character": chinese.CHARACTER},
        "weights": index.WEIGHTS,
        "kindWeights": index.KIND_WEIGHTS,
        "maxStems": index.MAX_STEMS,
        "course": [asdict(entry) | course_link(entry, source) for entry in course_index().entries],
        # In these entries, the name is the address, and the keywords are the title of the page.
        "manual": [
            asdict(entry) | {"address": entry.name, "label": entry.keywords}
            for entry in (*manual_entries(source), *api_entries)
        ],
    }
    return f"const SEARCH_INDEX = {json.dumps(data, separators=(',', ':'))};\n"


def _api_entry(full_name: str, address: str) -> Entry:
    """Return the entry for a Python name. Its title is the last two parts, as in `Cluster.put`."""
    title = ".".join(full_name.split(".")[-2:])
    return Entry("api", address, title, text=full_name, keywords="API reference")


def course_link(entry: Entry, source: Path) -> dict[str, str]:
    """Return a result's address and label. A book has no pages for scenes, so no addresses."""
    if entry.kind == "glossary":
        anchor = re.sub(r"[^\w.]+", "-", f"term-{entry.name}")
        return {"address": f"glossary.html#{anchor}", "label": "Glossary"}
    if entry.kind == "scene":
        has_page = (source / "scenes" / f"{entry.name}.md").is_file()
        address = f"scenes/{entry.name}.html" if has_page else ""
        return {"address": address, "label": "Scene"}
    if page := PAGES.get(entry.page):
        label = "Appendix" if page is V2 else page.title
        return {"address": section_address(page.slug, entry.title), "label": label}
    chapter = chapter_by_number(entry.chapter)
    if entry.title == chapter.title:
        return {"address": f"{chapter.slug}.html", "label": f"Chapter {chapter.number}"}
    label = f"Chapter {chapter.number}, {chapter.title}"
    return {"address": section_address(chapter.slug, entry.title), "label": label}


def manual_entries(source: Path) -> Iterator[Entry]:
    """Yield the sections of the manual and the appendices, with their page's title as keywords."""
    appendices = [source / f"{name}.md" for name in APPENDICES]
    for path in (*sorted(source.glob("manual/**/*.md")), *appendices):
        page = str(path.relative_to(source).with_suffix(""))
        sections = split_sections(_visible_text(source, path))
        page_title = ""
        for number, (heading, body) in enumerate(sections):
            title = plain(heading)
            if number == 0:
                page_title = title
                yield Entry("manual", f"{page}.html", title, plain(body))
            else:
                yield Entry("manual", section_address(page, title), title, plain(body), page_title)


def _visible_text(source: Path, page: Path) -> str:
    """Return a page with its includes expanded and its directives removed."""
    text = page.read_text("utf-8")
    text = INCLUDE.sub(lambda match: (source / match[1]).read_text("utf-8"), text)
    return DIRECTIVE.sub("", text)


def section_address(page: str, title: str) -> str:
    """Return a section's address. A title without letters has no predictable anchor."""
    return f"{page}.html#{make_id(title)}".removesuffix("#")
