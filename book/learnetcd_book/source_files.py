"""The source that Sphinx reads: pages, recorded runs, style sheets and scripts.

Chapters and scenes take most of a build's time, so each of them is a job of its own (`workspace`).
"""

import json
import shutil
from functools import partial
from pathlib import Path

from learnetcd.stepping.simulator.language.library import INCIDENTS, load_scene, scene_names
from learnetcd.stepping.stage import Stage
from learnetcd.views.figures.previews import thumbnail
from learnetcd.views.widgets import scripts, styles
from learnetcd_book import (
    api_reference,
    frames,
    indexes,
    playground_page,
    progress,
    scene_pages,
    start_page,
)
from learnetcd_book.chapter_page import (
    chapter_page,
    transcript_name,
    unnumbered_page,
    walk_block,
)
from learnetcd_book.evening import pages as evening_pages
from learnetcd_book.manual import command_reference
from learnetcd_book.manual.contents import find_root
from learnetcd_book.manual.pages import manual_pages
from learnetcd_book.workspace import (
    Job,
    Texts,
    Workspace,
    build_version,
    digest_of,
    list_package_files,
)
from learnetcd_lessons.content import claims, unnumbered
from learnetcd_lessons.content.chapter import Chapter, chapter_by_number, chapters
from learnetcd_lessons.content.lesson import ScenePart
from learnetcd_lessons.content.transcripts import transcripts
from learnetcd_lessons.grading.folder import open_scene_command
from learnetcd_lessons.jupyter import layout, notebook
from learnetcd_lessons.jupyter.layout import CONTENTS_FILE
from learnetcd_lessons.terminal.pages import played

HERE = Path(__file__).parent

LIBRARY = (*scene_names(), *INCIDENTS)
"""The names of the built-in scenes, as opposed to those that belong to a chapter."""

_NO_INPUTS = ""
"""The inputs of a job that runs again only when the workspace has been emptied."""


def write(work: Workspace, *, has_python: bool, source_url: str = "") -> None:
    """Bring the workspace's `source` folder up to date, and with Python also its `notebooks`."""
    source = work.folder / "source"
    shutil.copytree(HERE / "pages", source, dirs_exist_ok=True)
    shutil.copytree(HERE / "templates", source / "templates", dirs_exist_ok=True)
    shutil.copy2(HERE / "conf.py", source)
    shutil.copytree(HERE / "theme", source / "_static", dirs_exist_ok=True)

    chapter_jobs = _chapter_jobs(has_python)
    write_manual(work, source_url)
    work.run("Running the chapters", [*chapter_jobs, Job("reference", _NO_INPUTS, build_reference)])
    names = LIBRARY if has_python else library_scenes_in_book()
    scene_jobs = [
        Job(f"scene {name}", _NO_INPUTS, partial(build_scene, name, has_python)) for name in names
    ]
    work.run("Recording the scenes", [Job("start page", _NO_INPUTS, start_page.files), *scene_jobs])
    work.write({f"source/{name}": text for name, text in _uncached_files(has_python).items()})


def _chapter_jobs(has_python: bool) -> list[Job]:
    """Return a job for each chapter, one for each unnumbered page and one for the short course."""
    jobs = []
    for chapter in chapters():
        inputs = digest_of(list_package_files(chapter.package))
        jobs.append(Job(chapter.slug, inputs, partial(build_chapter, chapter.number, has_python)))
    for page in unnumbered.PAGES.values():
        files = [file for owner, _ in page.sections() for file in list_package_files(owner.package)]
        jobs.append(Job(page.slug, digest_of(files), partial(build_page, page.name, has_python)))
    jobs.append(Job("evening", _NO_INPUTS, partial(evening_pages.files, has_python)))
    return jobs


def _uncached_files(has_python: bool) -> Texts:
    """Make the files that every build generates again, by their paths in Sphinx's source."""
    texts = indexes.lists()
    texts["lists/walk.md"] = walk_block()
    if has_python:
        texts["playground.md"] = playground_page.page()
        texts |= scene_pages.pages()
    else:
        # The book's own pages include these files, so they must exist.
        texts |= {"lists/files.md": "", "lists/explore.md": ""}
    return texts | {
        "_static/widget.css": styles.page_style_sheet(),
        "_static/book.js": bundle_script(has_python=has_python),
        "_static/progress.js": progress.script(has_python=has_python),
        "_static/version.txt": build_version(),
    }


