"""The chapters whose exercises start real servers are whole, too.

They mostly wait, so they are apart from the others and run beside them. Their servers start warm
(`tests/warm.py`); `test_servers.py` starts some as a learner's check does.
"""

from pathlib import Path

import pytest

from learnetcd_lessons.checks import servers
from learnetcd_lessons.content.chapter import Chapter, chapters
from tests.lessons.test_chapters import lint_sample, starts_servers
from tests.warm import WarmProcess


def start_warm_process(args: list[str], folder: Path, log_path: Path, api: int = 2) -> WarmProcess:
    return WarmProcess(args, log_path, servers.environment(api), folder=folder)


@pytest.mark.parametrize(
    "chapter", [*filter(starts_servers, chapters())], ids=lambda chapter: chapter.slug
)
def test_a_chapter_passes_lint(chapter: Chapter, monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setattr(servers, "start_learnetcd", start_warm_process)
    assert lint_sample(chapter) == []
