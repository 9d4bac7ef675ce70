"""The sources, executed in private modules whose imports of `os` and `trio` lead to the simulation.

All members of a run share `raft`, `store`, `codec` and the modules that define further messages, so
that those can be compared. Each start executes the other modules again, as a new process would.
The released ones keep no state, so unless one of the others has been edited, all are shared.
"""

import builtins
import sys
from collections.abc import Awaitable, Callable, Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager, suppress
from copy import copy
from dataclasses import is_dataclass, replace
from functools import cache, lru_cache, partial
from inspect import isclass
from itertools import count
from pathlib import Path
from types import ModuleType, SimpleNamespace
from typing import Any, get_type_hints

from learnetcd.tiny import raft as our_raft
from learnetcd.tiny_stepper.simulator.loading.imports import PACKAGE, is_own_folder, local_name
from learnetcd.tiny_stepper.simulator.loading.sources import (
    FOLDER,
    Sources,
    compile_text,
    methods_of,
)
from learnetcd.tiny_stepper.simulator.outside.log_handlers import hidden_process
from learnetcd.tiny_stepper.simulator.system.disk import current_disk
from learnetcd.tiny_stepper.simulator.system.files import open_anywhere
from learnetcd.tiny_stepper.simulator.system.hiding import unless_hidden
from learnetcd.tiny_stepper.simulator.system.paths import SimulatedPath
from learnetcd.tiny_stepper.simulator.system.stand_ins import StandIns
from learnetcd.util.edits import released_texts

HANDLERS = ("serve_connection", "handle_peer", "handle_client")

type Handler = Callable[..., Awaitable[None]]

_package_numbers = count()


def peer_url(name: str) -> str:
    """The simulator's URLs are only labels. Nothing ever connects to one."""
    return f"http://{name.lower()}:2380"


def client_url(name: str) -> str:
    """What a member publishes."""
    return f"http://{name.lower()}:2379"


def _global_of(given: type | None, name: str) -> Any:  # noqa: ANN401 (any global)
    """What a name means to a class's methods, or None."""
    found = (method.__globals__.get(name) for method in methods_of(given))
    return next(filter(None, found), None)


def _dataclasses_of(given: type | None) -> dict[str, type]:
    """The dataclasses that a class's methods can see. Those of a base class take precedence."""
    found: dict[str, type] = {}
    for method in methods_of(given):
        for name, value in list(method.__globals__.items()):
            if isclass(value) and is_dataclass(value):
                found.setdefault(name, value)
    return found


@lru_cache(maxsize=1024)
def _locate(name: str, level: int, importer: str, raft_path: str) -> tuple[Path, str | None]:
    """The folder in which an import looks, and what it calls the module there."""
    folder = Path(raft_path).parent
    if FOLDER in Path(importer).parents:  # ours stands in for a module that the copy lacks
        folder = FOLDER
    return folder, local_name(name, level, Path(importer), folder)


class _Package:
    """The folder as a package, which executes each of its modules when that is first used."""

    def __init__(self, import_local: Callable[[str, Sequence[str]], object]) -> None:
        self._import_local = import_local

    def __getattr__(self, name: str) -> object:
        return getattr(self._import_local("", [name]), name)