def write_manual(work: Workspace, source_url: str) -> None:
    """Write the manual's pages, and remove those whose files no longer exist."""
    texts = manual_pages(find_root(), source_url)
    for page in work.folder.glob("source/manual/*.md"):
        if f"manual/{page.name}" not in texts:
            page.unlink()
            (work.folder / "html/manual" / f"{page.stem}.html").unlink(missing_ok=True)
    work.write({f"source/{name}": text for name, text in texts.items()})


def library_scenes_in_book() -> list[str]:
    """Return the names of the library's scenes that a chapter or the appendix shows."""
    names = {part.scene for part in claims.parts() if isinstance(part, ScenePart)}
    for chapter in chapters():
        names.update(frames.run_name(chapter, name) for name in chapter.referenced_scenes())
    return [name for name in LIBRARY if name in names]


def build_chapter(number: int, has_python: bool) -> Texts:
    """Make a chapter's page, the runs of its own scenes, and its notebook for the site."""
    chapter = chapter_by_number(number)
    texts = {f"source/{chapter.slug}.ipynb": chapter_page(chapter, has_lab=has_python)}
    texts |= _own_scenes(chapter, has_python)
    if has_python:
        for part, transcript in transcripts(chapter).items():
            name = transcript_name(chapter, part)
            script = frames.transcript_script(name, transcript, shows_result=True)
            texts[frames.run_path(name)] = script
        texts[f"notebooks/{layout.file_name(chapter)}"] = notebook.notebook_text(chapter)
    return texts


def _own_scenes(chapter: Chapter, has_python: bool) -> Texts:
    """Make the runs of the scenes that a text shows, and that are not in the library."""
    texts = {}
    for name in chapter.referenced_scenes():
        run = frames.run_name(chapter, name)
        if scene := chapter.tiny_scene(name):
            texts[frames.run_path(run)] = frames.tiny_script(run, scene, has_python)
        elif name not in LIBRARY:
            stage = Stage(played(chapter.scene(name)))
            command = open_scene_command(chapter, name)
            texts[frames.run_path(run)] = frames.run_script(run, stage, command, has_python)
    return texts


def build_page(name: str, has_python: bool) -> Texts:
    """Make an unnumbered page and its notebook. The chapters make the runs of their scenes."""
    page = unnumbered.PAGES[name]
    texts = {f"source/{page.file_name}": unnumbered_page(page, has_lab=has_python)}
    if page is unnumbered.HOUR:
        texts |= _own_scenes(page.subfolder(), has_python)
    if has_python:
        texts[f"notebooks/{page.file_name}"] = notebook.page_text(page)
    if has_python and page is unnumbered.V2:  # the one job that depends on most chapters
        texts[f"notebooks/{CONTENTS_FILE}"] = notebook.contents_text()
        texts[f"notebooks/{unnumbered.CLAIMS.file_name}"] = notebook.claims_text()
    return texts


def build_scene(name: str, has_python: bool) -> Texts:
    """Make the run of a library scene, and its thumbnail if a page shows it."""
    stage = Stage(played(load_scene(name)))
    texts = {}
    if has_python and name not in INCIDENTS:
        texts[f"source/_static/thumbnails/{name}.svg"] = str(thumbnail(stage))
    command = f"learnetcd tui --scene {name}"
    return texts | {frames.run_path(name): frames.run_script(name, stage, command, has_python)}


def build_reference() -> Texts:
    """Make the reference pages of the API and the commands."""
    pages = api_reference.reference_pages(api_reference.load_package())
    pages |= command_reference.reference_pages()
    return {f"source/{name}": text for name, text in pages.items()}


def bundle_script(*, has_python: bool) -> str:
    """Bundle the widget's script with the code that replaces a notebook kernel (`theme/`).

    A page that is opened as a local file may not load modules, so the module is inlined as a
    constant.
    """
    exports = "widget, Predictions, Stage, makeTextArea, openWalk, stillGrid, element, action"
    names = ["notices.js", "book.js"]
    if has_python:
        exports += ", Sandbox, drawClientGraph, duration, withCode"
        names = ["notices.js", "python.js", "work.js", "book.js", "playground.js"]
    widget = f"const {{ {exports} }} = {scripts.script('player/page.js')}.default;"
    flag = f"const HAS_PYTHON = {json.dumps(has_python)};"
    version = f'const VERSION = "{build_version()}";'
    theme_scripts = [(HERE / "theme" / name).read_text(encoding="utf-8") for name in names]
    return "(() => {\n" + "\n".join([widget, flag, version, *theme_scripts]) + "})();\n"
