"""Old names: programs written for an earlier release of learnetcd keep importing what they need.

    from learnetcd.raft import Raft, TWINS         learnetcd.core.raft, and its BROKEN_RULES
    from learnetcd.own import Voter                learnetcd.session.student_code

Tables map the old names of modules and classes to the current ones. An import finder resolves an
old path to the current module object, so there is never a second copy of a class. Type checkers
find old paths through generated stubs (`packaging/old_path_stubs.py`). Our own code uses only
current names (`tests/test_old_names.py`).

A new package must not take the name of a moved module, or its path would be resolved forever.

Python 3.11 can deadlock when several threads import old paths for the first time at once. Import
first, then start threads.

Source: the Python reference, "The import system".
"""

from __future__ import annotations

import sys
from collections.abc import Sequence
from importlib import import_module
from importlib.abc import Loader, MetaPathFinder
from importlib.machinery import ModuleSpec, SourceFileLoader
from importlib.util import find_spec
from types import CodeType, ModuleType

MOVED = {
    # packages
    "tracing": "core.tracing",
    "store": "core.store",
    "raft": "core.raft",
    "wire": "core.wire",
    "member": "core.member",
    "disk": "etcd.disk",
    "peer": "etcd.peer",
    "api": "etcd.api",
    "runtime": "server",
    "invariants": "simulator.invariants",
    "desk": "session.controller",
    "figures": "session.figures",
    "own": "session.student_code",
    "checking": "verification",
    "survival": "verification.fault_injection",
    "bench": "verification.bench",
    "demo": "recipes.demo",
    "commands": "cli.commands",
    # pages, by their names in the folders of today
    "value": "fast_dataclass",
    "differences": "cli.differences",
    "streams": "cli.streams",
    "core.store.wording": "core.store.event_json",
    "core.store.saved": "core.store.snapshot_json",
    "core.raft.chance": "core.raft.seeded_random",
    "core.raft.twins": "core.raft.broken_rules",
    "core.raft.work": "core.raft.ready",
    "core.raft.parts": "core.raft.overrides",
    "core.raft.promises": "core.raft.send_after_sync",
    "core.wire.straight": "core.wire.codegen",
    "etcd.api.access": "etcd.api.cors",
    "etcd.api.asking": "etcd.api.request_lines",
    "etcd.api.telling": "etcd.api.trace_json",
    "etcd.api.facts": "etcd.api.server_info",
    "etcd.api.pages": "etcd.api.responses",
    "server.listening": "server.trace_fanout",
    "server.overhearing": "server.http_capture",
    "server.reins": "server.cluster_thread",
    "server.mistrust": "server.tls_errors",
    "server.securing": "server.tls_settings",
    "server.lent_folder": "server.temporary_folder",
    "server.article": "server.tutorial_cluster",
    "server.answer_reader": "server.response_reader",
    "server.command": "cli.serve",
    "simulator.beginning": "simulator.initial_disk",
    "simulator.tape": "simulator.live_recorder",
    "simulator.stage": "simulator.scene_runner",
    "simulator.command": "cli.simulate",
    "verification.history": "simulator.history",
    "verification.linearizability": "simulator.linearizability",
    "verification.search": "verification.model_checker",
    "verification.beginnings": "verification.start_states",
    "verification.patience": "verification.progress_line",
    "verification.lives": "verification.disk_workloads",
    "verification.door_mutants": "verification.access_mutants",
    "verification.ledger": "verification.disk_model",
    "verification.chaos": "verification.random_scheduler",
    "verification.plans": "verification.swarm_plans",
    "verification.command": "cli.check",
    "verification.fault_injection.command": "cli.check_cluster",
    "verification.fault_injection.ordeal": "verification.fault_injection.fault_test",
    "verification.fault_injection.book": "verification.fault_injection.client_history",
    "verification.fault_injection.holders": "verification.fault_injection.ttl_clients",
    "verification.fault_injection.queuers": "verification.fault_injection.queue_clients",
    "verification.fault_injection.order": "verification.fault_injection.index_order",
    "verification.fault_injection.judgement": "verification.fault_injection.final_checks",
    "session.student_code.command": "cli.exercise",
    "session.student_code.apart": "session.student_code.subprocess_run",
    "session.student_code.fitting": "session.student_code.adapters",
    "session.student_code.storm": "session.student_code.random_workload",
    "session.controller.desk": "session.controller.controller",
    "session.controller.sight": "session.controller.view_state",
    "session.anatomy": "session.dissector",
    "session.v3_views": "session.views.v3_store",
    "session.signs": "session.symbols",
    "session.truth": "session.request_outcomes",
    "session.hearsay": "session.remote_events",
    "session.onlooking": "session.read_only",
    "session.retold": "session.attached_replay",
    "session.portrait": "session.member_status",
    "session.outline": "session.etcd_status",
    "ctl.command": "cli.ctl",
    "client.asking": "client.failover",
    "widgets.asking": "widgets.prompts",
    "widgets.seat": "widgets.browser_bridge",
    "widgets.told": "widgets.results",
    "recipes.demo.stage": "recipes.demo.demo_runner",
}
"""Old and new paths below `learnetcd`. A module may have moved more than once."""

