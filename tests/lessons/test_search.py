"""The search of the course, on the command line and in the TUI."""

import shlex
from pathlib import Path

import pytest

from learnetcd.cli import main
from learnetcd.stepping.session.session import Session
from learnetcd.views.controller.controller import Controller
from learnetcd.views.controller.glossary import GLOSSARY
from learnetcd_lessons.content.chapter import chapter_by_number
from learnetcd_lessons.search import chinese
from learnetcd_lessons.search.entries import course_index, plain
from learnetcd_lessons.search.index import WEIGHTS, longest_quote, stem_line
from learnetcd_lessons.search.synonyms import SYNONYMS
from learnetcd_lessons.search.words import query_words, stems
from learnetcd_lessons.terminal import menu
from learnetcd_lessons.terminal.sections import open_section
from learnetcd_tui.app.application import Application
from tests.lessons.search_queries import (
    LOG_LINES,
    OTHERS,
    REPORTED,
    SECTIONS,
    SLOW_REQUEST_LOG_LINE,
    UNRELATED,
)
from tests.tui.terminal_user import screen_after


@pytest.fixture(autouse=True)
def outside_a_lesson_folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch):
    monkeypatch.chdir(tmp_path)


@pytest.mark.parametrize("query", SECTIONS)
def test_everyday_words_and_error_lines_find_their_section_first(query: str):
    first, (chapter, heading) = course_index().search(query)[0], SECTIONS[query]
    assert (first.chapter, heading in first.title) == (chapter, True), first.title


@pytest.mark.parametrize("query", OTHERS)
def test_terms_and_scenes_are_found_too(query: str):
    first, (kind, name) = course_index().search(query)[0], OTHERS[query]
    assert (first.kind, first.name[: len(name)]) == (kind, name)


def test_a_comparison_of_the_papers_names_finds_both():
    found = course_index().search("nextIndex vs matchIndex")[:2]
    assert {entry.name for entry in found} == {"next index", "match index"}


def test_most_reported_queries_have_a_right_chapter_among_the_first_three_results():
    queries = [(chapters, query) for group, chapters, query in REPORTED if group != "tuning"]
    missed = [
        query
        for chapters, query in queries
        if not any(entry.chapter in chapters for entry in course_index().search(query)[:3])
    ]
    print(f"{len(queries) - len(missed)} of {len(queries)}")
    assert len(missed) <= 0.15 * len(queries), missed


def test_most_reported_log_lines_find_a_section_that_explains_them():
    first = top_three = 0
    for headings, line in LOG_LINES:
        found = course_index().search(line)[:3]
        is_right = [e.kind == "section" and any(h in e.title for h in headings) for e in found]
        first, top_three = first + any(is_right[:1]), top_three + any(is_right)
    print(f"{first} first, and {top_three} among the first three, of {len(LOG_LINES)}")
    assert top_three >= 0.75 * len(LOG_LINES)


@pytest.mark.parametrize(
    "line",
    [
        '{"level":"warn","ts":"2025-01-02T03:04:05.678Z","caller":"a/b.go:7","msg":"MESSAGE",'
        '"remote-peer-id":"8e9e05c52164694d","error":"dial tcp 10.0.0.2:2380: i/o timeout"}',
        "Jan 10 07:55:33 db-1 etcd[820]: 2020-01-10 07:55:33.015534 W | rafthttp: MESSAGE (xyzzy)",
    ],
    ids=["JSON", "syslog"],
)
def test_every_message_in_a_table_is_recognized_in_a_log_line(line: str):
    index = course_index()
    rows = [(entry, *row) for entry in index.entries for row in entry.messages]
    assert len(rows) > 100
    for entry, message, explanation in rows:
        if len(stems(message)) >= WEIGHTS["min_quote"]:
            pasted = line.replace("MESSAGE", message.replace("…", "f1d74eb7f5870412"))
            assert longest_quote(entry, index.typed_stems(pasted))[1] == explanation, message


def test_a_pasted_line_is_answered_with_its_cause(capsys: pytest.CaptureFixture[str]):
    line = "rafthttp: the clock difference against peer 4e8d454852097618 is too high [12.4s > 1s]"
    assert main(["lesson", "search", line]) == 0
    assert "NTP" in capsys.readouterr().out.partition("$ learnetcd")[0]


@pytest.mark.parametrize("query", UNRELATED)
def test_an_unrelated_query_finds_nothing_and_names_its_unknown_words(query: str, capsys):
    assert main(["lesson", "search", query]) == 2
    assert f"matched nothing: {', '.join(UNRELATED[query])}." in capsys.readouterr().err


def test_results_begin_with_the_words_that_matched_nothing(capsys):
    assert main(["lesson", "search", "k8s database space exceeded xyzzy"]) == 0
    assert capsys.readouterr().out.startswith("Words that matched nothing: xyzzy.\n\nChapter ")


