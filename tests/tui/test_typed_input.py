"""What a user types into prompts and lists: editing keys, `~`, and the terms of the field."""

from pathlib import Path

import pytest

from learnetcd.cli import entry_point
from learnetcd.stepping.session.session import Session
from learnetcd.stepping.simulator.language.library import scene_names
from learnetcd.stepping.simulator.language.scene_index import TERMS
from learnetcd.views.controller.controller import Controller
from learnetcd.views.controller.glossary import ALIASES, GLOSSARY, SEE_ALSO
from learnetcd.views.controller.lists import LISTS
from learnetcd_tui.app.application import Application
from learnetcd_tui.dialogs.list_dialog import ListDialog
from learnetcd_tui.narrate import narrate
from tests.tui.terminal_user import use


def narrated(*lines: str) -> str:
    output: list[str] = []
    narrate(Controller(Session.open()), lines, output.append)
    return "\n".join(output)


EDITS = {
    "left 2": "x=1 ttl:2|5",
    "ctrl+w": "x=1 |",
    "ctrl+w ctrl+w ctrl+w": "|",
    "home left delete y": "y|=1 ttl:5",
    "ctrl+a ctrl+right ctrl+k": "x=1|",
    "ctrl+left backspace": "x=1|ttl:5",
    "ctrl+left ctrl+u ctrl+e right": "ttl:5|",
    "alt+b ctrl+b alt+d": "x=1|",
    "ctrl+a ctrl+f ctrl+d": "x|1 ttl:5",
}
"""What keys make of the line `x=1 ttl:5`. The bar is the cursor."""


@pytest.mark.parametrize("opener", ["P", "$"])
def test_a_line_has_the_editing_keys_of_a_shell(opener: str):
    async def scenario(user):
        await user.type(opener)
        field = user.app.focused
        for keys, line in EDITS.items():
            field.set_text("x=1 ttl:5")
            await user.type(*keys.split())
            cursor = field.cursor_position
            assert f"{field.value[:cursor]}|{field.value[cursor:]}" == line, keys

    use(Application(Controller(Session.open(api="v3")), animates=False), scenario, (80, 24))


@pytest.mark.parametrize(
    ("line", "message"),
    [
        ("P x=1 ttl=5", "Did you mean 'ttl:5'?"),
        ("P y 5", "Did you mean 'y=5'?"),
        ("P S2 y=5", "Leave out 'S2'"),
        ("P x=1 ttl:99999999999", "must be from"),
        ("G x quorum now", "Unexpected 'now'"),
        ("G x --prefix quorum", "Unexpected '--prefix'"),
        ("Z pause 2", "Did you mean 'pause S2'?"),
        ("Z timer -5", "must be from"),
        ("Z skew 99999999", "must be from"),
        ("Z run 999999 s", "must be from"),
        ("c put s2 k=1", "Did you mean 'v3 put S2 k=1'?"),
    ],
)
def test_prompt_rejects_mistyped_input_instead_of_misreading_it(line: str, message: str):
    assert message in narrated(line)


@pytest.mark.parametrize(("api", "result"), [("v2", "refused"), ("v3", "done else:")])
def test_a_put_takes_a_comment_and_conditions(api, result):
    controller = Controller(Session.open(api=api))
    controller.session.act("elect S1")
    for text in ("x=1 # first", "x=2 prev_value:1", "x=3 prev_value:1"):
        controller.do("put", text)
        controller.session.act("settle")
    assert controller.session.run_until(f"S1 applied x=2 and c3 {result}", 0).came_true


def test_a_tilde_is_the_home_folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setenv("HOME", str(tmp_path))
    (tmp_path / "mine.txt").write_text("claim: It is so.\n\nelect S3\n", "utf-8")
    output = narrated("n", "w ~/a.recording", "o ~/a.recording", "S ~/mine.txt")
    assert "Saved: " in output
    assert "At step 2 of branch" in output
    assert "At step 0 of branch ~/mine.txt." in output
    assert "already exists" in narrated("w ~/a.recording")
    assert Session.load("~/a.recording").view().step > 0
    assert entry_point.main(["simulate", "~/mine.txt", "--record=~/b.recording"]) == 0
    assert (tmp_path / "b.recording").is_file()


@pytest.mark.parametrize(
    ("kind", "typed", "first"),
    [
        ("scenes", "figure 8", "fig8"),
        ("scenes", "fig. 8", "fig8"),
        ("scenes", "Split-Brain", "cut-leader"),
        ("scenes", "noop", "fig8-etcd"),
        ("scenes", "§5.4.2", "fig8"),
        ("glossary", "no-op", "no-op entry"),
        ("glossary", "no op", "no-op entry"),
        ("glossary", "split brain", "split brain"),
        ("glossary", "append entries", "AppendEntries"),
        ("glossary", "fencing number", "fencing token"),
    ],
)
def test_common_raft_terms_find_their_entry(kind: str, typed: str, first: str):
    picker = ListDialog(kind, LISTS[kind].rows(Controller(Session.open())))
    assert first in [row.name for row in picker.find(typed)[:5]]


def test_the_terms_are_found_without_a_screen_too():
    assert "fig8-etcd" in narrated("S figure 8")
    assert GLOSSARY["no-op"] in narrated("g empty entry")


def test_renamed_glossary_term_is_found_by_its_old_name():
    for alias, headword in ALIASES.items():
        assert alias in GLOSSARY
        assert GLOSSARY[alias] == dict(GLOSSARY)[headword]


def test_the_search_indexes_refer_only_to_existing_entries():
    assert {name for names in TERMS.values() for name in names} <= set(scene_names())
    assert {name for names in SEE_ALSO.values() for name in names} <= set(GLOSSARY)


def test_a_command_runs_as_it_was_typed_pasted_or_recalled():
    lines = ["put\xa0a\xa01", "put b 'x\u3000y\tz\x1b[2J'"]
    controller = Controller(Session.open())

    async def scenario(user):
        await user.type("$")
        for line in lines:
            await user.paste(line)
            assert "\x1b" not in user.screen
            await user.type("enter")
        assert list(controller.prompt.history) == lines
        await user.type("up", "\u3000")
        assert user.app.focused.value == lines[-1] + "\u3000"

    use(Application(controller), scenario)


def test_a_transaction_pasted_with_its_headings_runs_only_one_branch():
    controller = Controller(Session.open())

    async def scenario(user):
        await user.type("$")
        await user.paste(
            'txn -i\r\rcompares:\rversion("tea") = "0"\r\rsuccess requests (get, put, del):\r'
            "put tea new\r\rfailure requests (get, put, del):\rput tea old\r\rget tea\r"
        )

    use(Application(controller), scenario)
    printed = [line.text for line in controller.prompt.lines() if line.kind == "output"]
    assert printed[-5:] == ["SUCCESS", "", "OK", "tea", "new"]


def test_a_pasted_value_keeps_its_full_width_space():
    controller = Controller(Session.open())

    async def scenario(user):
        await user.type("P")
        await user.paste("名字=张\u3000三")
        await user.type("enter")

    use(Application(controller), scenario)
    (record,) = controller.session.history.timeline.world.clients.latest(1)
    assert record.request.message.value.decode() == "张\u3000三"


def test_a_full_width_equals_sign_is_named():
    assert "full-width equals sign. Type 名字=张三" in narrated("P 名字\uff1d张三")
