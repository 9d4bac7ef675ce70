"""A verb that reads a misspelled flag fails, instead of getting the default."""

import re

import pytest

from learnetcd.etcd.etcdctl import line
from learnetcd.etcd.etcdctl.call import Call
from learnetcd.etcd.etcdctl.client import EndpointClient
from learnetcd.etcd.etcdctl.v3 import line as v3_line
from tests.support.paths import ROOT


@pytest.fixture
def call():
    settings = line.settings({}, {})
    return Call(settings, {}, (), EndpointClient(settings), {}, v3_line.CTL.name)


@pytest.mark.parametrize("read", [Call.bool_flag, Call.number, Call.text])
def test_reading_an_undeclared_flag_fails(call, read):
    with pytest.raises(AssertionError, match="prefixx"):
        read(call, "prefixx")


def test_every_flag_that_the_source_reads_is_declared(call):
    source = "".join(path.read_text() for path in (ROOT / "learnetcd").rglob("*.py"))
    names = re.findall(r'call\.(?:bool_flag|number|text)\("([^"]+)"\)', source)
    assert "prefix" in names
    assert not any(call.bool_flag(name) for name in names)
