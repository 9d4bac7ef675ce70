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
from collections.abc import Callable, Sequence
from functools import wraps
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
    # modules, by their names within the current packages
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
    "verification.patience": "progress",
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
    "server.data": "server.data_directory",
    "server.values": "server.options.flag_values",
    "server.flags": "server.options.flags",
    "server.environment_file": "server.options.environment_file",
    "server.successors": "server.options.replaced_flags",
    "server.sources": "server.options.setting_sources",
    "server.settings": "server.options.settings",
    "server.retention": "server.options.retention",
    "server.configuration": "server.options.configuration",
    "server.help": "server.options.help",
    "server.http_reader": "server.http.reader",
    "server.http_writer": "server.http.writer",
    "server.connection": "server.http.connection",
    "server.poller": "server.http.poller",
    "server.http_server": "server.http.server",
    "server.task_pool": "server.http.task_pool",
    "server.explaining": "server.http.explain_header",
    "server.http_capture": "server.http.capture",
    "server.response_reader": "server.http.response_reader",
    "server.http_client": "server.http.client",
    "server.forward_proxy": "server.http.forward_proxy",
    "server.credentials": "server.secure.credentials",
    "server.tls_errors": "server.secure.tls_errors",
    "server.tls": "server.secure.tls",
    "server.tls_trial": "server.secure.tls_trial",
    "server.tls_settings": "server.secure.tls_settings",
    "server.certificates": "server.secure.certificates",
    "server.passwords": "server.secure.passwords",
    "server.link": "server.transport.link",
    "server.peers": "server.transport.peers",
    "server.discovery": "server.bootstrap.discovery",
    "server.srv": "server.bootstrap.srv",
    "server.resolving": "server.bootstrap.resolving",
    "server.joining": "server.bootstrap.preflight",
    "server.publishing": "server.bootstrap.attributes",
    "server.director": "server.v2proxy.director",
    "server.upstream": "server.v2proxy.upstream",
    "server.proxy": "server.v2proxy.proxy",
    "server.leadership": "server.observe.leadership",
    "server.usage": "server.observe.process_metrics",
    "server.recording": "server.observe.recording",
    "server.log_tail": "server.observe.log_tail",
    "server.trace_fanout": "server.observe.trace_fanout",
    "server.trace_stream": "server.observe.trace_stream",
    "server.attachment": "server.observe.trace_client",
    "server.local_member": "server.local.local_member",
    "server.local_cluster": "server.local.local_cluster",
    "server.tutorial_cluster": "server.local.tutorial_cluster",
    "server.temporary_folder": "server.local.temporary_folder",
    "server.held_tasks": "server.stepped.held_tasks",
    "server.held_folder": "server.stepped.held_folder",
    "server.held_cluster": "server.stepped.held_cluster",
    "server.cluster_thread": "server.stepped.cluster_thread",
    "server.v3.database": "server.database",
    "server.v3.tokens": "server.tokens",
    "server.v3.asking": "server.v3.member_requests",
    "server.v3.queues": "server.v3.lock_service",
    "session.reader": "session.navigation",
    "session.acting": "session.actions",
    "session.looking": "session.queries",
    "session.choosing": "session.next_steps",
    "session.history": "session.run_tree",
    "session.histories": "session.client_histories",
    "session.request_outcomes": "session.build_views.request_outcomes",
    "session.dissector": "session.build_views.dissector",
    "session.marks": "session.build_views.marks",
    "session.keyspace": "session.build_views.keyspace",
    "session.v3_keyspace": "session.build_views.v3_keyspace",
    "session.grpc_exchange": "session.build_views.grpc_exchange",
    "session.exchange": "session.build_views.exchange",
    "session.pictures": "session.build_views.cluster_view",
    "session.narration": "session.build_views.narration",
    "session.subjects": "session.explain.subjects",
    "session.why": "session.explain.why",
    "session.entries": "session.explain.commits",
    "session.votes": "session.explain.votes",
    "session.v3_causes": "session.explain.v3_causes",
    "session.causes": "session.explain.causes",
    "session.origins": "session.explain.origins",
    "session.live_views": "session.real.live_views",
    "session.real_scene": "session.real.real_scene",
    "session.lockstep": "session.real.lockstep",
    "session.live": "session.real.live",
    "session.member_status": "session.real.member_status",
    "session.etcd_status": "session.real.etcd_status",
    "session.remote_events": "session.real.remote_events",
    "session.read_only": "session.real.read_only",
    "session.attached_replay": "session.real.attached_replay",
    "session.attached": "session.real.attached",
    "session.controller.acts.going": "session.controller.acts.stepping",
    "session.controller.acts.talking": "session.controller.acts.requests",
    "session.controller.acts.breaking": "session.controller.acts.faults",
    "simulator.deciding": "simulator.transitions",
    "simulator.moment": "simulator.world_queries",
    "simulator.initial_disk": "simulator.disks.initial_disk",
    "simulator.disk": "simulator.disks.disk",
    "simulator.file_disk": "simulator.disks.file_disk",
    "simulator.disk_faults": "simulator.disks.disk_faults",
    "simulator.conditions": "simulator.language.conditions",
    "simulator.v3_acts": "simulator.language.v3_acts",
    "simulator.account_acts": "simulator.language.account_acts",
    "simulator.acts": "simulator.language.acts",
    "simulator.scenario": "simulator.language.scene_file",
    "simulator.scene_runner": "simulator.language.scene_runner",
    "simulator.library": "simulator.language.library",
    "simulator.linearizability": "simulator.histories.linearizability",
    "simulator.history": "simulator.histories.history",
    "simulator.v3_history": "simulator.histories.v3_history",
    "verification.events": "verification.jepsen_history",
    "verification.mutant": "verification.mutation.mutant",
    "verification.raft_mutants": "verification.mutation.raft_mutants",
    "verification.disk_mutants": "verification.mutation.disk_mutants",
    "verification.store_mutants": "verification.mutation.store_mutants",
    "verification.server_mutants": "verification.mutation.server_mutants",
    "verification.access_mutants": "verification.mutation.access_mutants",
    "verification.v3_mutants": "verification.mutation.v3_mutants",
    "verification.mutants": "verification.mutation.mutants",
    "verification.patching": "verification.mutation.patching",
    "verification.swarm_plans": "verification.random_runs.swarm_plans",
    "verification.v3_requests": "verification.random_runs.v3_requests",
    "verification.random_scheduler": "verification.random_runs.random_scheduler",
    "verification.verdict": "verification.random_runs.verdict",
    "verification.swarm": "verification.random_runs.swarm",
    "verification.disk_model": "verification.crash_points.disk_model",
    "verification.disk_workloads": "verification.crash_points.disk_workloads",
    "verification.crashes": "verification.crash_points.crashes",
    "verification.start_states": "verification.model.start_states",
    "verification.moves": "verification.model.moves",
    "verification.state_key": "verification.model.state_key",
    "verification.model_checker": "verification.model.model_checker",
    "verification.searches": "verification.jobs.searches",
    "verification.findings": "verification.jobs.findings",
    "verification.seeds": "verification.jobs.seeds",
    "verification.child": "verification.jobs.child",
    "verification.pool": "verification.jobs.pool",
    "verification.workers": "verification.jobs.workers",
    "verification.runner": "verification.jobs.runner",
    "verification.progress_line": "progress",
    "ctl.v3.keys": "ctl.v3.commands.keys",
    "ctl.v3.txn": "ctl.v3.commands.txn",
    "ctl.v3.watching": "ctl.v3.commands.watching",
    "ctl.v3.leases": "ctl.v3.commands.leases",
    "ctl.v3.locks": "ctl.v3.commands.locks",
    "ctl.v3.members": "ctl.v3.commands.members",
    "ctl.v3.cluster": "ctl.v3.commands.cluster",
    "ctl.v3.maintenance": "ctl.v3.commands.maintenance",
    "ctl.v3.snapshot": "ctl.v3.commands.snapshot",
    "ctl.v3.restore": "ctl.v3.commands.restore",
    "ctl.v3.accounts": "ctl.v3.commands.accounts",
    "ctl.v3.mirror": "ctl.v3.commands.mirror",
    "ctl.v3.check": "ctl.v3.commands.check",
    "recipes.demo.performance": "recipes.demo.command",
    "widgets.expressions": "widgets.cluster_methods",
    "core.member.v3_words": "core.member.api_v3.v3_words",
    "core.member.v3_request": "core.member.api_v3.v3_request",
    "core.member.v3_clients": "core.member.api_v3.v3_clients",
    "core.member.v3_watching": "core.member.api_v3.v3_watching",
    "core.member.v3_apply": "core.member.api_v3.v3_apply",
}
"""Old and new paths below `learnetcd`. A module may have moved more than once."""

