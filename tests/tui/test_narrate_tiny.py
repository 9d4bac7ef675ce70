"""`--narrate` tells the run that the tiny edition's screen would show."""

import subprocess
import sys

import pytest

from learnetcd.views.controller.keys import KEYS
from learnetcd_tui.narrate_tiny import HINT, Narrator
from tests.support.waiting import TIMEOUT_S
from tests.tui.screen_helpers import ELECTION, SMALL, tiny_app
from tests.tui.terminal_user import use


def narrated(*lines, options=()):
    """What follows the opening."""
    output = []
    Narrator(tiny_app(*options), output.append).run(lines)
    return output[output.index(HINT) + 1 :]


def test_each_caption_is_that_of_the_screen():
    async def scenario(user):
        captions = []
        for keys in (*ELECTION, "P enter", "right", "K", "right", "left"):
            await user.type(*keys.split())
            captions.append(str(user.app.state.view.beat.caption))
        return captions

    captions = use(tiny_app(), scenario, SMALL)
    output = narrated(*[""] * len(ELECTION), "P", "right", "K", "→", "left")
    assert [line for line in output if line in captions] == captions


def test_only_the_members_that_change_are_described():
    assert narrated("right")[1:] == ["S2: candidate in term 1."]


def test_a_mistake_is_explained_and_changes_nothing():
    mistakes = ("oops", "P x", "U", "$", "$ put", "/ crash S9", "S", "t", "g xyzzy")
    output = narrated(*mistakes, "right")
    assert output[len(mistakes) :] == narrated("right")
    assert "Add --full." in " ".join(output)


def test_every_key_has_an_answer(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    output = []

    def lines():
        yield from ELECTION
        for key in KEYS:
            if key.label not in ("q", "n", "N"):  # `n` and `N` may run for long
                output.clear()
                yield key.label
                assert output, key

    Narrator(tiny_app(), output.append).run(lines())


@pytest.mark.outside
def test_v3_loads_neither_the_full_member_nor_its_simulator():
    blocked = ("etcd.raft", "etcd.member", "etcd.storage", "etcd.server", "stepping.simulator")
    names = [f"learnetcd.{name}" for name in blocked]
    program = f"import sys; sys.modules.update(dict.fromkeys({names}))\n"
    program += "from learnetcd.cli import main; sys.exit(main(['tui', '--narrate']))"
    finished = subprocess.run(
        [sys.executable, "-c", program],
        input='$ put x 1\n$ txn\nmod("x") = "1"\n\nput x 2\n\nget x\n\n??\n',
        capture_output=True,
        text=True,
        check=False,
        timeout=TIMEOUT_S,
    )
    assert finished.returncode == 0, finished.stderr
    assert "store is at revision 2" in finished.stdout
    assert "transaction fails" in finished.stdout


def test_a_commands_output_is_told_once_also_when_a_lock_passes_on():
    lines = ("$ set /a brew", "$ lock db", "$ lock db", "/ End Client 1")
    output = narrated(*lines, options=("--members", "1"))
    assert output.count("brew") == 1
    holders = [line.partition(":")[0] for line in output if "lock db: db/" in line]
    assert holders == ["Client 1's lock db", "Client 2's lock db"]
