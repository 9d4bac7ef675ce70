"""For `make stored`: renew the outputs of the course's cells, unless they differ in every run."""

from concurrent.futures import ProcessPoolExecutor

from learnetcd_lessons.content.unnumbered import FAULT_TEST, folders_with_cells
from learnetcd_lessons.terminal.output import run_chapter, store_outputs, stored_outputs

VARIES = "# this number varies"
CHAPTERS = [
    chapter
    for chapter in folders_with_cells()
    if chapter.directory != FAULT_TEST.subfolder().directory
]


def renew(position):
    chapter = CHAPTERS[position]
    kept = {cell: old for cell, old in stored_outputs(chapter).items() if VARIES in cell.code}
    store_outputs(chapter, run_chapter(chapter) | kept)


if __name__ == "__main__":
    with ProcessPoolExecutor(2) as pool:
        list(pool.map(renew, range(len(CHAPTERS))))
