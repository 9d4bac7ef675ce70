"""The exercises of chapter 23: the key index, and its compaction."""

from learnetcd_lessons.chapters.pages_and_the_key_index.checks import (
    check_build_index,
    check_compact_index,
)
from learnetcd_lessons.checks.exercise import Code, Hints, Quiz, Right, Statement, Wrong
from learnetcd_lessons.content.chapter import read_chapter

BUILD_INDEX = Code(
    name="build_index",
    number=1,
    title="Build the key index",
    task="""
Write `build_index(records)`, which etcd runs at every start. Each record is a tuple
`(revision, key, is_tombstone)`, and the oldest comes first. Return a dict from each key to its
generations:

    {"x": [[2, 3, 5], [7]], "y": [[4, 6], []]}

Here x was deleted at revision 5 and created again at 7. y was deleted at 6, so its last generation
is empty.

Then write `find(index, key, revision)`. Return the revision of the record that a read at `revision`
must load, or None if the key did not exist then.
""",
    hints=Hints(
        question="The index has only numbers. How can you tell which of them are tombstones?",
        rule="etcd's mvcc/key_index.go: a tombstone is appended to the current generation, and "
        "then starts an empty one. So every generation but the last ends with a tombstone.",
        near_solution="Append each revision to its key's last generation, and add an empty list "
        "after a tombstone. To find a key, take its greatest revision that is not after the "
        "read's. If there is none, or it is a tombstone, the key did not exist.",
    ),
    check=check_build_index,
)

COMPACT_INDEX = Code(
    name="compact_index",
    number=2,
    title="Compact the key index",
    task="""
Write `compact_index(generations, revision)`, which returns what remains of one key's generations
after a compaction at `revision`. Keep only the records that these clients need:

- a read at `revision` or later
- a watch that starts at `revision`, and reports every put and delete from there onward

Drop a generation that loses all its revisions, but keep the last one, even if it is empty. If
nothing is left of the key, the result is therefore `[[]]`.
""",
    hints=Hints(
        question="A key was last written long before the compaction. What must a read return?",
        rule="etcd's mvcc/key_index.go: compaction removes the revisions up to its own, except the "
        "largest. That one goes too if it is a tombstone from before the compaction's revision.",
        near_solution="Drop each generation whose tombstone is older than the compaction. In the "
        "others, keep the last revision that is not after the compaction's, and all later ones.",
    ),
    check=check_compact_index,
)

AFTER_COMPACTION = Quiz(
    name="after_compaction",
    question="A compaction discards four of a database's six records. You then put two more. How "
    "large is the file right after those puts?",
    background=(
        "The database file has a record for each put.",
        "A compaction discards the records that were outdated by a given revision.",
    ),
    options=(
        Right(
            "It is exactly as large as it was before the compaction.",
            why="the file never shrinks by itself, and new records fill its free space",
        ),
        Wrong(
            "It is smaller, because it has only four records.",
            belief="",
            refuted_by="reused-space",
            because="A compaction frees space inside the file. Only a defragmentation returns it.",
            correction="A compaction frees space only inside the file.",
        ),
        Wrong(
            "It is larger, because new records go at the end of the file.",
            belief="",
            refuted_by="reused-space",
            because="New records take free pages first, wherever in the file they are.",
            correction="New records take free pages first, wherever in the file they are.",
        ),
    ),
    optional=True,
)

CHAPTER = read_chapter(
    __name__,
    summary="Read a database file page by page, and explain where etcd's disk space and memory go.",
    exercises=(BUILD_INDEX, COMPACT_INDEX),
    quizzes=(AFTER_COMPACTION,),
    statements=(
        Statement(
            "The file holds a record for every revision, so its size follows the writes and not "
            "the number of keys.",
            "two-keys",
        ),
        Statement(
            "An index in memory leads from a key to its revisions, with a generation for each "
            "life of the key.",
            "two-lives",
        ),
        Statement(
            "A compaction frees space for later writes, but only a defragmentation shrinks the "
            "file.",
            "reused-space",
        ),
    ),
)
