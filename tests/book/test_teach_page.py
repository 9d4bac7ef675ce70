"""The site's page for lecturers."""

import re

from learnetcd_book import teach_page
from learnetcd_lectures.catalogue import lectures
from tests.support.paths import ROOT


def test_the_page_has_the_classes_of_the_manual():
    manual = (ROOT / "docs" / "teaching.md").read_text("utf-8")
    rows = re.findall(r"(?m)^\| \d \|.*", manual)
    assert [tuple(re.findall("`(.+?)`", row)) for row in rows] == [*teach_page.CLASSES.values()]


def test_a_lectures_card_leads_to_its_slides_and_shows_a_question():
    (lecture,) = (lecture for lecture in lectures() if lecture.name == "one-write")
    files = teach_page.build_slides(lecture)
    addresses = re.findall(r'"(teach/one-write/.+?)"', teach_page.page())
    page, preview = (files[f"html/{address}"] for address in addresses)
    images = {f"html/teach/one-write/{name}" for name in re.findall(r'<img src="(.+?)"', page)}
    assert files.keys() - images == {f"html/{address}" for address in addresses}
    assert re.search(r"<title>[^<]+\? A ", preview)
