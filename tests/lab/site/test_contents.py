"""The site has every page, each link leads somewhere, and nothing comes from another host."""

import json
import re
import subprocess
from pathlib import Path
from urllib.parse import urlsplit

import pytest

from learnetcd.cli.commands import COMMANDS
from learnetcd.views.controller.glossary import GLOSSARY
from learnetcd_book import frames
from learnetcd_book.chapter_page import chapter_page
from learnetcd_book.teach_page import PDF
from learnetcd_lectures.catalogue import lecture_names
from learnetcd_lessons.checks.beliefs import BELIEFS
from learnetcd_lessons.content.chapter import chapter_by_number, chapters
from learnetcd_lessons.content.unnumbered import PAGES
from learnetcd_lessons.search.entries import course_index
from tests.book.links import ONLY_ON_THE_SITE, Page, broken_links, read_pages, resolve, size_of
from tests.lessons.search_queries import LOG_LINES, OTHERS, REPORTED, SECTIONS, UNRELATED
from tests.support.paths import ROOT


@pytest.fixture(scope="module")
def pages(published: Path) -> dict[str, Page]:
    return read_pages(published, has_scenes=True)


def test_every_chapter_and_register_has_a_page(pages: dict[str, Page]):
    expected = {f"{chapter.slug}.html" for chapter in chapters()}
    expected |= {"index.html", "glossary.html", "rules.html", "events.html", "claims.html"}
    expected |= {f"{page.slug}.html" for page in PAGES.values()}
    assert expected <= pages.keys()


def test_every_file_of_the_docs_and_every_command_has_a_page_in_the_menu(pages: dict[str, Page]):
    expected = {f"manual/{path.stem}.html" for path in (ROOT / "docs").glob("*.md")}
    expected |= {f"manual/commands/{command.name.split()[0]}.html" for command in COMMANDS}
    assert expected <= pages.keys() & {*pages["course.html"].links}


def test_no_picture_or_script_is_missing(published: Path, pages: dict[str, Page]):
    loaded = {resolve(name, load) for name, page in pages.items() for load in page.loads}
    assert "_images/stage.svg" in loaded
    assert [path for path in loaded if not (published / path).is_file()] == []


def test_no_internal_link_is_broken(published: Path, pages: dict[str, Page]):
    unread = {"lab/lab/index.html", PDF}
    assert {urlsplit(link).path for _, link in broken_links(pages)} == unread
    assert all((published / name).is_file() for name in unread)


def test_the_front_page_leads_to_every_lecture_and_the_book(pages: dict[str, Page]):
    assert "teach.html" in pages["index.html"].links
    decks = {f"teach/{name}/index.html" for name in lecture_names()}
    assert {*decks, PDF} <= {*pages["teach.html"].links}


def test_no_chapter_or_manual_page_links_to_a_page_that_the_book_lacks(pages: dict[str, Page]):
    prefixes = ("manual/", *(chapter.slug for chapter in chapters()))
    targets = {
        resolve(name, link)
        for name, page in pages.items()
        if name.startswith(prefixes)
        for link in page.links_in_text
        if not link.startswith("lab/lab/index.html?path=")  # only the site adds this link
    }
    assert "glossary.html" in targets
    assert [target for target in targets if target.startswith(ONLY_ON_THE_SITE)] == []


def test_nothing_is_loaded_from_elsewhere(published: Path, pages: dict[str, Page]):
    loads = [load for page in pages.values() for load in page.loads]
    assert loads
    assert [load for load in loads if urlsplit(load).scheme or urlsplit(load).netloc] == []
    styles = "".join(path.read_text() for path in published.glob("_static/**/*.css"))
    assert re.findall(r"url\(['\"]?https?:|@import", styles) == []


def test_all_terms_claims_and_beliefs_have_anchors(pages: dict[str, Page]):
    assert any("03_leader_election" in link for link in pages["claims.html"].links)
    assert {f"belief-{id_.lower()}" for id_ in BELIEFS} <= pages["claims.html"].names
    assert {f"term-{word.replace(' ', '-')}" for word in GLOSSARY} <= pages["glossary.html"].names


def test_cells_show_what_they_printed_and_scenes_their_runs(published: Path):
    text = (published / "03_leader_election.html").read_text()
    assert "timeout (150, 155): median" in text
    assert 'alt="5 ms of randomness' in text
    assert text.count("<img ") == 3  # the roles, the student's etcd and the plot
    assert 'data-run="tiny.first-leader"' in text


