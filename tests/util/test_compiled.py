"""The compiled core: when it is used, and what the compiler is given."""

import os
import subprocess
import sys
from dataclasses import fields, replace
from importlib.machinery import EXTENSION_SUFFIXES
from types import ModuleType

import pytest

from learnetcd.etcd.raft import entry, transfer
from learnetcd.etcd.store_v2 import event_json
from learnetcd.stepping.simulator import machine
from learnetcd.stepping.simulator.invariants import stores
from learnetcd.util import compiled
from tests.support.paths import ROOT


@pytest.fixture
def build_folder(tmp_path, monkeypatch):
    """A source of one page, and a folder for what was compiled from it."""
    source_file = tmp_path / "etcd/page.py"
    source_file.parent.mkdir()
    source_file.write_text("x = 1")
    monkeypatch.setattr(compiled, "SOURCE", tmp_path)
    (tmp_path / "stamp").write_text(compiled.source_digest())
    os.utime(source_file, (1, 1))
    return tmp_path


def test_a_changed_source_file_makes_the_compiled_core_stale(build_folder):
    assert compiled.is_current(build_folder)
    (build_folder / "etcd/page.py").write_text("x = 2")
    os.utime(build_folder / "stamp", (2, 2))
    assert not compiled.is_current(build_folder)


def test_a_newer_mtime_alone_does_not_make_the_compiled_core_stale(build_folder):
    os.utime(build_folder / "stamp", (0, 0))
    assert compiled.is_current(build_folder)
    assert (build_folder / "stamp").stat().st_mtime > 1, "the digest need not be compared next time"


@pytest.mark.parametrize(
    ("switch", "warning"),
    [("", "learnetcd: the compiled core is out of date, so the plain source"), ("0", "")],
)
def test_a_stale_compiled_core_never_runs_and_a_variable_disables_it(tmp_path, switch, warning):
    package = tmp_path / "learnetcd_compiled"
    package.mkdir()
    for name in ("__init__.py", "stamp", f"learnetcd__mypyc{EXTENSION_SUFFIXES[0]}"):
        (package / name).write_text("")
    os.utime(package / "stamp", (0, 0))
    result = subprocess.run(
        [sys.executable, "-m", "learnetcd", "--version"],
        env={**os.environ, "PYTHONPATH": str(tmp_path), compiled.ENV_VARIABLE: switch},
        capture_output=True,
        text=True,
        check=True,
    )
    assert result.stdout.endswith("(plain source)\n")
    assert result.stderr.startswith(warning)
    assert bool(result.stderr) == bool(warning)


@pytest.fixture
def rewrite(monkeypatch):
    """Write a page out, and run it."""
    monkeypatch.syspath_prepend(ROOT / "packaging")
    import compiled_helpers
    import expand_dataclasses

    monkeypatch.setitem(sys.modules, "learnetcd_compiled", compiled_helpers)

    def rewrite_and_run(plain: ModuleType) -> ModuleType:
        module = ModuleType("written")
        monkeypatch.setitem(sys.modules, "written", module)
        parsed = expand_dataclasses.Source(ROOT).load_module(plain.__name__)
        exec(expand_dataclasses.expand_module(parsed), vars(module))
        return module

    return rewrite_and_run


def test_constants_are_final_and_keep_their_values(rewrite):
    module = rewrite(machine)
    assert {"NORMAL_RATE", "DISK", "TIMER", "GATES"} <= {*module.__annotations__}
    names = [name for name in vars(machine) if name.isupper()]
    assert [getattr(module, name) for name in names] == [getattr(machine, name) for name in names]


def test_a_rewritten_invariant_forks_all_its_state_and_shares_none(rewrite):
    module = rewrite(stores)
    assert "fork" in vars(module.StoreConsistency)
    original = module.StoreConsistency()
    original.checked, original.last_checked[1] = 7, (2, 3)
    original.leased[1, b"x"] = b"x"
    fork = original.fork()
    assert fork.leased is not original.leased
    assert list(vars(fork).pop("leased")) == list(vars(original).pop("leased"))
    assert vars(fork) == vars(original)
    assert fork.last_checked is not original.last_checked


def test_a_type_check_for_float_is_not_rewritten_like_an_annotation(rewrite):
    assert rewrite(event_json).encode_value([1, 8e-05]) == "[1,0.00008]"


def test_a_rewritten_dataclass_behaves_like_the_original(rewrite):
    module = rewrite(entry)
    ours, theirs = entry.HardState(3, vote=2), module.HardState(3, vote=2)
    assert "__dataclass_params__" not in vars(module.HardState), "Python did not write it"
    assert (repr(theirs), hash(theirs)) == (repr(ours), hash(ours))
    assert theirs == module.HardState(3, 2) != replace(theirs, commit_index=1)
    assert [field.name for field in fields(theirs)] == [field.name for field in fields(ours)]
    assert [field.default for field in fields(theirs)] == [0, 0, 0]


def test_each_module_listed_for_compilation_exists(monkeypatch):
    """A page that has moved would stay in plain Python, and only the speed would tell."""
    monkeypatch.syspath_prepend(ROOT / "packaging")
    from compile import COMPILED, EXCLUDED

    named = (COMPILED + EXCLUDED).split()
    assert [name for name in named if not any(ROOT.glob(f"learnetcd/{name}.py"))] == []


@pytest.fixture
def build(monkeypatch):
    """The build script."""
    monkeypatch.syspath_prepend(ROOT / "packaging")
    import compile

    return compile


def test_every_pattern_of_the_rewriter_matches_the_source(build):
    assert build.unmatched_patterns(build.parse_modules().values()) == []


def test_the_build_stops_and_names_a_pattern_that_no_longer_matches(build, monkeypatch, tmp_path):
    import expand_dataclasses

    monkeypatch.setitem(expand_dataclasses.REPLACEMENTS, r"^class Renamed\(Gone\):", "")
    monkeypatch.setattr(expand_dataclasses, "SET_BY_TESTS", {"FRAME_INTERVAL", "REMOVED_CONSTANT"})
    with pytest.raises(SystemExit, match=r"(?s)class Renamed.*REMOVED_CONSTANT") as stopped:
        build.write_copies(tmp_path)
    assert "FRAME_INTERVAL" not in str(stopped.value)
    assert list(tmp_path.iterdir()) == []


def test_a_function_that_engine_1_replaces_is_called_through_a_variable(rewrite):
    """The compiler would call a function directly, and ignore its replacement."""
    module = rewrite(transfer)
    assert "must_postpone_takeover" in module.__annotations__
    assert module.must_postpone_takeover.__name__ != "must_postpone_takeover"
    assert module.handle_timeout_now.__name__ == "handle_timeout_now"
