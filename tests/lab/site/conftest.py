"""Serves the site to the tests of this folder."""

import shutil
from collections.abc import Iterator
from pathlib import Path

import pytest

from learnetcd.checks.bench.site import serve_folder
from tests.lab.site import pages


@pytest.fixture(scope="session")
def folder(published: Path, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A copy of the site's files, with the excerpts."""
    folder = shutil.copytree(published, tmp_path_factory.mktemp("site"), dirs_exist_ok=True)
    pages.add_excerpts(folder)
    pages.shorten_notebooks(folder)
    return folder


@pytest.fixture(scope="module")
def site(folder: Path) -> Iterator[str]:
    """Its address."""
    with serve_folder(folder) as (address, _):
        yield address
