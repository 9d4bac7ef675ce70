"""Chapter 18 in a notebook, where the learner's answer is a class in a cell."""

import linecache

from learnetcd_lessons.jupyter.cells import Lesson


def test_a_class_in_a_cell_is_checked_by_the_harness(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    lesson = Lesson(18)
    code, names = lesson.chapter.text("planted_bug/stub.py"), {}
    entry = (len(code), None, code.splitlines(keepends=True), "<cell>")
    monkeypatch.setitem(linecache.cache, "<cell>", entry)
    exec(compile(code, "<cell>", "exec"), names)
    assert "Leader completeness" in lesson.check("planted_bug", names["FastRaft"]).text