class Modules:
    """One execution of the sources. Its attributes, such as `wal`, are the modules."""

    def __init__(self, sources: Sources, seed: int) -> None:
        self._sources = sources
        self._stand_ins = StandIns(seed)
        self._package = f"tiny_run_{next(_package_numbers)}"
        self._modules: dict[str, Any] = {}
        self._top = SimpleNamespace()
        self.raft_class: Any = None
        self.member_class: Any = None
        self.missing_handlers: list[str] = []
        self.saved_vote = ""
        """The last vote among the records that a new member has recovered."""

    def load(self) -> None:
        """Execute the modules, and make them share their messages with the given classes."""
        sources = self._sources
        self.raft = self._module("raft")
        self.store = self._module("store")
        self._given_raft = sources.raft or _global_of(sources.member, "Raft")
        raft_class = self._given_raft or self.raft.Raft
        if sources.raft or sources.member:
            # `case RequestVote()` matches only the very class that the method refers to.
            vars(self.raft).update(_dataclasses_of(raft_class))
            if body := _global_of(raft_class, "Body"):  # a whole member's questions extend it
                self.raft.Body = body
            shared = _dataclasses_of(sources.member)
            vars(self.store).update(
                {name: shared[name] for name in shared & vars(self.store).keys()}
            )
        for name in ("Record", "Body", "Message", "HardState", "Entry", "Snapshot"):
            vars(self.raft).setdefault(name, getattr(our_raft, name))
        self.codec = self._module("codec")
        self.codec.get_type_hints = cache(get_type_hints)  # it takes most of the codec's time
        if sources.is_whole:
            self.api = self._module("v3.api")
            self.transport = self._module("cluster.transport")
            self._module("v3.messages")
            for name in "member", "wal":  # those have imported them only for their annotations
                del sys.modules[self._modules.pop(name).__name__]
        # A given class is put into the module `member`, where recovery must not see it.
        is_shared = sources.own_modules.issubset(self._modules) and not sources.member
        trial = self if is_shared else self.fork()  # report now what no member could import
        try:
            # Hidden code creates no file, so only a member can tell whether one is missing.
            with hidden_process(), suppress(FileNotFoundError):
                trial.load_process()
                trial.load_server()
        finally:
            if not is_shared:
                trial.unload()
        self.missing_handlers = trial.missing_handlers

    def fork(self) -> Modules:
        """A copy with the modules that all members share."""
        fork = copy(self)
        fork._package = f"{self._package}_{next(_package_numbers)}"
        fork._modules = dict(self._modules)
        fork._top = SimpleNamespace()
        return fork

    def remember_decoding(self) -> None:
        """Decode each record only once, in this fork and its forks, which then share the result."""
        decode = getattr(self.codec, "decode", None)
        if decode is None:
            return
        cached = lru_cache(maxsize=1024)(decode)

        def decode_once(data: object, *arguments: object, **options: object) -> object:
            if isinstance(data, bytes) and not (arguments or options):
                return cached(data)
            return decode(data, *arguments, **options)

        self._modules["codec"] = SimpleNamespace(**vars(self.codec) | {"decode": decode_once})
        self._modules.pop("wal", None)  # it may have imported the other function

    def load_process(self) -> None:
        """Execute what a member needs, and use any classes that were given."""
        self._load_core()
        self.raft_class = self._given_raft or self.raft_class
        self.member_class = self._sources.member or self.member_class
        if self._sources.is_whole:  # `Etcd` extends that class, and must know its ticks
            tick = _global_of(self.member_class, "Tick") or self.member.Tick
            vars(self.member).update(Member=self.member_class, Tick=tick)
            self.member_class = self._module("etcd").Etcd

    def load_for_recovery(self) -> None:
        """Execute only what it takes to read a disk.

        A program's own classes may record their instances, so they must see no others. A whole
        member recovers its Raft as the core does, and its stores would take ever longer to fill.
        """
        self._load_core()
        if self._sources.is_whole:
            methods = {"apply_committed": lambda _self: None}
            self.member_class = type("Member", (self.member_class,), methods)

    def _load_core(self) -> None:
        self.wal = self._module("wal")
        self.member = self._module("member")
        self.raft_class = getattr(self.member, "Raft", None)
        self.member_class = self.member.Member

    def load_server(self) -> None:
        """Execute the server. Ours stands in for one whose handlers have other names."""
        self.server = self._module("server")
        self.missing_handlers = [name for name in HANDLERS if not hasattr(self.server, name)]
        if self.missing_handlers:
            text = released_texts()["server.py"]
            self.server = self._execute("our_server", str(FOLDER / "server.py"), text)
        if self._sources.is_whole:
            self._routes = self._module("routes")

    def client_handler(self, member: object) -> Handler:
        """What serves a member's client port."""
        if self._sources.is_whole:
            return partial(self._routes.handle_client, member)
        return partial(self.server.handle_client, member, "")

    def peer_handler(self, member: object) -> Handler:
        """What serves its peer port. No simulated member asks for a report."""
        if self._sources.is_whole:
            return partial(self._routes.handle_peer, member, None)
        return partial(self.server.handle_peer, member)

    def v3_program(self) -> tuple[ModuleType, type, type, ModuleType, ModuleType]:
        """What `learnetcd.tiny_grpc` needs, as `__main__.py` passes it."""
        members, backup = self._module("cluster.members"), self._module("cluster.backup")
        return self.api, self._module("v3.order").Query, self.store.EtcdError, members, backup

    def new_state(self) -> Any:  # noqa: ANN401 (a copy's class)
        """Construct a whole member's state machine."""
        return self._module("state").State()

    def found(self, names: Sequence[str], token: str, state: Any) -> tuple[int, object]:  # noqa: ANN401 (a copy's class)
        """Return a new cluster's ID, and the snapshot with which each founder's WAL begins."""
        urls = {name: peer_url(name) for name in names}
        found = self._module("cluster.bootstrap").found
        us, snapshot = found([*urls.values()], urls[names[0]], token, state)
        # A founder's ID is its name, so that Code shows what the picture does. The founders count
        # as published, or every run would begin with an entry for each.
        state.roster.urls = urls
        for name in names:
            state.roster.publish(name, name, [client_url(name)])
        return us.cluster_id, replace(snapshot, data=state.snapshot())

    def join(self, cluster_id: int, member_id: str, url: str) -> object:
        """Return the snapshot with which an added member's WAL begins."""
        bootstrap = self._module("cluster.bootstrap")
        _, snapshot = bootstrap.join(url, [bootstrap.Report(cluster_id, 0, {member_id: url}, [])])
        return snapshot

    def unload(self) -> None:
        """Let Python free the modules."""
        for module in self._modules.values():
            if module.__name__.startswith(f"{self._package}:"):
                sys.modules.pop(module.__name__, None)

    @contextmanager
    def snapshot_due(self) -> Iterator[None]:
        """For a block, make a snapshot due at once, and let it replace all its entries."""
        namespaces = [vars(module) for module in self._modules.values()]
        namespaces += [method.__globals__ for method in methods_of(self.member_class)]
        with ExitStack() as restore:
            for names in namespaces:
                for name, value in ("SNAPSHOT_COUNT", 1), ("CATCH_UP_ENTRIES", 0):
                    if name in names:
                        restore.callback(names.__setitem__, name, names[name])
                        names[name] = value
            yield

    def new_tick(self) -> object:
        """Construct the input of a member's timer."""
        return (_global_of(self.member_class, "Tick") or self.member.Tick)()

    def new_wal(self) -> Any:  # noqa: ANN401 (a student's class)
        """Open the WAL on the current disk."""
        return self.wal.Wal(SimulatedPath(current_disk.get().home.removeprefix("/")))

    def new_member(self, name: str, who: Sequence[object], *arguments: object) -> Any:  # noqa: ANN401 (a student's class)
        """Construct a member and its WAL on the current disk. It prints as its name.

        `who` has the arguments before the WAL: a name and the peers, or else an identity.
        """
        wal = self.new_wal()
        named = type(self.member_class.__name__, (self.member_class,), {"__repr__": lambda _: name})
        with ExitStack() as restore:

            def new_raft(*raft_arguments: object, **options: object) -> object:
                restore.close()  # Raft's own code may use the name too
                return self._new_raft(*raft_arguments, **options)

            # `Member` has no argument for its Raft, so change what the name means while it starts.
            for method in methods_of(self.member_class):
                names = method.__globals__
                if method.__name__ == "__init__" and "Raft" in names:
                    restore.callback(names.__setitem__, "Raft", names["Raft"])
                    names["Raft"] = new_raft
            return named(*who, wal, *arguments)

    def _new_raft(self, *arguments: object, **options: object) -> object:
        """Construct a Raft. Before the lab's second stage it has no log, which `Member` needs."""
        match arguments:
            case [_, _, list(saved), *_]:
                for record in saved:
                    self.saved_vote = getattr(record, "voted_for", self.saved_vote)
        raft = self.raft_class(*arguments, **options)
        if not hasattr(raft, "log"):
            raft.log = our_raft.Log()
        try:
            raft.log.after(raft.log.snapshot.index)
        except NotImplementedError:
            raft.log.after = lambda _index: []
        return raft

    def _module(self, name: str) -> Any:  # noqa: ANN401 (a module of any content)
        if name not in self._sources.paths:
            raise ModuleNotFoundError(f"the folder has no {name.replace('.', '/')}.py")
        if name not in self._modules:
            path = self._sources.paths[name]
            self._execute(name, path, self._sources.texts[path])
        return self._modules[name]

    def _execute(self, name: str, path: str, text: str) -> ModuleType:
        module = self._modules[name] = ModuleType(f"{self._package}:{name}")
        sys.modules[module.__name__] = module  # `dataclass` looks it up
        own_builtins = vars(builtins) | {
            "__import__": self._import,
            "open": open_anywhere,
            "print": unless_hidden(print),
        }
        vars(module).update(__file__=path, __builtins__=own_builtins)
        exec(compile_text(text, path), vars(module))
        sources = self._sources
        constants = {
            "SNAPSHOT_COUNT": sources.snapshot_count,
            "MAX_ENTRIES": sources.max_entries,
            "TICK_SECONDS": sources.tick_ms and sources.tick_ms / 1000,
            "ELECTION_TICKS": sources.election_ticks,
        }
        for constant, value in constants.items():
            if value and constant in vars(module):
                vars(module)[constant] = value
        if sources.snapshot_count and "CATCH_UP_ENTRIES" in vars(module):
            vars(module)["CATCH_UP_ENTRIES"] = 0  # or a short run would never use its snapshot
        return module

    def _import(
        self,
        name: str,
        importer: Mapping[str, Any] | None = None,
        _locals: object = None,
        names: Sequence[str] | None = (),
        level: int = 0,
    ) -> object:
        """The modules' `__import__`."""
        file = (importer or {}).get("__file__", "")
        folder, local = _locate(name, level, file, self._sources.paths["raft"])
        if local is not None:
            module = self._import_local(local, names or ())
            return module if names else self._top_package(name, module)
        if level:
            raise ImportError("attempted relative import beyond the folder")
        if name == "learnetcd" and names and "tiny" in names and is_own_folder(folder):
            real = __import__(name, fromlist=names)
            found = {each: getattr(real, each) for each in names}
            return SimpleNamespace(**found | {"tiny": _Package(self._import_local)})
        package, _, _ = name.partition(".")
        stand_in = self._stand_ins.module(name if names else package)
        if stand_in and self._stand_ins.module(name):
            return stand_in
        real = __import__(name, fromlist=names or ())
        return stand_in or real

    def _import_local(self, name: str, names: Sequence[str]) -> object:
        """A module of the folder. If it is a package, it has those `names` that are its modules."""
        paths = self._sources.paths
        prefix = f"{name}." if name else ""
        found = {each: self._module(prefix + each) for each in names if prefix + each in paths}
        if not found:
            return self._module(name or PACKAGE)
        for other in names:
            if other not in found:
                found[other] = getattr(self._module(name or PACKAGE), other)
        return SimpleNamespace(**found)

    def _top_package(self, name: str, module: object) -> object:
        """What `import mine.config` binds to `mine`. It also leads to the earlier imports."""
        top = parent = self._top
        *path, last = name.split(".")
        if not path:
            return module
        for part in path[1:]:
            parent = vars(parent).setdefault(part, SimpleNamespace())
        setattr(parent, last, module)
        return top
