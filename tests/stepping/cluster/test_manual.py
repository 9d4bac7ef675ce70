"""The examples and the table of `docs/python.md`."""

import re
from dataclasses import fields

import pytest

from learnetcd import Cluster, events
from learnetcd.stepping.cluster.hooks import EVENT_TYPES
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


@pytest.mark.parametrize("name", EVENT_TYPES)
def test_the_table_describes_an_event(name):
    event_type = EVENT_TYPES[name]
    own_fields = fields(event_type)[len(fields(events.Event)) :]
    names = ", ".join(f"`{field.name}`" for field in own_fields)
    assert f"| `{name}` | {event_type.component} | {names} | {event_type.__doc__} |" in PAGE