MOVED_IN: dict[str, dict[str, str]] = {
    "learnetcd": MOVED,
    "learnetcd_lectures": {
        "offered": "catalogue",
    },
    "learnetcd_lessons": {
        "glossary": "content.glossary",
        "one_page": "content.merge_sources",
        "chapter": "content.chapter",
        "lesson": "content.lesson",
        "course": "content.course",
        "beliefs": "checks.beliefs",
        "exercise": "checks.exercise",
        "run": "checks.run",
        "goals": "checks.goals",
        "verdict": "checks.verdict",
        "server_commands": "checks.server_commands",
        "servers": "checks.servers",
        "clients": "checks.clients",
        "own_member": "checks.own_member",
        "own_server": "checks.own_server",
        "configurations": "checks.configurations",
        "forming": "checks.cluster_formation",
        "sheet": "grading.answer_sheet",
        "judging": "grading.judging",
        "child": "grading.judge_process",
        "folder": "grading.folder",
        "progress": "grading.progress",
        "gathering": "grading.member_file",
        "results": "grading.results",
        "watching": "terminal.file_watch",
        "output": "terminal.output",
        "filling": "terminal.wrap",
        "telling": "terminal.messages",
        "guiding": "terminal.pages",
        "offered": "terminal.menu",
        "placement": "terminal.placement",
        "strip": "jupyter.rule_comparison",
        "cells": "jupyter.cells",
        "cards": "jupyter.cards",
        "host_form": "jupyter.host_form",
        "notebook": "jupyter.notebook",
        "lab": "jupyter.lab",
        "lint": "authoring.lint",
        "skeleton": "authoring.skeleton",
    },
}
"""The moves within each top-level package."""

