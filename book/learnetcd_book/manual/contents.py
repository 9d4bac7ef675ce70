"""The manual's parts, and the files that they consist of.

Every Markdown file in `docs/` becomes a page. To choose its part, add it to `PARTS`; until then, it
is listed under "More pages". `make stored` writes the same list into `docs/README.md`.
"""

import posixpath
from dataclasses import dataclass
from pathlib import Path

from learnetcd.errors import UserError
from learnetcd.util.extras import REPOSITORY_ROOT

INSTALLED_FOLDER = "learnetcd_manual"
"""Where a wheel has the files, next to the packages (`packaging/build_hook.py`)."""
INDEX = "docs/README.md"


@dataclass(frozen=True, slots=True)
class Part:
    """A group of pages for one kind of reader."""

    name: str
    """The name of its own page."""
    title: str
    purpose: str
    summaries: dict[str, str]
    """What each of its pages covers, by the page's name."""


PARTS = (
    Part(
        "tutorials",
        "Start here",
        "Read these from start to end.",
        {
            "getting-started": "what learnetcd is, and how to start",
            "README": "all pages of the manual, and learnetcd's own terms",
            "tutorial": "an election, a write, a fault, a snapshot and a hook, in 25 minutes",
            "tiny": "run, read and change the smallest complete etcd",
            "kubernetes": "follow kubectl through etcd, in a recording or on a real control plane",
        },
    ),
    Part(
        "how-to",
        "Learning and teaching",
        "These pages use simulated clusters.",
        {
            "installing": "install from a clone, a git URL or a wheel",
            "using-the-screen": "step, rewind and break a cluster in the terminal",
            "prompt": "type etcdctl commands at a cluster, and repair incidents",
            "scenes": "play the prepared runs, and write your own",
            "log-tables": "ask whether some logs can happen, who can win, and what can be lost",
            "lessons": "take the course, and keep your work",
            "notebooks": "solve exercises and script clusters in Jupyter",
            "python": "step, observe and break a cluster from a program, with hooks",
            "your-client": "find the fault that breaks your own lock, election or watch loop",
            "examples": "a view of your own, a property test, a load balancer and a plain driver",
            "teaching": "give and write lectures",
            "syllabus": "plan a unit of two or six weeks",
            "grading": "hand out assignments, and grade a class",
            "publishing": "build the website and the PDF, and host them",
        },
    ),
    Part(
        "running",
        "Running real members",
        "These pages use real processes, ports and files.",
        {
            "server": "run, monitor and record members",
            "clients": "use the command-line clients, the Python client, and recipes such as locks",
            "security": "set up TLS, users and roles",
            "data-files": "look inside the data directory of your own etcd",
        },
    ),
    Part(
        "reference",
        "Reference",
        "Look up what you can rely on.",
        {
            "commands/index": "every command and option",
            "../api": "the public Python interface",
            "../error_messages": "why a member won't start, and what its warnings mean",
            "tiny-checks": "what its simulator runs, and what its checks prove",
            "limits": "the largest files, share codes and tables that learnetcd reads",
            "differences": "where learnetcd deliberately differs from etcd",
            "compatibility": "what keeps working in later versions, and the file formats",
            "performance": "speed and memory use, compared with etcd",
            "changelog": "what is new, and how to upgrade",
            "upgrading": "checks for lost data, and other steps after an earlier version",
            "reporting-a-vulnerability": "what to report, and how",
        },
    ),
    Part(
        "explanation",
        "Changing learnetcd",
        "These pages are for contributors, and for readers of the source.",
        {
            "contributing": "set up a clone, run the tests, and follow the style",
            "architecture": "the packages, their layers, and where to find what",
            "tour": "follow a put and a restart, function by function",
            "decisions": "the reasons for the design",
            "verification": "what each check proves, and how to read a failure",
            "writing-a-chapter": "add a chapter with exercises",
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
    """Return the parts, and one more if some pages belong to none of them."""
    listed = {name for part in PARTS for name in part.summaries}
    others = {name: "" for name in page_names(root).values() if name not in listed}
    if not others:
        return PARTS
    return (*PARTS, Part("more", "More pages", purpose="", summaries=others))


def index(root: Path) -> str:
    """Return the lists of `docs/README.md`. They omit the pages that only the site has."""
    paths = {name: path for path, name in page_names(root).items() if path != INDEX}
    sections = []
    for part in parts(root):
        items = [
            f"- {_link(root, name, paths[name])}: {summary}."
            for name, summary in part.summaries.items()
            if name in paths
        ]
        sections += [f"## {part.title}", "\n".join(items)]
    return "\n\n".join(sections)


def _link(root: Path, name: str, path: str) -> str:
    heading = (root / path).read_text("utf-8").partition("\n")[0]
    title = TITLES.get(name, heading.removeprefix("# "))
    return f"[{title}]({posixpath.relpath(path, 'docs')})"
