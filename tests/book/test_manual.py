"""The manual's source. `test_book.py` checks the pages that Sphinx builds from it."""

import re
import shutil
from pathlib import Path
from urllib.parse import urlsplit

import pytest

from learnetcd.cli import main
from learnetcd.cli.differences import differences
from learnetcd.errors import UserError
from learnetcd.etcd.raft.broken_rules import BROKEN_RULES
from learnetcd.stepping.simulator.invariants.checker import catalogue
from learnetcd.stepping.simulator.language import conditions, scene_commands
from learnetcd.views.controller.keys import GROUPS, KEYS
from learnetcd_book.manual import command_reference, contents, source_links, tables
from learnetcd_book.manual.pages import LINK, adapt_links, manual_pages
from learnetcd_book.workspace import Workspace
from tests.support.paths import ROOT


@pytest.fixture
def root(tmp_path: Path) -> Path:
    """The files as a wheel installs them."""
    folder = tmp_path / contents.INSTALLED_FOLDER
    shutil.copytree(ROOT / "docs", folder / "docs")
    (folder / "examples").mkdir()
    for path in contents.OUTSIDE_DOCS:
        shutil.copy(ROOT / path, folder / path)
    return folder


def test_a_page_that_no_part_lists_is_still_in_the_menu(root: Path):
    (root / "docs/new-topic.md").write_text("# A new topic\n")
    pages = manual_pages(root)
    assert pages["manual/new-topic.md"].endswith("# A new topic\n")
    assert "\nnew-topic\n" in pages["manual/more.md"]
    assert "manual/more" in pages["lists/manual_menu.md"]


def test_every_page_belongs_to_a_part():
    assert contents.parts(ROOT) == contents.PARTS


def test_the_pages_list_everything_that_the_code_has():
    pages = manual_pages(ROOT)
    for form in (*scene_commands.FORMS, *conditions.FORMS):
        row = f"| `{form.example}` | {form.meaning} |".replace("1|23", "1\\|23")
        assert row in pages["manual/scenes.md"].splitlines()
    for key in KEYS:
        if key.group in GROUPS and key.label not in tables.MEMBER_KEYS:
            assert f"| `{key.label}` | {key.help} |" in pages["manual/using-the-screen.md"]
    assert "| `1` to `7` | select that member |" in pages["manual/using-the-screen.md"]
    for each in catalogue():
        row = f"| {each.id} | {each.title} | {each.sentence} | {each.citation} |"
        assert row in pages["manual/verification.md"]
    for name in BROKEN_RULES:
        assert f"| `{name}` | " in pages["manual/verification.md"]
    assert pages["manual/differences.md"].count("\n- `") == len(list(differences()))


def test_a_picture_is_copied_byte_for_byte(root: Path, tmp_path: Path):
    data = b"\x89PNG\r\n\x1a\n\xff"
    (root / "docs/photo.png").write_bytes(data)
    (root / "docs/new-topic.md").write_text("# A new topic\n\n![A photo](photo.png)\n")
    Workspace(tmp_path).write(manual_pages(root))
    assert (tmp_path / "manual/pictures/docs/photo.png").read_bytes() == data


def test_an_installed_wheel_has_its_own_copy(root: Path, monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setattr(contents, "REPOSITORY_ROOT", root.parent)
    assert contents.find_root() == root
    shutil.rmtree(root / "docs")
    with pytest.raises(UserError, match="Reinstall learnetcd"):
        contents.find_root()


@pytest.mark.parametrize(
    ("written", "source_url", "expected"),
    [
        ("[TLS](security.md#tls)", "", "[TLS](security.md#tls)"),
        ("[report](../SECURITY.md)", "", "[report](reporting-a-vulnerability.md)"),
        ("![A cluster](stage.svg)", "", "![A cluster](pictures/docs/stage.svg)"),
        ("[`log.py`](../learnetcd/log.py)", "", "`log.py`"),
        ("[the log](../learnetcd/log.py)", "", "the log (`learnetcd/log.py`)"),
        ("[the log](../a/log.py)", "https://x.test/y/", "[the log](https://x.test/y/a/log.py)"),
        ("[gone](missing.md)", "", "[gone](missing.md)"),
        ("`calls[0](../x)`", "", "`calls[0](../x)`"),
        ("```\ncalls[0](x)\n```", "", "```\ncalls[0](x)\n```"),
    ],
)
def test_links_are_adapted_and_code_is_not(written: str, source_url: str, expected: str):
    names = contents.page_names(ROOT)
    assert adapt_links(written, "docs/server.md", names, source_url)[0] == expected


def test_the_command_reference_has_subcommands_verbs_and_options():
    pages = command_reference.reference_pages()
    for name, text in {
        "tui": "`--scene NAME`\n: start with this scene",
        "check": "## check swarm",
        "lesson": "## lesson hint",
        "serve": "--quota-backend-bytes",
        "etcdctl": "## etcdctl lease grant",
        "etcdutl": "--bump-revision",
        "ctl": "## ctl cluster-health",
        "tiny": "--trace",
    }.items():
        assert text in pages[f"manual/commands/{name}.md"]


def test_a_source_url_must_be_a_web_address(capsys: pytest.CaptureFixture[str]):
    with pytest.raises(SystemExit):
        main(["site", "out", "--source-url", "github"])
    assert "expected an http:// or https:// address" in capsys.readouterr().err


def test_the_generated_tables_are_committed_and_current():
    found = []
    for path in ROOT.glob("docs/*.md"):
        text = path.read_text("utf-8")
        found += tables.MARKED_TABLE.findall(text)
        assert tables.update_tables(text) == text, f"{path.name}: run `make stored`"
    assert sorted(found) == sorted(tables.TABLES)


def anchors_of(page):
    headings = re.findall(r"^#+ (.*)", page.read_text("utf-8"), re.M)
    return {re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-") for heading in headings}


READMES = [f"{folder}/README.md" for folder in ("book", "lectures", "lessons", "tests", "tui")]


@pytest.mark.parametrize("path", sorted({"README.md", *READMES, *contents.page_names(ROOT)}))
def test_every_link_leads_to_a_file_and_a_heading(path):
    page = ROOT / path
    for link in LINK.finditer(page.read_text("utf-8")):
        if link["code"] or (target := urlsplit(link["target"])).scheme:
            continue
        linked = page.parent / target.path if target.path else page
        assert linked.exists(), link[0]
        if target.fragment and not source_links.SOURCE_LINK.fullmatch(link[0]):
            assert target.fragment in anchors_of(linked), link[0]


def test_links_into_the_source_lead_to_their_definitions():
    for path in ROOT.glob("docs/*.md"):
        text = path.read_text("utf-8")
        assert source_links.update_links(text) == text, f"{path.name}: run `make stored`"


def test_a_link_into_the_source_follows_its_definition():
    link = "[`replication.propose`](../learnetcd/etcd/raft/replication.py#L{})"
    lines = (ROOT / "learnetcd/etcd/raft/replication.py").read_text("utf-8").splitlines()
    (line,) = (number for number, text in enumerate(lines, 1) if text.startswith("def propose("))
    assert source_links.update_links(link.format(1)) == link.format(line)
    with pytest.raises(UserError, match="no_such_function"):
        source_links.update_links(link.format(1).replace("propose", "no_such_function"))
