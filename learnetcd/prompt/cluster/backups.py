"""Snapshot files and data directories: `snapshot save` and `restore`, `ls`, `cp`, `mv` and `rm`.

These files belong to the world (`learnetcd.simulator.files`), and text files to the shell. A path
is only a name, so any directory can be used without creating it.
"""

from __future__ import annotations

from fnmatch import fnmatchcase
from functools import partial
from hashlib import sha256
from posixpath import basename
from typing import TYPE_CHECKING

from learnetcd.core.tracing import member_name
from learnetcd.ctl.call import Call
from learnetcd.errors import UserError
from learnetcd.etcd.disk import backend
from learnetcd.prompt.cluster import endpoints, startup
from learnetcd.prompt.cluster.endpoints import clean_path
from learnetcd.prompt.shell.context import Builtin, Context
from learnetcd.prompt.shell.scheduler import Steps
from learnetcd.prompt.shell.streams import Pipe
from learnetcd.prompt.shell.utilities import UsageError, parse_options
from learnetcd.simulator import files
from learnetcd.simulator.decisions import CopyFile, RemoveFile, RestoreBackup, SaveBackup
from learnetcd.text import text_to_bytes

if TYPE_CHECKING:
    from learnetcd.prompt.cluster.etcdctl import SimulatedHost


def read(context: Context, name: str) -> bytes:
    """The contents of a file. A snapshot is in etcd's format."""
    found = files.find(context.scheduler.world, clean_path(name))
    if isinstance(found, files.Backup):
        database = backend.serialize_store(found.store)
        return database + sha256(database).digest() * found.has_checksum
    if found:
        raise UserError(f"{name} is a directory. A member's database is its member/snap/db.")
    if name not in context.files:
        raise UserError(f"open {name}: no such file or directory")
    return text_to_bytes(context.files[name].text)


def save(host: SimulatedHost, call: Call) -> None:
    """Serve `snapshot save`. Without `--endpoints`, the leader is asked."""
    from learnetcd.ctl.v3.commands import snapshot

    scheduler, path = host.connection.scheduler, clean_path(call.arguments[0])
    if not host.has_default_endpoints:
        snapshot.check_one_endpoint(call)
    deadline = round(1000 * (host.now() + call.settings.total_timeout))

    def receive() -> Steps[None]:
        members = [endpoints.member_at(endpoint) for endpoint in call.settings.endpoints]
        member = host.preferred_member() or max(members, key=scheduler.world.alive)
        if _is_folder(host.context, path) or path == ".":
            raise UserError(f'"{path}" is not a regular file: name a file such as backup.db')
        yield from host.connection.reach(member, deadline)
        yield from host.connection.decide(member, SaveBackup(member, path))

    host.perform(receive)
    host.write(f"Snapshot saved at {call.arguments[0]}\n")


def restore(host: SimulatedHost, call: Call) -> None:
    """Serve `snapshot restore`."""
    from learnetcd.ctl.v3.commands.restore import plan_restore

    scheduler, source = host.connection.scheduler, clean_path(call.arguments[0])
    plan = plan_restore(call)
    path = clean_path(plan.folder)

    def write() -> Steps[None]:
        if files.find(scheduler.world, path) or path == ".":
            raise UserError(f'data-dir "{plan.folder}" not empty or could not be read')
        urls = [member.peer_urls[0] for member in plan.members]
        cluster_id, voters = startup.new_cluster(scheduler, urls, plan.token)
        _, member = startup.new_cluster(scheduler, plan.local_member.peer_urls[:1], plan.token)
        bump = call.number("bump-revision")
        yield from scheduler.decide(RestoreBackup(member, source, path, cluster_id, voters, bump))
        start = f"start {member_name(member)} --data-dir {path}"
        first = "Stop the old members, and then" if scheduler.world.alive_ids else "To use it,"
        host.context.hint(f"Restored into {path}. {first} `{start}`.")

    host.perform(write)


