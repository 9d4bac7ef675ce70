"""Chapters, each a folder with a text, exercises and quizzes.

    chapters/leader_election/
        lesson.md           the text, with cells of code                        see `lesson`
        exercises.py        CHAPTER = read_chapter(__name__, ...)               see `exercise`
        grant_vote/         the files of one exercise
            solution.py     our solution
            second.py       another good one, shown after success
            right/*.py      other ways that must pass
            wrong/*.py      mistakes: functions unlike ours, and the sentence that each must get
        scenes/             scenes that only this chapter uses

Modules, in reading order: `chapter`, `definition`, `catalog`, `ids`, `programs`.
"""

from learnetcd_lessons.content.chapter.catalog import chapter_by_number, chapters
from learnetcd_lessons.content.chapter.chapter import (
    WITHHELD_COMMAND,
    Attempt,
    Chapter,
    exercise_names_in_text,
    is_scene_exercise,
    suffix,
)
from learnetcd_lessons.content.chapter.definition import read_chapter
from learnetcd_lessons.content.chapter.ids import (
    QUIZ,
    all_ids,
    chapter_by_id,
    exercise_by_id,
    exercise_or_none,
    find_id,
    first_edition_ids,
    heading_of,
    ids_of,
    is_optional,
    label_of,
    name_of,
    parse_id,
    title_of,
)
from learnetcd_lessons.content.chapter.programs import (
    LAB_FILE,
    MEMBER_FILE,
    assemble_member,
    exercises_by_part,
    tiny_edition_files,
)

__all__ = [
    "LAB_FILE", "MEMBER_FILE", "QUIZ", "WITHHELD_COMMAND", "Attempt", "Chapter", "all_ids",
    "assemble_member", "chapter_by_id", "chapter_by_number", "chapters", "exercise_by_id",
    "exercise_names_in_text", "exercise_or_none", "exercises_by_part", "find_id",
    "first_edition_ids", "heading_of", "ids_of", "is_optional", "is_scene_exercise", "label_of",
    "name_of", "parse_id", "read_chapter", "suffix", "tiny_edition_files", "title_of",
]  # fmt: skip
