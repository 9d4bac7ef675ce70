"""The picture of a bbolt file shows the pages that its bytes lead to."""

import re

import pytest

from learnetcd.errors import UserError
from learnetcd.etcd.storage.errors import CorruptDataError
from learnetcd.views.figures.database_pages import draw_first_sync, draw_pages, used_pages
from learnetcd_lessons.chapters.pages_and_the_key_index import sample


def database(keys="axxxxxxxx"):
    db = sample.SampleDatabase()
    for key in keys:
        db.put(key)
    return db


def revisions_in(data):
    return sorted(revision for page in used_pages(data).values() for revision in page.revisions)


def just_written(figure):
    return re.findall(r"page \d+: (.+) \(just written\)", figure.text)


@pytest.mark.parametrize("puts", [1, 2, 9, 20])
def test_every_revision_is_on_one_page(puts):
    assert revisions_in(database("x" * puts).read()) == list(range(2, 2 + puts))


def test_it_reads_a_file_of_etcd():
    assert revisions_in(sample.written_by_etcd()) == list(range(2, 11))


def test_a_put_writes_one_path_and_the_meta_page_comes_last():
    db = database()
    old = db.read()
    db.put("x")
    new = db.read()
    assert sorted(just_written(draw_first_sync(old, new))) == ["branch", "revisions 7-11", "root"]
    figure = draw_pages(new, before=old)
    assert just_written(figure) == ["meta", "root", "branch", "revisions 7-11"]
    assert "free (was revisions 7-10)" in figure.text
    assert ">r7-r11<" in figure.svg


@pytest.mark.parametrize("commits", [1, 2, 3, 4])
def test_the_path_to_a_new_record_is_written_however_many_commits_lie_between(commits):
    db = database()
    old = db.read()
    for _ in range(commits):
        db.put("x")
    assert just_written(draw_pages(db.read(), before=old))[:3] == ["meta", "root", "branch"]
    assert just_written(draw_pages(old, before=old)) == []


def test_a_gap_in_the_revisions_is_not_drawn_as_a_range():
    db = database()
    db.compact()
    assert ">r2,r10<" in draw_pages(db.read()).svg


def test_the_overflow_pages_of_a_large_value_are_not_free():
    db = sample.SampleDatabase()
    db.put("x", size=10_000)
    (leaf,) = (page for page in used_pages(db.read()).values() if page.revisions)
    assert leaf.length == 3
    text = draw_pages(db.read()).text
    assert f"pages {leaf.number}-{leaf.number + 2}: revision 2" in text
    assert f"page {leaf.number + 1}:" not in text


def test_what_cannot_be_drawn_is_explained():
    with pytest.raises(UserError, match=r"too large to draw.*learnetcd replay"):
        draw_pages(database("x" * 80).read())
    with pytest.raises(UserError, match="empty"):
        draw_pages(b"")
    with pytest.raises(UserError, match="read_bytes"):
        draw_pages("member/snap/db")
    with pytest.raises(CorruptDataError, match="not a bbolt file"):
        draw_pages(b"text" * 5000)


@pytest.mark.parametrize("puts", [3, 9, 14])
def test_the_caption_follows_the_file(puts):
    db = database("x" * puts)
    old = db.read()
    assert f"leads to revisions 2-{puts + 1}." in draw_pages(old).text
    db.compact()
    *pages, caption = draw_pages(db.read(), before=old).text.splitlines()
    assert caption.startswith("After the compaction")
    assert caption.endswith(f"with {sum(': free' in page for page in pages)} free.")
    assert db.describe(old) == f"intact at revision {puts + 1}"
