"""The chapters' transcripts on etcd 3.5, with its own etcdutl. `make oracle` types them on 3.4."""

import os
import shutil

import pytest

from tests.oracle.test_lessons import COMMAND_BLOCKS, run_chapter
from tests.support.processes import REAL

CURL = """#!/usr/bin/env bash
set -o pipefail
{} "$@" | sed 's/, "/,"/g'
"""
"""Debian builds etcd 3.5 with a library that may put spaces between the members of JSON objects."""


@pytest.mark.parametrize("slug", COMMAND_BLOCKS)
def test_etcd_35_prints_the_documented_output(slug, programs, folder, monkeypatch):
    (folder / "curl").write_text(CURL.format(shutil.which("curl")))
    (folder / "curl").chmod(0o755)
    monkeypatch.setenv("PATH", f"{folder}:{programs['3.5']}", prepend=os.pathsep)
    mismatch = run_chapter(slug, REAL, folder)
    assert not mismatch, mismatch