VERBS = {"snapshot save": save, "snapshot restore": restore}


def _is_folder(context: Context, path: str) -> bool:
    return isinstance(files.find(context.scheduler.world, path), files.DataDirectory)


def _matches(context: Context, name: str) -> list[str]:
    """The files that a name or a pattern stands for."""
    world, path = context.scheduler.world, clean_path(name)
    if path.endswith(files.DATABASE) and files.find(world, path):
        return [path]
    return [one for one in sorted({*files.paths(world), *context.files}) if fnmatchcase(one, path)]


def _ls(context: Context, arguments: list[str]) -> int:
    options, names = parse_options("ls", arguments, "adhlrt1")
    for name in names or ["."]:
        found = _matches(context, "*" if clean_path(name) == "." else name)
        found = found or _matches(context, f"{name}/db")
        if not (found := found or _matches(context, f"{clean_path(name)}/?*")) and names:
            raise UsageError(f"cannot access '{name}': No such file or directory")
        for path in found:
            is_folder = _is_folder(context, path)
            if "l" in options:
                mode, size = ("drwx", 4096) if is_folder else ("-rw-", len(read(context, path)))
                context.stdout.write(f"{mode}------ etcd etcd {size:8} ")
            is_listed = is_folder and path == clean_path(name) and "d" not in options
            context.stdout.write(f"{path}{files.DATABASE if is_listed else ''}\n")
    return 0


def _rm(context: Context, arguments: list[str]) -> Steps[int]:
    options, names = parse_options("rm", arguments, "frRv")
    for name in names or [""]:
        if not (found := _matches(context, name)) and "f" not in options:
            raise UsageError(f"cannot remove '{name}': No such file or directory", 1)
        for path in found:
            if _is_folder(context, path) and not {"r", "R"} & {*options}:
                raise UsageError(f"cannot remove '{name}': Is a directory", 1)
            yield from _remove(context, path)
    return 0


def _remove(context: Context, path: str) -> Steps[None]:
    world = context.scheduler.world
    if path.endswith(files.DATABASE) and path not in world.files:
        raise UsageError("a data directory can be removed or moved only as a whole here", 1)
    if world.alive(member := files.user_of(world, path)):
        context.hint(f"{member_name(member)} was running on {path}, so it has crashed.")
    if context.files.pop(path, None) is None:
        yield from context.scheduler.decide(RemoveFile(path))


def _copy(name: str, context: Context, arguments: list[str]) -> Steps[int]:
    options, names = parse_options(name, arguments, "afprRv")
    if len(names) != 2:
        raise UsageError(f"expected two names, as in `{name} S1.etcd S1.old`", 1)
    world, source, target = context.scheduler.world, clean_path(names[0]), clean_path(names[1])
    if names[1].endswith("/") or target in (".", "/tmp"):
        target = clean_path(f"{target}/{basename(source)}")
    found = files.find(world, source)
    if found is None and source not in context.files:
        raise UsageError(f"cannot stat '{names[0]}': No such file or directory", 1)
    if name == "cp" and _is_folder(context, source) and not {*"arR"} & {*options}:
        raise UsageError(f"-r not specified; omitting directory '{names[0]}'", 1)
    if source == target or target.endswith(files.DATABASE) or _is_folder(context, target):
        raise UsageError(f"cannot overwrite '{names[1]}': remove it, or choose another name", 1)
    if found is None:
        context.files[target] = Pipe(context.files[source].text, is_closed=True)
    else:
        yield from context.scheduler.decide(CopyFile(source, target))
    if name == "mv":
        yield from _remove(context, source)
    return 0


COMMANDS: dict[str, Builtin] = {
    "ls": _ls,
    "rm": _rm,
    **{name: partial(_copy, name) for name in ("cp", "mv")},
    **dict.fromkeys(("mkdir", "chown", "chmod"), lambda context, arguments: 0),
}