def test_each_embedded_run_has_a_script_file(published: Path):
    in_appendix = re.findall(
        r'data-run="([^"]+)"', (published / "appendix_v2_api.html").read_text()
    )
    assert "ttl" in in_appendix
    for chapter in chapters():
        text = (published / f"{chapter.slug}.html").read_text()
        unfolded = set(re.findall(r'data-run="([^"]+)"', text))
        runs = {frames.run_name(chapter, name) for name in chapter.referenced_scenes()}
        unfolded |= {*in_appendix} & runs
        assert unfolded == runs
        assert all((published / "_static" / "runs" / f"{name}.js").is_file() for name in unfolded)
        assert '<script defer="defer" src="_static/book.js' in text


def test_the_site_is_small(published: Path):
    assert size_of(published) - (published / PDF).stat().st_size < 100_000_000


def test_quiz_answers_are_collapsed(published: Path):
    """An answer of a quiz is folded up, and so is the run of a prediction."""
    text = (published / "03_leader_election.html").read_text()
    open_text = re.sub(r"<details.*?</details>", "", text, flags=re.DOTALL)
    assert "Common misconception" in text
    assert "Common misconception" not in open_text


def search_in_javascript(published: Path, expression: str) -> list:
    """Evaluate an expression with the scripts of the search page."""
    scripts = [
        (published / "_static" / name).read_text() for name in ("search-index.js", "search.js")
    ]
    program = "\n".join([*scripts, f"console.log(JSON.stringify({expression}))"])
    done = subprocess.run(
        ["node", "-"], input=program, capture_output=True, text=True, check=True, timeout=120
    )
    return json.loads(done.stdout)


def test_the_search_page_ranks_the_course_as_the_command_line_does(published: Path):
    queries = [*SECTIONS, *OTHERS, *UNRELATED, *(row[2] for row in REPORTED), "electi", "xyzzy", ""]
    queries += [line for _, line in LOG_LINES]
    queries += ["预写式日志", "etcd集群无法选举", "CAP定理"]
    found = search_in_javascript(
        published,
        f"(index => {json.dumps(queries)}.map(query => "
        "[index.search(query).map(r => r.entry.name), index.unknownWords(query)]))"
        "(new Index(SEARCH_INDEX.course))",
    )
    index = course_index()
    assert found == [
        [[entry.name for entry in index.search(query)], index.unknown_words(query)]
        for query in queries
    ]


def test_the_search_page_finds_the_manual_the_commands_and_the_api(published: Path):
    found = search_in_javascript(
        published,
        "['systemd', 'etcdctl lease grant', 'Session.seek']"
        ".map(query => new Index(SEARCH_INDEX.manual).search(query)[0].entry.address)",
    )
    assert [address.partition("#")[0] for address in found] == [
        "manual/server.html",
        "manual/commands/etcdctl.html",
        "learnetcd.stepping.session.session.html",
    ]


def test_the_manual_leads_only_for_a_command_a_flag_or_a_python_name(published: Path):
    topics = ["what happens when the leader dies", "term", "commit vs apply", "watch", "ReadIndex"]
    names = ["etcdctl put", "lesson check", "--snapshot-count", "cluster.put()", "LiveCluster"]
    assert search_in_javascript(published, f"{topics + names}.filter(isForManual)") == names


def test_a_chapter_links_to_its_notebook(published: Path):
    text = (published / "03_leader_election.html").read_text()
    (name,) = re.findall(r'href="lab/lab/index.html\?path=([^"]+)"', text)
    assert (published / "lab" / "files" / name).is_file()
    assert "lab/lab" not in chapter_page(chapter_by_number(3))  # as in the book


def test_no_stored_output_reports_the_readers_progress(published: Path):
    for page in published.glob("*.html"):
        assert not re.search("none of your methods|ours, until you solve", page.read_text()), page


def test_every_search_result_leads_to_an_existing_anchor(published: Path, pages: dict[str, Page]):
    addresses = search_in_javascript(
        published, "[...SEARCH_INDEX.course, ...SEARCH_INDEX.manual].map(entry => entry.address)"
    )
    targets = [address.partition("#") for address in addresses if address]
    assert len(targets) > 500
    assert [target for target in targets if target[2] not in {"", *pages[target[0]].names}] == []
