"""The manual's pages: the repository's Markdown files, with their links adapted to the site.

    [TLS](security.md#tls)              a link to that page of the manual
    ![A cluster](stage.svg)             the picture, copied next to the pages
    [`raft.py`](../learnetcd/...)       a link into the repository if its address is known, or text

The rest of the text is unchanged, so the files are readable in the repository. Only the list of
differences from etcd is added, from the source.
"""

import posixpath
import re
from pathlib import Path
from urllib.parse import urlsplit

from learnetcd.cli import differences
from learnetcd_book.manual import contents
from learnetcd_lessons.content.unnumbered import PAGES

LINK = re.compile(
    r"""(?P<code>^[ ]*```.*?^[ ]*```|`[^`\n]+`)
      |(?P<image>!?)\[(?P<text>(?:`[^`\n]+`|[^][`])+)\]\((?P<target>[^()\s]+)\)""",
    re.M | re.S | re.X,
)
"""Matches either code, in which brackets are literal, or a link."""

PLAIN_CODE = "```{highlight} text\n```\n\n"
"""Stops Sphinx from highlighting shell commands and scenes as Python."""


def manual_pages(root: Path, source_url: str = "") -> dict[str, str]:
    """Return the pages, their pictures and the menu, by their paths in Sphinx's source."""
    names = contents.page_names(root)
    parts = contents.parts(root)
    texts = {f"manual/{part.name}.md": part_page(part) for part in parts}
    for path, name in names.items():
        text = (root / path).read_text("utf-8")
        if name == "differences":  # a visitor cannot run the command that lists them
            text += f"\n{differences.markdown()}"
        text, pictures = adapt_links(text, path, names, source_url)
        if title := contents.TITLES.get(name):
            text = re.sub(r"\A# .*", f"# {title}", text)
        texts[f"manual/{name}.md"] = PLAIN_CODE + text
        for picture in pictures:
            if (root / picture).is_file():  # otherwise, Sphinx reports the page that names it
                # A picture may be binary. `Workspace.write` restores the escaped bytes.
                data = (root / picture).read_bytes()
                texts[f"manual/pictures/{picture}"] = data.decode(errors="surrogateescape")
    menu = toctree([f"manual/{part.name}" for part in parts], ":caption: Manual")
    return texts | {"lists/manual_menu.md": menu}


def adapt_links(
    text: str, path: str, names: dict[str, str], source_url: str
) -> tuple[str, list[str]]:
    """Rewrite a file's links for the site. Return the new text and the paths of its pictures."""
    pictures = []

    def adapt(link: re.Match[str]) -> str:
        if link["code"]:
            return link[0]
        target = urlsplit(link["target"])
        if target.scheme or not target.path:  # another site, or a section of this page
            return link[0]
        linked = posixpath.normpath(posixpath.join(posixpath.dirname(path), target.path))
        fragment = f"#{target.fragment}" if target.fragment else ""
        if link["image"]:
            pictures.append(linked)
            return f"![{link['text']}](pictures/{linked})"
        if linked in names:
            return f"[{link['text']}]({names[linked]}.md{fragment})"
        if linked in (f"notebooks/{page.file_name}" for page in PAGES.values()):
            return f"[{link['text']}](../{posixpath.basename(linked)})"
        if linked.startswith("docs/") and linked.endswith(".md"):
            return link[0]  # a missing page, which Sphinx reports
        if source_url:
            return f"[{link['text']}]({source_url.rstrip('/')}/{linked}{fragment})"
        # There is nothing to link to, so name the file, unless the text already names some code.
        return link["text"] if "`" in link["text"] else f"{link['text']} (`{linked}`)"

    return LINK.sub(adapt, text), pictures


def part_page(part: contents.Part) -> str:
    """Return the page that introduces a part and lists its pages."""
    rows = []
    for name, summary in part.summaries.items():
        row = f"- **{{doc}}`{name}`**"
        if summary:
            row += f": {summary}."
        rows.append(row)
    menu = toctree(list(part.summaries))
    return "\n\n".join([f"# {part.title}", part.purpose, "\n".join(rows), menu])


def toctree(names: list[str], *options: str) -> str:
    """Return the directive that adds pages to the menu."""
    return "\n".join(["```{toctree}", ":hidden:", *options, "", *names, "```", ""])
