"""A copy's store can grow: the fields that it declares reach it, and two projects test that."""

import re
from importlib import import_module

import pytest

from learnetcd import TinyCluster
from learnetcd.cli import check_tiny_projects, main
from learnetcd.client.v3 import get, put
from learnetcd.etcd.wire.rpcpb import kv
from learnetcd.etcd.wire.rpcpb.errors import RpcError
from learnetcd.tiny_grpc.translation import to_request
from learnetcd.tiny_judge import random_runs
from learnetcd.util.edits import register, write_released

STALE = "  # whether a stale answer will do\n"
FIELDS = "v3/api.py", STALE, f'{STALE}    sort_order: str = ""\n    sort_target: str = "KEY"\n'
RETURN = "        return Result(found["
SORT = """\
        names = {"CREATE": "create_revision", "MOD": "mod_revision"}
        name = names.get(request.sort_target, request.sort_target.lower())
        found.sort(key=operator.attrgetter(name), reverse=request.sort_order == "DESCEND")
"""
SORTING = FIELDS, ("v3/store.py", RETURN, SORT + RETURN)
INDEX = """

from bisect import bisect_left, insort

Scanning = Store


class Store(Scanning):
    indexed = None

    def range(self, request):
        if request.revision > self.revision or 0 < request.revision < self.compact_revision:
            return super().range(request)
        if self.indexed is not self.history:
            self.indexed, self.count, self.names, self.versions = self.history, 0, [], {}
        for event in self.history[self.count :]:
            if event.kv.key not in self.versions:
                insort(self.names, event.kv.key)
            self.versions.setdefault(event.kv.key, []).append(event.kv)
        self.count = len(self.history)
        start, end = (bisect_left(self.names, k) for k in (request.keys.start, request.keys.end))
        found = []
        for key in self.names[start:end]:
            seen = [v for v in self.versions[key] if not 0 < request.revision < v.mod_revision]
            found += [v for v in seen[-1:] if v.version]
        return Result(found[: request.limit or None], len(found))

    def txn(self, request):
        try:
            return super().txn(request)
        except RequestError:
            self.indexed = None
            raise
"""


@pytest.fixture
def copy_with(tmp_path, monkeypatch):
    monkeypatch.setattr(random_runs, "RUNS", 5)
    monkeypatch.setattr(check_tiny_projects, "SORTING_RUNS", 5)

    def edit(*edits):
        write_released(tmp_path)
        for name, old, new in edits:
            text = (tmp_path / name).read_text("utf-8")
            assert old in text
            (tmp_path / name).write_text(text.replace(old, new) if old else text + new, "utf-8")
        return tmp_path

    return edit


def check(folder, project):
    return main(["check", "tiny", str(folder), "--scenario", project])


def test_a_declared_field_reaches_the_copy_and_survives_the_log(copy_with):
    api = import_module(f"{register(copy_with(FIELDS))}.v3.api")
    read = kv.RangeRequest(b"a", sort_order=kv.SortOrder.DESCEND)
    request = to_request(api, kv.TxnRequest(success=(kv.RequestOp(read),)))
    assert (request.success[0].sort_order, request.success[0].sort_target) == ("DESCEND", "KEY")
    assert api.decode(api.encode(request)) == request
    with pytest.raises(RpcError, match=r"RangeRequest\.min_mod_revision"):
        to_request(api, kv.RangeRequest(b"a", min_mod_revision=2))


def test_a_copy_with_more_fields_can_still_be_stepped(copy_with):
    cluster = TinyCluster(copy_with(*SORTING), v3=True)
    assert cluster.txn(when=[], then=[put("a", "1"), get("a")])
    assert "txn" in str(cluster)


@pytest.mark.parametrize(
    ("edits", "code", "printed"),
    [
        ((), 1, "has no field `sort_order`"),
        ((FIELDS,), 1, r"get .* --(sort-by|order) \w+\n +etcd: "),
        (SORTING, 0, "sorted reads: no difference"),
    ],
)
def test_the_sorting_project(edits, code, printed, copy_with, capsys):
    assert check(copy_with(*edits), "sorting") == code
    assert re.search(printed, capsys.readouterr().out)


@pytest.mark.parametrize(("speedup", "code"), [(0, 0), (10**6, 1)])
def test_the_index_project_compares_with_its_goal(speedup, code, copy_with, monkeypatch, capsys):
    monkeypatch.setattr(check_tiny_projects, "WRITES", 50)
    monkeypatch.setattr(check_tiny_projects, "SPEEDUP", speedup)
    assert check(copy_with(("v3/store.py", "", INDEX)), "index") == code
    assert "The released store takes" in capsys.readouterr().out


def test_an_index_that_keeps_what_a_transaction_has_undone_fails(copy_with, capsys):
    index = INDEX.replace("            self.indexed = None\n", "")
    assert check(copy_with(("v3/store.py", "", index)), "index") == 1
    assert "put c 1 --lease 7" in capsys.readouterr().out
