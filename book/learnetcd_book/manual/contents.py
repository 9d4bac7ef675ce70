"""The manual's four parts, and the files that they consist of.

Every Markdown file in `docs/` becomes a page. To choose its part, add it to `PARTS`; until then, it
is listed under "More pages".

Source: Daniele Procida, Diátaxis, for the four kinds of documentation.
"""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.extras import REPOSITORY_ROOT

INSTALLED_FOLDER = "learnetcd_manual"
"""Where a wheel has the files, next to the packages (`packaging/build_hook.py`)."""


@dataclass(frozen=True, slots=True)
class Part:
    """One kind of documentation."""

    name: str
    """The name of its own page."""
    title: str
    purpose: str
    summaries: dict[str, str]
    """What each of its pages covers, by the page's name."""


PARTS = (
    Part(
        "tutorials",
        "Tutorials",
        "Follow these from start to end, to see learnetcd work.",
        {
            "getting-started": "install learnetcd, and step through your first cluster",
            "tiny": "run, read and change the smallest complete etcd",
            "kubernetes": "step through the writes of a real control plane",
            "examples": "write a view of your own, a property test and a load balancer",
        },
    ),
    Part(
        "how-to",
        "How-to guides",
        "Use these when you have a particular task.",
        {
            "installing": "install from a clone, a git URL or a wheel, with optional extras",
            "lessons": "take the course, and keep your work",
            "notebooks": "solve exercises and script clusters in Jupyter",
            "python": "step, observe and break a cluster from Python, with hooks",
            "log-tables": "ask whether some logs can happen, who can win, and what can be lost",
            "publishing": "build the book, the PDF and the site, and host them",
            "teaching": "give and write lectures",
            "grading": "hand out assignments, and grade a class",
            "syllabus": "plan a unit of two or six weeks",
            "server": "run, monitor and record real members",
            "data-files": "look inside the files of a real member",
            "security": "set up TLS, users and roles",
            "clients": "use the command-line clients, the Python client, and recipes such as locks",
            "writing-a-chapter": "add a chapter with exercises",
            "contributing": "set up a clone, run the tests, and follow the style",
            "reporting-a-vulnerability": "what to report, and how",
        },
    ),
    Part(
        "reference",
        "Reference",
        "Look up a command, a key, a format or a figure.",
        {
            "commands/index": "every command and option",
            "using-the-screen": "the panes, symbols and keys of the TUI",
            "prompt": "type etcdctl commands at a simulated cluster",
            "scenes": "the prepared scenarios, and the language for writing your own",
            "../api": "the public Python interface",
            "../error_messages": "why a member won't start, and what its warnings mean",
            "limits": "the largest files, share codes and tables that learnetcd reads",
            "differences": "every deliberate difference from etcd",
            "compatibility": "what keeps working in later versions, and the file formats",
            "performance": "speed and memory use, compared with etcd",
            "changelog": "what is new in each version",
        },
    ),
    Part(
        "explanation",
        "Explanation",
        "Read these to understand how learnetcd is built, and why.",
        {
            "architecture": "the packages, the write path, and the modules to read first",
            "decisions": "the reasons for the design",
            "verification": "what each check proves, and how to read a failure",
        },
    ),
)

OUTSIDE_DOCS = {
    "README.md": "getting-started",
    "examples/README.md": "examples",
    "CONTRIBUTING.md": "contributing",
    "SECURITY.md": "reporting-a-vulnerability",
    "CHANGELOG.md": "changelog",
}
"""The names of the pages whose files are not in `docs/`."""

TITLES = {
    "getting-started": "Getting started",
    "reporting-a-vulnerability": "Reporting a vulnerability",
}
"""Titles that replace those of the files, which would be unclear in the menu."""


def find_root() -> Path:
    """Return the folder that contains `docs/`: a clone, or the copy that came with the wheel."""
    for root in (REPOSITORY_ROOT / INSTALLED_FOLDER, REPOSITORY_ROOT):
        if all((root / path).exists() for path in ("docs", *OUTSIDE_DOCS)):
            return root
    raise UserError(
        f"The manual's files are not in {REPOSITORY_ROOT / INSTALLED_FOLDER}. "
        "Reinstall learnetcd from a complete clone, or from a wheel that was built in one."
    )


def page_names(root: Path) -> dict[str, str]:
    """Return the name of each file's page, by the file's path from the root."""
    names = {}
    for file in sorted((root / "docs").rglob("*.md")):
        path = file.relative_to(root / "docs")
        names[f"docs/{path}"] = "-".join(path.with_suffix("").parts)  # `a/b.md` becomes `a-b`
    return names | OUTSIDE_DOCS


def parts(root: Path) -> tuple[Part, ...]:
    """Return the four parts, and a fifth if some pages belong to none of them."""
    listed = {name for part in PARTS for name in part.summaries}
    others = {name: "" for name in page_names(root).values() if name not in listed}
    if not others:
        return PARTS
    return (*PARTS, Part("more", "More pages", purpose="", summaries=others))