@pytest.mark.parametrize(
    "line",
    [
        SLOW_REQUEST_LOG_LINE,
        f"Jan 10 07:55:33 control-1 k3s[820]: {SLOW_REQUEST_LOG_LINE}",
        "2017-03-15 13:00:43.015534 W | etcdserver/api: apply request took too long (1.2s)",
        "E1116 15:01:02.492690 5299 util.go:263] apply request took too long /var/lib/etcd",
        'time="2018-06-17T12:08:50Z" level=error msg="apply request took too long" pkg=cluster',
        "f1d74eb7f5870412 https://10.0.0.1:2379 apply request took too long",
    ],
)
def test_only_the_message_of_a_log_line_is_searched_for(line: str):
    assert query_words(line) == ["apply", "request", "took", "too", "long"]


def test_every_synonym_consists_of_words_that_the_course_uses():
    known = stem_line(" ".join(f"{entry.title} {entry.text}" for entry in course_index().entries))
    words = {word for synonym in SYNONYMS.values() for word in stem_line(synonym).split()}
    assert {word for word in words if f" {word} " not in known} == set()


def test_markup_is_removed_and_code_keeps_its_lines():
    markdown = (
        "A {term}`quorum` is **big**,\nsee [this](x.md).\n\n```\n$ ls *.a *.b\nOK\n```\n- `a`\n"
    )
    assert plain(markdown) == "A quorum is big, see this.\n$ ls *.a *.b\nOK\na"


def test_the_command_of_a_result_prints_that_section(capsys: pytest.CaptureFixture[str]):
    assert main(["lesson", "search", "odd", "number"]) == 0
    printed = capsys.readouterr().out
    assert printed.startswith("Chapter 4, ")
    assert main(shlex.split(printed.partition("$ learnetcd ")[2].partition("\n")[0])) == 0
    headings = [line for line in capsys.readouterr().out.splitlines() if line.startswith("## ")]
    assert headings == [f"## {course_index().search('odd number')[0].title}"]


def test_a_flag_of_etcd_can_be_searched_for(capsys: pytest.CaptureFixture[str]):
    assert main(["lesson", "search", "--quota-backend-bytes", "--all"]) == 0
    assert "NOSPACE" in capsys.readouterr().out


@pytest.mark.parametrize("query", ["xyzzy", "", "the", "\x1b[2J(", "日本語"])
def test_a_query_without_results_says_what_to_try(query: str, capsys: pytest.CaptureFixture[str]):
    assert main(["lesson", "search", query]) == 2
    assert "Try other words" in capsys.readouterr().err


def test_an_unknown_section_is_answered_with_the_known_ones(capsys: pytest.CaptureFixture[str]):
    assert main(["lesson", "4", "--section", "xyzzy"]) == 2
    assert "Its sections are: " in capsys.readouterr().err


def test_every_section_of_a_chapter_opens_on_its_own_page():
    for entry in course_index().entries:
        if entry.chapter == 4:
            _, guide = menu.open_chapter(chapter_by_number(4), entry.name)
            assert plain(guide.page.title) == entry.name


def new_app() -> Application:
    return Application(Controller(Session.open()), animates=False, search=menu.search)


@pytest.mark.parametrize("key", ["s", "S"])
def test_the_tui_opens_a_lesson_at_the_section_that_it_found(key: str):
    app = new_app()
    screen_after(app, key, "took too long", "enter", size=(80, 24))
    assert app.guide is not None
    assert app.guide.page.title == course_index().search("took too long")[0].title


def test_the_tui_shows_the_definition_of_a_term():
    screen = screen_after(new_app(), "s", "what is bbolt", "enter", size=(80, 24))
    assert "B+ tree" in screen
    assert "Scenes and lessons" not in screen


def test_the_tui_builds_no_index_until_something_is_typed():
    course_index.cache_clear()
    screen_after(new_app(), "s")
    assert course_index.cache_info().currsize == 0


@pytest.mark.parametrize(
    ("heading", "text", "has_alert"),
    [
        ("The apiserver does not start", "kubeadm also issues", True),
        ("Further reading", "Kubernetes API concepts", False),
    ],
)
def test_an_incident_hides_neither_its_own_page_nor_the_next_section(heading, text, has_alert):
    session, guide = open_section(chapter_by_number(20), heading, None)
    screen = str(screen_after(Application(Controller(session), guide=guide)))
    assert text in screen
    assert ("What clients see" in screen) == has_alert


def test_a_scene_of_a_chapter_is_found_by_its_title():
    assert course_index().search("Adding a second control-plane node")[0].chapter == 20


@pytest.mark.parametrize(
    ("query", "chapter"), [("选举", 3), ("快照", 12), ("预写式日志", 6), ("什么是租约", 15)]
)
def test_a_chinese_name_finds_its_chapter(query: str, chapter: int):
    sections = [entry for entry in course_index().search(query) if entry.kind == "section"]
    assert sections[0].chapter == chapter


def test_each_term_of_the_glossary_is_found_by_its_chinese_names():
    assert chinese.NAMES.keys() == GLOSSARY.keys()
    for term, names in chinese.NAMES.items():
        for name in names.split(", "):
            assert term in [entry.name for entry in course_index().search(name)], name
