"""The whole printed book: its parts, its bibliography and its index."""

import re
import subprocess
import sys
from io import BytesIO

import pytest
import typst
import yaml
from pypdf import PdfReader

from learnetcd_book.printed import document, parts
from learnetcd_book.printed.index import index, indexed
from learnetcd_book.printed.markup import blocks, inline
from learnetcd_lessons.content import claims
from learnetcd_lessons.content.course import CLUSTER_ROUTE, INSIDE_ROUTE, ROUTES
from learnetcd_lessons.content.unnumbered import ERRORS, HOUR, RUN, folders_with_cells
from learnetcd_lessons.jupyter import lab


@pytest.fixture(scope="module")
def pdf(tmp_path_factory):
    folder = tmp_path_factory.mktemp("pdf")
    done = subprocess.run(
        [sys.executable, "-m", "learnetcd", "book", "--pdf"],
        cwd=folder, env=lab.environment() | {"XDG_CACHE_HOME": str(folder / "cache")},
        capture_output=True, text=True, check=False,
    )  # fmt: skip
    assert (done.returncode, done.stderr) == (0, "")
    return PdfReader(folder / "learnetcd-book.pdf")


def bookmarks(pdf):
    """Map the title of each part, chapter and appendix to the position of its first page."""
    top = [each for each in pdf.outline if not isinstance(each, list)]
    return {each.title: pdf.get_destination_page_number(each) for each in top}


def text_of(pages):
    """Return the text without spaces, since a line can break inside a flag."""
    return "".join("".join(page.extract_text().split()) for page in pages)


def test_the_pdf_has_each_part_before_its_chapters_and_the_index_last(pdf):
    titles = [each.title for route in ROUTES for each in (route, *route.pages())]
    found = [title.replace("\N{RIGHT SINGLE QUOTATION MARK}", "'") for title in bookmarks(pdf)]
    assert found[: len(titles) + 4] == ["Preface", HOUR.title, RUN.title, *titles, "Afterword"]
    assert found[-2:] == ["Bibliography", "Index"]


def test_the_pdf_has_each_figure_on_one_page(pdf):
    assert re.findall(r"Figure[\w.]+,continued", text_of(pdf.pages)) == []


def test_the_pdf_index_lists_pages_that_mention_an_entry(pdf):
    index = text_of(pdf.pages[bookmarks(pdf)["Index"] :])
    for entry, words in {
        "fencingtoken": "token",
        "ZooKeeper": "Keeper",
        "etcdctlmove-leader": "move-leader",
        "etcdutlsnapshotrestore": "snapshotrestore",
        "--force-new-cluster": "--force-new-cluster",
        "--initial-cluster-token": "--initial-cluster-token",
        "etcd_server_has_leader": "etcd_server_has_leader",
    }.items():
        listed = re.search(rf"{entry}((?:[,\N{{EN DASH}}]\d{{1,3}})+)", index)[1]
        for number in re.findall(r"\d+", listed):
            assert words in text_of([pdf.pages[int(number) - 1]]), (entry, number)


def test_the_pdf_cites_a_work_by_its_number_in_the_bibliography(pdf):
    starts = bookmarks(pdf)
    bibliography = text_of(pdf.pages[starts["Bibliography"] : starts["Index"]])
    number = re.search(r"(\[\d+\])DiegoOngaroandJohnOusterhout", bibliography)[1]
    chapter = text_of(pdf.pages[starts["A first cluster"] : starts["The architecture of etcd"]])
    assert f"Raftpaper{number}" in chapter
    assert "raft.pdf" not in chapter


def test_every_link_has_an_entry_in_the_bibliography_and_every_entry_a_link():
    text = "".join(folder.full_text() for folder in folders_with_cells()) + claims.text()
    addresses = re.findall(r"\]\((https://[^)]+)\)", text)
    entries = yaml.safe_load(document.layout_files()["bibliography.yml"])
    known = tuple(entry["url"] for entry in entries.values())
    assert [each for each in addresses if not each.startswith(known)] == []
    assert [url for url in known if not any(each.startswith(url) for each in addresses)] == []


def test_a_part_ends_by_offering_the_parts_that_lie_ahead():
    assert re.findall(r'"part-(\w+)"', parts.ending(CLUSTER_ROUTE)) == ["IV", "III", "V"]
    assert parts.ending(INSIDE_ROUTE) == ""


def typeset(markup):
    source = f"{document.IMPORT}#show: book\n\n{markup}"
    files = document.layout_files() | {"main.typ": source}
    pdf = typst.compile({name: text.encode() for name, text in files.items()}, format="pdf")
    return text_of(PdfReader(BytesIO(pdf)).pages)


def test_the_index_ignores_a_subject_in_code_or_in_the_running_head():
    pages = ["# Alarms\n\nAn alarm.", "`alarm = 1`", "Nothing.", "`etcdctl alarm list --cluster`"]
    text = typeset(indexed("#pagebreak()".join(map(blocks, pages))) + "#pagebreak()" + index())
    assert "Subjectsalarm,1Commandsetcdctlalarmlist,4Flags--cluster,4" in text


def test_the_index_leads_to_the_chapter_that_explains_a_key_term_but_not_to_its_list():
    passing = "#pagebreak()".join([blocks("An alarm, and an alarm.")] * 6)
    home = '#chapter("2", [B], [])' + "#pagebreak()".join(
        map(blocks, ["An alarm is a flag.", "## Key terms\n\nalarm"])
    )
    text = typeset(indexed(f'#chapter("1", [A], []){passing}{home}') + "#pagebreak()" + index())
    assert "alarm,1\N{EN DASH}5,7Commands" in text


def test_the_index_keeps_two_senses_of_a_word_apart():
    body = "".join(f'#chapter("{n}", [A], [])' + blocks("A lock on a backend.") for n in (15, 24))
    body += "#appendix([A], [B])" + blocks("A lock.")
    assert "backend,2lock,1,3lock(mutex),2" in typeset(indexed(body) + "#pagebreak()" + index())


def test_a_link_to_the_error_messages_gives_the_page_of_the_section_that_it_names():
    links = blocks('See [all](error_messages.ipynb), or "Disks" in [these](error_messages.ipynb).')
    appendix = f'#appendix("D", [{inline(ERRORS.title)}])#pagebreak(){blocks("### Disks")}'
    assert "all(appendixD,page2),or“Disks”inthese(appendixD,page3)." in typeset(links + appendix)


@pytest.mark.parametrize(
    ("link", "printed"),
    [
        ("[a report](REPOSITORY/issues/741)", "areport(issue741)[1]"),
        ("[issue 741](REPOSITORY/issues/741)", "issue741[1]"),
        ("[`run`](REPOSITORY/blob/v3.7.1/server/a.go)", "run(server/a.go)Bibliography"),
        ("[a.go](REPOSITORY/blob/v3.7.1/server/a.go)", "a.goBibliography"),
    ],
)
def test_a_citation_says_which_issue_or_file_it_means(link, printed):
    markdown = link.replace("REPOSITORY", "https://github.com/etcd-io/etcd")
    assert typeset(blocks(markdown) + document.bibliography()).startswith(printed)


def test_a_table_puts_each_of_a_cells_messages_on_its_own_line():
    table = blocks("| a | b |\n|---|---|\n| `no space`, `full, again` | `x`, `y` |")
    assert re.findall("#one-per-line.*", table)[0].startswith(
        '#one-per-line([#raw("no space")], [#raw("full, again")])'
    )
    assert table.count("#one-per-line") == 1
