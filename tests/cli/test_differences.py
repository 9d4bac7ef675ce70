"""Every `Differs:` of the sources is listed, with the place where it is said."""

import re
from functools import reduce
from importlib import import_module
from pathlib import Path

import pytest

from learnetcd import cli
from learnetcd.cli.differences import ROOT, Difference, differences, differences_in_module

SOURCE = '''"""A page.

Differs: etcd does one thing,
we the other.

Source: etcd. Differs: said here as well. Read next: `x`.
"""


class Clock:
    """A clock. Differs: in one line."""

    def tick(self):
        # Differs: etcd waits here,
        # we do not.
        return None

    async def tock(self):
        pass  # `Differs:` is only a word here
'''


def test_difference_is_parsed_in_full_with_its_location():
    assert list(differences_in_module("learnetcd.page", SOURCE)) == [
        Difference("learnetcd.page", 3, "etcd does one thing, we the other."),
        Difference("learnetcd.page", 6, "said here as well."),
        Difference("learnetcd.page:Clock", 11, "in one line."),
        Difference("learnetcd.page:Clock.tick", 14, "etcd waits here, we do not."),
    ]


def test_every_differs_marker_is_found():
    """As many as the word is there, beginning a sentence."""
    texts = [path.read_text(encoding="utf-8") for path in ROOT.rglob("*.py")]
    marker_count = sum(len(re.findall(r"(?<!`)\bDiffers: ", text)) for text in texts)
    assert marker_count == len(list(differences())) > 40


@pytest.mark.parametrize(
    "difference", [*differences()], ids=lambda difference: f"{difference.symbol} {difference.line}"
)
def test_each_difference_is_a_sentence_on_an_existing_symbol(difference: Difference):
    module, _, name = difference.symbol.partition(":")
    file = Path(*module.split(".")).with_suffix(".py")
    folder = Path(*module.split("."), "__init__.py")
    assert (ROOT.parent / file).exists() or (ROOT.parent / folder).exists()
    if name:
        assert reduce(getattr, name.split("."), import_module(module)) is not None
    assert difference.sentence.endswith((".", ")"))
    assert len(difference.sentence) > 25


def test_command_lists_all_differences_or_filters_by_word(capsys: pytest.CaptureFixture[str]):
    assert cli.main(["differences"]) == 0
    assert f"{len(list(differences()))} differences." in capsys.readouterr().out
    assert cli.main(["differences", "padding"]) == 0
    output = capsys.readouterr().out
    assert "learnetcd.etcd.storage.record" in output
    assert "learnetcd.etcd.store_v2" not in output
    assert cli.main(["differences", "quaternions"]) == 2
    assert "No difference mentions 'quaternions'" in capsys.readouterr().err


def test_the_markdown_has_every_difference(capsys: pytest.CaptureFixture[str]):
    assert cli.main(["differences", "--markdown"]) == 0
    printed = capsys.readouterr().out
    assert printed.count("\n- [`") == len(list(differences())), "each stands in a chapter"