MOVED_IN: dict[str, dict[str, str]] = {
    "learnetcd": MOVED,
    "learnetcd_lectures": {},
    "learnetcd_lessons": {},
}
"""The moves within each top-level package."""

RENAMED: dict[str, dict[str, str]] = {
    "core.raft": {"TWINS": "BROKEN_RULES", "Work": "Ready"},
    "core.raft.broken_rules": {"TWINS": "BROKEN_RULES", "Twin": "BrokenRule"},
    "core.raft.overrides": {"Parts": "Overrides"},
    "core.raft.ready": {"Work": "Ready"},
    "core.wire.protobuf": {"Kind": "FieldKind"},
    "etcd.peer.streams": {"Kind": "StreamKind"},
    "server.cluster_thread": {"Reins": "ClusterThread"},
    "server.held_cluster": {"NobodyInParticular": "OwnClient"},
    "server.http_capture": {"Ear": "Capture", "Overheard": "CapturingConnection"},
    "server.journal": {"Pen": "LineWriter"},
    "server.member_driver": {"Client": "WaitingClient"},
    "server.recording": {"Tape": "InputWriter"},
    "server.tls_errors": {"OfNoUse": "UnusableCertificate"},
    "server.trace_fanout": {"Listening": "TraceFanout"},
    "server.values": {"Kind": "ValueKind"},
    "simulator.history": {"Told": "Reply"},
    "simulator.initial_disk": {"Beginning": "InitialDisk"},
    "simulator.linearizability": {"Finding": "Linearizable", "Verdict": "LinearizabilityResult"},
    "simulator.live_recorder": {"Tape": "LiveRecorder"},
    "simulator.scene_runner": {"Stage": "SceneRunner"},
    "session.attached_replay": {"RetoldSession": "AttachedReplay"},
    "session.controller.controller": {"Desk": "Controller"},
    "session.controller.view_state": {"Answer": "WhyAnswer", "Sight": "ViewState"},
    "session.read_only": {"Onlooker": "ReadOnlySession"},
    "session.remote_events": {"Hearsay": "RemoteEvents"},
    "session.request_outcomes": {"Truths": "RequestOutcomes"},
    "session.student_code": {"Own": "StudentCode"},
    "session.student_code.file": {"Own": "StudentCode"},
    "session.student_code.subprocess_run": {"Ended": "ProcessResult"},
    "verification.disk_model": {"Ledger": "DiskModel"},
    "verification.disk_workloads": {"Life": "Workload"},
    "verification.events": {"Outcome": "OperationOutcome"},
    "verification.progress_line": {"Progress": "ProgressLine"},
    "verification.random_scheduler": {"Chaos": "RandomScheduler"},
    "verification.start_states": {"Beginning": "StartState"},
    "verification.swarm": {"Finding": "SwarmFinding"},
    "verification.fault_injection.client_history": {"Book": "ClientHistory"},
    "verification.fault_injection.clients": {"Client": "TestClient", "Plain": "KeyClient"},
    "verification.fault_injection.fault_test": {
        "Ordeal": "FaultTest",
        "Outcome": "FaultTestResult",
        "survive": "run_fault_test",
    },
    "verification.fault_injection.members": {
        "Finding": "PromiseBroken",
        "Survivor": "MemberProcess",
    },
    "verification.fault_injection.queue_clients": {"Queuer": "QueueClient"},
    "verification.fault_injection.ttl_clients": {"Holder": "TtlClient"},
    "recipes.demo.demo_runner": {
        "BodyOnTheWay": "DelayedBody",
        "Stage": "DemoRunner",
        "Way": "Link",
    },
    "recipes.demo.guest": {"Beside": "Monitor"},
    "recipes.demo.plays": {"Verdict": "PlayResult"},
    "widgets.browser_bridge": {"Seat": "BrowserBridge"},
    "widgets.results": {"Ended": "RunResult", "Told": "ActResult"},
}
"""Old names of classes and constants, by the new path of their module.

A module that never moved has its old names itself, as `Answer = HttpAnswer`.
"""


