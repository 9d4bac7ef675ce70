"""With `?evening` in its address, a chapter's page shows only its excerpt (`theme/excerpt.js`)."""

from pathlib import Path

import pytest
from playwright.sync_api import Page, expect

from learnetcd_book import evening
from learnetcd_lessons.content.course import EVENING
from tests.lab.conftest import PAGE_ERRORS
from tests.lab.pages import write_pages

FIRST, SECOND, *_ = EVENING.excerpts

CHAPTER = f"""<article><section><h1>A chapter</h1><p>The introduction (chapter 8)</p>
<section id="taken"><h2>{FIRST.headings[0]}<a>¶</a></h2>
<div data-exercise-name="{FIRST.exercise_names[0]}">
<div class="exercise"><p class="admonition-title">Exercise 1.a: Required</p></div></div>
<div data-exercise-name="extra"><p>The extra task</p></div>
</section>
<section id="skipped"><h2>Skipped</h2>{evening.excerpt_template(FIRST.chapter)}</section>
</section></article>
<div class="sidebar-tree">All chapters</div>
<div class="related-pages">The next chapter</div>
<ul class="toc-tree"><li><a href="#taken">Taken</a><li><a href="#skipped">Skipped</a></ul>"""
"""The structure that Sphinx gives a chapter, which puts the template into the last section."""


@pytest.fixture
def excerpt_url(tmp_path: Path) -> str:
    """The address of the first excerpt."""
    write_pages(tmp_path, {f"{FIRST.chapter.slug}.html": CHAPTER}, has_python=False)
    return f"{tmp_path.as_uri()}/{evening.address(FIRST)}"


def test_an_excerpt_hides_other_sections_and_other_exercises(excerpt_url: str, page: Page):
    page.goto(excerpt_url)
    expect(page.locator(".excerpt-header + h1")).to_have_text(FIRST.question)
    expect(page.locator(".sidebar-tree li")).to_have_count(len(EVENING.excerpts))
    expect(page.locator(".sidebar-tree .current-page")).to_contain_text(FIRST.question)
    expect(page.locator("h2")).to_have_text([f"{FIRST.headings[0]}¶"])
    expect(page.locator(".toc-tree li")).to_have_text(["Taken"])
    expect(page.get_by_text("The introduction", exact=True)).to_be_visible()
    expect(page.locator(".admonition-title")).to_have_text("Your turn: Required")
    expect(page.get_by_text("The extra task")).to_have_count(0)
    assert PAGE_ERRORS == []


def test_an_excerpt_links_to_the_next_one_and_to_the_whole_chapter(excerpt_url: str, page: Page):
    page.goto(excerpt_url)
    onward = page.get_by_role("link", name=f"Next: {SECOND.question}")
    expect(onward).to_have_attribute("href", evening.address(SECOND))
    expect(page.get_by_text("The next chapter")).to_be_hidden()
    page.get_by_role("link", name="Show all of chapter 1").click()
    expect(page.locator("h2")).to_have_count(2)
    expect(page.get_by_text("The extra task")).to_be_visible()
    expect(page.get_by_text("The next chapter")).to_be_visible()
    expect(onward).to_be_hidden()
    assert PAGE_ERRORS == []
