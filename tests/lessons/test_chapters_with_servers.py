"""The chapters whose exercises start real servers are whole, too.

They mostly wait, so they are apart from the others and run beside them.
"""

import pytest

from learnetcd_lessons.content.chapter import Chapter, chapters
from tests.lessons.test_chapters import lint_sample, starts_servers


@pytest.mark.usefixtures("warm_servers")
@pytest.mark.parametrize(
    "chapter", [*filter(starts_servers, chapters())], ids=lambda chapter: chapter.slug
)
def test_a_chapter_passes_lint(chapter: Chapter):
    assert lint_sample(chapter) == []
