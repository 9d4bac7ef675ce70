"""Serving the data directory of a later etcd, without making it unusable for that etcd.

    3.4, 3.5    served as it is
    3.6         served without the v2 API, because etcd panics on a client's v2 request in its log
    3.7         refused, because etcd also panics on the v2 request that publishes a member's name

A directory that learnetcd has already used in such a way still opens, with all its keys.

Source: etcd 3.6 etcdserver/apply_v2.go; etcd 3.7 etcdserver/apply/apply.go.
"""

from dataclasses import replace

from learnetcd.errors import UserError
from learnetcd.etcd.member.command import V2_PREFIX
from learnetcd.etcd.member.namespace import CLIENTS
from learnetcd.etcd.raft.entry import StoredState
from learnetcd.etcd.server import server_log
from learnetcd.etcd.server.options.settings import Settings
from learnetcd.etcd.storage.directory import Directory
from learnetcd.etcd.storage.files import Files
from learnetcd.etcd.storage.versions import (
    NEWEST,
    find_release,
    is_last_written_by_3_7,
    release_name,
)
from learnetcd.etcd.store_v2 import tree
from learnetcd.etcd.store_v2.store import Store


def check_release(files: Files, settings: Settings) -> None:
    """Refuse data in a format that we do not know, or that its etcd would not take back."""
    directory = Directory(settings.data_dir, settings.wal_dir)
    release = find_release(files, directory)
    etcd = release_name(release)
    if release > NEWEST:
        raise UserError(
            f"{settings.data_dir} is from {etcd}, and learnetcd knows the formats up to "
            f"{release_name(NEWEST)}. Nothing was changed. Use {etcd}, or a newer learnetcd."
        )
    if release >= (3, 6) and is_last_written_by_3_7(files, directory, release):
        raise UserError(
            f"{settings.data_dir} is from etcd 3.7, which could not start on it after learnetcd "
            "has used it. Nothing was changed. Run `etcdctl snapshot save FILE` against that etcd, "
            "and serve the result of `learnetcd etcdutl snapshot restore FILE --data-dir=NEW`."
        )


def without_v2_for_3_6(files: Files, settings: Settings, stored: StoredState) -> Settings:
    """Turn the v2 API off on a directory of etcd 3.6, which cannot start after a v2 request."""
    release = find_release(files, Directory(settings.data_dir, settings.wal_dir))
    if release != (3, 6) or has_v2_data(stored):
        return settings
    server_log.info("the v2 API is off, so that etcd 3.6 can still use this data directory")
    return replace(settings, enable_v2=False)


def has_v2_data(stored: StoredState) -> bool:
    """Whether clients have used the v2 API, whose keys must then stay available."""
    store = stored.snapshot.state
    keys = tree.find(store.root, CLIENTS) if isinstance(store, Store) else None
    if isinstance(keys, tree.Directory) and keys.children.count > 0:
        return True
    payloads = [entry.payload for entry in stored.entries if isinstance(entry.payload, bytes)]
    return any(V2_PREFIX.match(payload) and b"/0/" not in payload for payload in payloads)
