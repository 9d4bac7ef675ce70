"""Snapshot files: `snapshot save` and `restore`, and the bytes that other commands read."""

from hashlib import sha256
from typing import TYPE_CHECKING

from learnetcd.errors import UserError
from learnetcd.etcd.etcdctl.call import Call
from learnetcd.etcd.storage import backend
from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.prompt.cluster import endpoints, startup
from learnetcd.stepping.prompt.shell.context import Context
from learnetcd.stepping.prompt.shell.file_system import WAL, FileError, Inode, Stored, Tree
from learnetcd.stepping.prompt.shell.scheduler import Steps
from learnetcd.stepping.simulator.decisions import RemoveFile, RestoreBackup, SaveBackup
from learnetcd.stepping.simulator.disks import files
from learnetcd.stepping.simulator.disks.database_file import database_sizes
from learnetcd.stepping.simulator.world import World
from learnetcd.util.text import text_to_bytes

if TYPE_CHECKING:
    from learnetcd.stepping.prompt.cluster.simulated_host import SimulatedHost


def read(context: Context, name: str) -> bytes:
    """The contents of a file. A snapshot is in etcd's format."""
    tree = context.tree()
    try:
        content = tree.inodes[tree.require(name)].content
    except FileError as error:
        raise UserError(f"open {name}: {str(error).lower()}") from None
    if content is None:
        raise UserError(f"{name} is a directory. A member's database is its member/snap/db.")
    if isinstance(content, Stored):
        if content.part == WAL:
            return b"WAL"
        return _serialize(context.scheduler.world, content)
    return text_to_bytes(content.text)


def size(world: World, file: Stored) -> int:
    """The size of a snapshot, or of a member's database as `endpoint status` reports it."""
    member = files.user_of(world, file.path)
    if world.alive(member):
        total, _in_use = database_sizes(world.member(member))
        return total
    found = files.find(world, file.path)
    if isinstance(found, files.DataDirectory) and found.database.size:
        return found.database.size
    return len(_serialize(world, file))


def _serialize(world: World, file: Stored) -> bytes:
    found = files.find(world, file.database)
    assert isinstance(found, files.Backup), "the tree lists only what the world has"
    database = backend.serialize_store(found.store)
    if found.has_checksum:
        return database + sha256(database).digest()
    return database


def save(host: SimulatedHost, call: Call) -> None:
    """Serve `snapshot save`. Without `--endpoints`, the leader is asked."""
    from learnetcd.etcd.etcdctl.v3.commands import snapshot

    scheduler = host.connection.scheduler
    context = host.context
    name = call.arguments[0]
    if not host.has_default_endpoints:
        snapshot.check_one_endpoint(call)
    deadline = round(1000 * (host.now() + call.settings.total_timeout))

    def receive() -> Steps[None]:
        members = [endpoints.member_at(endpoint) for endpoint in call.settings.endpoints]
        first_running = next(filter(scheduler.world.alive, members), members[0])
        member = host.preferred_member() or first_running
        path = _check_target(context.tree(), name)
        yield from host.connection.reach(member, deadline)
        yield from host.connection.decide(member, SaveBackup(member, context.world_path(path)))
        tree = context.tree()
        tree.put(path, Inode(tree.inodes[path].content, 0o600))
        yield from tree.commit()

    host.perform(receive)
    host.write(f"Snapshot saved at {call.arguments[0]}\n")


def _check_target(tree: Tree, name: str) -> str:
    """Return the path at which a snapshot can be saved, or raise etcdctl's error."""
    try:
        path = tree.locate(name)
    except FileError as error:
        reason = f"open {name}.part: {str(error).lower()}"
        raise UserError(f"could not open {name}.part ({reason})") from None
    if tree.is_folder(name) or name.endswith("/"):
        raise UserError(f'"{name}" is not a regular file: name a file such as backup.db')
    old = tree.inodes.get(path)
    if old and isinstance(old.content, Stored) and old.content.part:
        raise UserError("saving over a member's own file is not simulated")
    return path


def restore(host: SimulatedHost, call: Call) -> None:
    """Serve `snapshot restore`."""
    from learnetcd.etcd.etcdctl.v3.commands.restore import plan_restore

    scheduler = host.connection.scheduler
    plan = plan_restore(call, is_lenient=False)
    path = host.context.world_path(plan.folder)

    def write() -> Steps[None]:
        tree = host.context.tree()
        backup = tree.inodes[tree.require(call.arguments[0])].content
        assert isinstance(backup, Stored), "`plan_restore` has read it as a database"
        source = backup.database
        if not tree.is_vacant(plan.folder):
            raise UserError(f'data-dir "{plan.folder}" not empty or could not be read')
        urls = [member.peer_urls[0] for member in plan.members]
        cluster_id, voters = startup.new_cluster(scheduler, urls, plan.token)
        # The digits of a cluster of only the local member are the number of that member.
        _, member = startup.new_cluster(scheduler, plan.local_member.peer_urls[:1], plan.token)
        bump = call.number("bump-revision")
        owner = files.user_of(scheduler.world, source.removesuffix(files.DATABASE))
        is_in_use = scheduler.world.alive(owner)
        if is_in_use:  # its disk may lack the latest commit index, so restore a fresh snapshot
            source = f"{path}.part"
            yield from scheduler.decide(SaveBackup(owner, source))
        yield from scheduler.decide(RestoreBackup(member, source, path, cluster_id, voters, bump))
        if is_in_use:
            yield from scheduler.decide(RemoveFile(source))
        name = member_name(member) if len(urls) > 1 else "MEMBER"
        start = f"start {name} --data-dir {path}"
        first = "To use it,"
        if scheduler.world.alive_ids:
            first = "Stop the old members, and then"
        host.context.hint(f"Restored into {path}. {first} `{start}`.")

    host.perform(write)


VERBS = {"snapshot save": save, "snapshot restore": restore}
