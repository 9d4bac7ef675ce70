"""The examples and the table of `docs/python.md`."""

import re
from dataclasses import fields
from functools import partial

import pytest

from learnetcd import Cluster, TinyCluster, UserError, events
from learnetcd.hooks.hooks import EVENT_TYPES
from learnetcd.tiny import member
from tests.support.paths import ROOT

PAGE = (ROOT / "docs/python.md").read_text(encoding="utf-8")


def examples():
    for section in re.split(r"^#+ ", PAGE, flags=re.M):
        for code in re.findall(r"```python\n(.*?)```", section, re.S):
            marks = [pytest.mark.outside] if "LiveCluster" in code else []
            yield pytest.param(code, id=section.partition("\n")[0], marks=marks)


@pytest.mark.parametrize("code", list(examples()))
def test_an_example_runs_as_written(code):
    exec(code, {"Cluster": Cluster, "events": events})


POWER_CUT = "Crash between a write and its fsync"
TINY_EDITS = {
    "A cluster in Python": ("import Cluster", "import TinyCluster as Cluster"),
    POWER_CUT: ('get("x") == "2"', 'get("x") == "1"'),
    "Measure many runs": ("range(100)", "range(2)"),
}
V3_ONLY = {"Write only if a key has not changed", "Watch a lease expire"}
FULL_EDITION_ONLY = {"Add a learner, and promote it"}
UNRELATED = ("from_scene", "run_program", "LiveCluster", "profile=", "v3=True")
RECIPES = {
    example.id: code
    for example in examples()
    for code in example.values
    if not any(word in code for word in UNRELATED)
}


@pytest.mark.parametrize("title", RECIPES)
def test_an_example_runs_on_the_tiny_edition_or_says_what_to_use(title):
    code = RECIPES[title].replace(*TINY_EDITS.get(title, ("", "")))
    variables = {"Cluster": TinyCluster, "events": events}
    if title in FULL_EDITION_ONLY:
        with pytest.raises(UserError, match="full edition"):
            exec(code, variables)
    elif title in V3_ONLY:
        with pytest.raises(UserError, match="v3=True"):
            exec(code, variables)
        exec(code, {**variables, "Cluster": partial(TinyCluster, v3=True)})
    else:
        exec(code, variables)
        assert variables["Cluster"] is TinyCluster


def test_the_write_survives_if_a_tiny_leader_sends_before_it_saves():
    class Hasty(member.Member):
        async def save_records(self):
            if self.raft.role == "leader":
                self.send_messages()
            await super().save_records()

    exec(RECIPES[POWER_CUT], {"Cluster": partial(TinyCluster, member=Hasty), "events": events})


@pytest.mark.parametrize("name", EVENT_TYPES)
def test_the_table_describes_an_event(name):
    event_type = EVENT_TYPES[name]
    own_fields = fields(event_type)[len(fields(events.Event)) :]
    names = ", ".join(f"`{field.name}`" for field in own_fields)
    assert f"| `{name}` | {event_type.component} | {names} | {event_type.__doc__} |" in PAGE
