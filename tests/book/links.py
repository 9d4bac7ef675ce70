"""Reads the pages of a built book or site, and follows their links."""

from html.parser import HTMLParser
from pathlib import Path
from urllib.parse import unquote, urljoin, urlsplit

from learnetcd_book import redirects

ONLY_ON_THE_SITE = ("scenes/", "lab/", "playground.html", "on-call.html", "run.html", "teach")


class Page(HTMLParser):
    """What a page links to, loads, and can be linked to."""

    def __init__(self, path: Path) -> None:
        super().__init__()
        self.links: list[str] = []
        self.links_in_text: list[str] = []
        self.is_in_text = False
        self.loads: list[str] = []
        self.names: set[str] = set()
        self.feed(path.read_text(encoding="utf-8"))

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        found = {name: value or "" for name, value in attrs}
        self.names |= {found[name] for name in ("id", "name") if name in found}
        if tag == "article":
            self.is_in_text = True
        elif tag == "a" and "href" in found:
            self.links.append(found["href"])
            if self.is_in_text:
                self.links_in_text.append(found["href"])
        elif found.get("src", "").startswith("data:"):
            pass  # the page holds the picture itself
        elif "src" in found or (tag == "link" and found.get("rel") == "stylesheet"):
            self.loads.append(found.get("src") or found["href"])

    def handle_endtag(self, tag: str) -> None:
        if tag == "article":
            self.is_in_text = False


def read_pages(folder: Path, *, has_scenes: bool) -> dict[str, Page]:
    """Return the pages by their paths, without the redirects and JupyterLite's own."""
    moved = redirects.pages(has_scenes=has_scenes)
    assert all((folder / name).read_text() == text for name, text in moved.items())
    names = {path.relative_to(folder).as_posix() for path in folder.rglob("*.html")}
    return {name: Page(folder / name) for name in names - {*moved} if not name.startswith("lab/")}


def resolve(page: str, link: str) -> str:
    """Return the path that a link on a page leads to."""
    return unquote(urlsplit(urljoin(page, link)).path)


def broken_links(pages: dict[str, Page]) -> list[tuple[str, str]]:
    """Return the page and the text of each internal link that has no target."""
    broken = []
    for name, page in pages.items():
        for link in page.links:
            address = urlsplit(link)
            if address.scheme:
                continue
            target = pages.get(resolve(name, link))
            anchor = unquote(address.fragment)
            if target is None or (anchor and anchor not in target.names):
                broken.append((name, link))
    return broken


def size_of(folder: Path) -> int:
    return sum(path.stat().st_size for path in folder.rglob("*") if path.is_file())