def new_path(path: str, package: str = "learnetcd") -> str:
    """The current path of a module within its top-level package."""
    parts = path.split(".")
    for length in range(len(parts), 0, -1):
        if (moved := MOVED_IN[package].get(".".join(parts[:length]))) is not None:
            return new_path(".".join([moved, *parts[length:]]), package)
    return path


class OldPathLoader(Loader):
    """Loads an old path by returning the module at its current path."""

    def __init__(self, path: str, package: str = "learnetcd") -> None:
        """`path` is the current path within `package`."""
        self._name = f"{package}.{path}"

    def create_module(self, spec: ModuleSpec) -> ModuleType:
        """Import the module, and add the old names of its contents."""
        module = import_module(self._name)
        self._spec = module.__spec__
        offered = getattr(module, "__all__", None)
        for old, new in RENAMED.get(self._name.removeprefix("learnetcd."), {}).items():
            setattr(module, old, getattr(module, new))
            if offered is not None and old not in offered:
                offered.append(old)
        return module

    def exec_module(self, module: ModuleType) -> None:
        """Restore the spec, which Python has just replaced. The module has already run."""
        module.__spec__ = self._spec

    def get_code(self, fullname: str) -> CodeType | None:
        """Support `python -m` with an old path."""
        spec = find_spec(self._name)
        assert spec is not None, f"{fullname} leads to {self._name}, which does not exist"
        assert isinstance(spec.loader, SourceFileLoader), "our modules are files"
        return spec.loader.get_code(spec.name)


class OldPathFinder(MetaPathFinder):
    """Finds the old paths in the tables, and no others."""

    def find_spec(
        self, fullname: str, path: Sequence[str] | None = None, target: ModuleType | None = None
    ) -> ModuleSpec | None:
        """Find an old path."""
        package, _, old = fullname.partition(".")
        if package not in MOVED_IN or (new := new_path(old, package)) == old:
            return None
        return ModuleSpec(fullname, OldPathLoader(new, package))


def install() -> None:
    """Put the finder first, since an upgrade may leave empty folders with the old names."""
    sys.meta_path.insert(0, OldPathFinder())


def module_of(name: str) -> ModuleType:
    """Resolve an attribute such as `learnetcd.raft` that was never imported explicitly."""
    if new_path(name) == name:
        raise AttributeError(f"module 'learnetcd' has no attribute {name!r}")
    return import_module(f"learnetcd.{name}")
