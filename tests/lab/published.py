"""The site that `make site` builds, and the chapter and the incident that tests visit."""

import os

from learnetcd.stepping.simulator.language.library import INCIDENTS
from learnetcd_lessons.content.chapter import chapter_by_number
from tests.support.paths import ROOT

FOLDER = ROOT / "build" / "site"
BASE_URL = os.environ.get("BASE_URL", "https://example.org/etcd").removesuffix("/") + "/"
"""As in the Makefile."""

CHAPTER = chapter_by_number(3)
INCIDENT = INCIDENTS[0]
