"""A new shell block in a chapter needs a test in this folder."""

from learnetcd_lessons.content.chapter import chapters
from tests.advice.printed import BLOCK, blocks
from tests.advice.tls_cluster import AUTHENTICATING, BACKING_UP, CHECK, REPLACING, RESTORING

DRILL = (
    AUTHENTICATING,
    "Defragmenting a member",
    REPLACING,
    BACKING_UP,
    RESTORING,
    "A rolling upgrade",
)
TESTED_SECTIONS = {
    13: ("Securing a cluster with TLS", "The certificates", "The members", "The check"),
    19: ("Revisions after a restore", *DRILL),
}


def test_every_shell_block_is_in_a_tested_section():
    for chapter in chapters():
        headings = TESTED_SECTIONS.get(chapter.number, ())
        tested = [block for heading in headings for block in blocks(chapter.number, heading)]
        assert BLOCK.findall(chapter.full_text()) == tested


def test_every_procedure_of_the_drill_ends_with_the_check():
    endings = {heading: blocks(19, heading)[-1].splitlines() for heading in DRILL}
    *_, check, comparison = endings.pop(RESTORING)
    assert check == f"{CHECK} &&"
    assert "endpoint hashkv" in comparison
    assert {lines[-1] for lines in endings.values()} == {CHECK}