RENAMED: dict[str, dict[str, str]] = {
    "core.raft": {"TWINS": "BROKEN_RULES", "Work": "Ready"},
    "core.raft.broken_rules": {"TWINS": "BROKEN_RULES", "Twin": "BrokenRule"},
    "core.raft.overrides": {"Parts": "Overrides"},
    "core.raft.ready": {"Work": "Ready"},
    "core.store.snapshot_json": {"saved": "snapshot_json"},
    "core.wire.protobuf": {"Kind": "FieldKind"},
    "etcd.api.account_changes": {"Said": "JsonObject"},
    "etcd.api.answers": {"told": "answer_response"},
    "etcd.api.auth": {
        "done": "success",
        "everybody": "all_accounts",
        "newest": "after_earlier_writes",
        "said_of": "user_json",
    },
    "etcd.api.keys": {
        "measured": "measured_response",
        "noticed": "piece_for_watcher",
        "what_is_asked": "request_of",
    },
    "etcd.api.members": {
        "answered": "with_cluster_header",
        "decided": "response_to_change",
        "found": "result_of",
        "listed": "list_members",
        "written": "member_json",
    },
    "etcd.peer.streams": {"Kind": "StreamKind"},
    "server.stepped.cluster_thread": {"Reins": "ClusterThread"},
    "server.stepped.held_cluster": {"NobodyInParticular": "OwnClient"},
    "server.http.capture": {"Ear": "Capture", "Overheard": "CapturingConnection"},
    "etcd.api.peer_urls": {"NotUnderstood": "BadRequest"},
    "server.http.response_reader": {"AnswerReader": "ResponseReader"},
    "server.http.forward_proxy": {"NotPassedOn": "ProxyRejected"},
    "server.stepped.held_tasks": {"TaskAtWork": "RunningTask"},
    "server.http.client": {
        "NoAnswer": "NoResponse",
        "NotAsked": "NotConnected",
        "NotBelieved": "HandshakeFailed",
    },
    "server.local.temporary_folder": {"LentFolder": "TemporaryFolder"},
    "server.observe.trace_stream": {"Words": "Formatters"},
    "server.v2proxy.upstream": {"Asker": "Requester"},
    "cli.simulate": {"Teller": "RunPrinter"},
    "server.journal": {"Pen": "LineWriter"},
    "server.member_driver": {"Question": "LocalClient", "Client": "WaitingClient"},
    "server.observe.recording": {"Tape": "InputWriter"},
    "server.secure.tls_errors": {"OfNoUse": "UnusableCertificate"},
    "server.observe.trace_fanout": {"Listening": "TraceFanout"},
    "server.options.flag_values": {"Kind": "ValueKind"},
    "simulator.histories.history": {"Told": "Reply"},
    "simulator.disks.initial_disk": {"Beginning": "InitialDisk"},
    "simulator.histories.linearizability": {
        "Finding": "Linearizable",
        "Verdict": "LinearizabilityResult",
    },
    "simulator.live_recorder": {"Tape": "LiveRecorder"},
    "simulator.world_queries": {
        "last_forgotten": "last_compacted",
        "times_told": "notification_count",
    },
    "simulator.language.scene_runner": {"Stage": "SceneRunner"},
    "session.real.attached_replay": {"RetoldSession": "AttachedReplay"},
    "session.actions": {"Acting": "Actions"},
    "session.navigation": {"Reader": "Navigation"},
    "session.queries": {"Looking": "Queries"},
    "session.controller.controller": {"Desk": "Controller"},
    "session.controller.view_state": {"Answer": "WhyAnswer", "Sight": "ViewState"},
    "session.real.read_only": {"Onlooker": "ReadOnlySession"},
    "session.real.remote_events": {"Hearsay": "RemoteEvents"},
    "session.build_views.request_outcomes": {"Truths": "RequestOutcomes"},
    "session.student_code": {"Own": "StudentCode"},
    "session.student_code.file": {"Own": "StudentCode"},
    "session.student_code.subprocess_run": {"Ended": "ProcessResult"},
    "verification.crash_points.disk_model": {"Ledger": "DiskModel"},
    "verification.crash_points.disk_workloads": {"Life": "Workload"},
    "verification.jepsen_history": {"Outcome": "OperationOutcome"},
    "progress": {"Progress": "ProgressLine"},
    "verification.random_runs.random_scheduler": {"Chaos": "RandomScheduler"},
    "verification.model.start_states": {"Beginning": "StartState"},
    "verification.random_runs.swarm": {"Finding": "SwarmFinding"},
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

RENAMED_ARGUMENTS: dict[str, dict[str, dict[str, str]]] = {
    "core.store.event_json": {"event": {"told": "shown"}},
    "etcd.api.account_changes": {
        name: {"said": "document"} for name in ("text", "texts", "permissions")
    },
    "etcd.api.trace_json": {"line": {"told": "shown"}},
}
"""Old names of arguments, by the new path of the module and the name of the function."""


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
        add_old_names(module)
        # `from learnetcd.api import keys` finds `keys` in its package, without asking the finder.
        for name in (f"learnetcd.{path}" for path in RENAMED if path.startswith("etcd.")):
            if name.rpartition(".")[0] == self._name:
                add_old_names(import_module(name))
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


def add_old_names(module: ModuleType) -> None:
    """Give a module the old names of its contents, and its functions their old arguments."""
    path = module.__name__.removeprefix("learnetcd.")
    offered = getattr(module, "__all__", None)
    for old, new in RENAMED.get(path, {}).items():
        setattr(module, old, getattr(module, new))
        if offered is not None and old not in offered:
            offered.append(old)
    for name, arguments in RENAMED_ARGUMENTS.get(path, {}).items():
        setattr(module, name, with_old_arguments(getattr(module, name), arguments))


def with_old_arguments(
    function: Callable[..., object], renamed: dict[str, str]
) -> Callable[..., object]:
    """Wrap a function so that it also accepts the old names of its arguments."""

    @wraps(function)
    def call(*args: object, **kwargs: object) -> object:
        return function(*args, **{renamed.get(name, name): one for name, one in kwargs.items()})

    return call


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
