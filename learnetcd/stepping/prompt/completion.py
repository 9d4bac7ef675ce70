"""Completion at the prompt: etcdctl's verbs and flags, and the cluster's keys and leases."""

import re
import shlex

from learnetcd.etcd.etcdctl.v3 import completion
from learnetcd.etcd.etcdctl.v3.commands import keys
from learnetcd.etcd.etcdctl.v3.programs import ETCDCTL, ETCDUTL
from learnetcd.etcd.etcdctl.v3.settings import FORMATS
from learnetcd.etcd.tracing import member_name
from learnetcd.etcd.wire.rpcpb.kv import RangeRequest
from learnetcd.stepping.prompt.cluster import endpoints, etcdctl_lines, faults
from learnetcd.stepping.prompt.shell.file_system import Tree
from learnetcd.stepping.simulator.world import World
from learnetcd.util.text import bytes_to_text, text_to_bytes

OPERATOR_COMMANDS = ("logs", "curl", "ps", "ls", "stop", "start", "etcdutl")
SHELL_COMMANDS = ("sleep", "jobs", "kill", "clear", "help", *faults.VERBS)
# Each `_ARGUMENT` pattern matches a command whose last word is of that kind. Except for files, its
# group is the part of the word that has been typed.
LEASE_ARGUMENT = re.compile(
    r"(?:--lease[= ]|lease (?:revoke|timetolive|keep-alive) (?:-\S+ )*)(\w*)$"
)
MEMBER_COMMANDS = "|".join((*faults.MEMBER_VERBS, "stop", "start", "logs", "journalctl -u"))
MEMBER_ARGUMENT = re.compile(rf"(?:^(?:{MEMBER_COMMANDS}) |--endpoints[= ])(\w*)$")
FILE_ARGUMENT = re.compile(
    r"^(sudo )?(ls|rm|mv|cp|cd|du|cat|sha256sum|mkdir|vim?|nano) "
    r"|snapshot (save|status|restore) \S*$| /(etc|var|opt)/\S*$"
)
FORMAT_ARGUMENT = re.compile(r"(?:-w|--write-out)[= ](\w*)$")


def complete(text: str, world: World, tree: Tree) -> tuple[str, ...]:
    """Return the whole lines that complete the last word of `text`."""
    command = re.split(r"[;|&(]", text)[-1].lstrip()
    start, words = _candidates(command, world, tree)
    before = text.removesuffix(start)
    return tuple(before + word for word in words if word.startswith(start))


def _candidates(command: str, world: World, tree: Tree) -> tuple[str, list[str]]:
    """The unfinished end of a command, and the words that are possible in its place."""
    last_word = command.rpartition(" ")[2]
    if found := LEASE_ARGUMENT.search(command):
        return found[1], _leases(world)
    if found := MEMBER_ARGUMENT.search(command):
        return found[1], [member_name(member) for member in world.member_ids]
    if command.startswith("curl "):
        return last_word.removeprefix("http://"), _urls(world)
    if FILE_ARGUMENT.search(command) and not last_word.startswith("-"):
        return last_word, _files(tree, last_word)
    if command.startswith("etcdutl "):
        line = command.removeprefix("etcdutl ")
        return last_word, completion.candidates(line, {}, ETCDUTL, lambda flags, key: [])
    if found := FORMAT_ARGUMENT.search(command):
        return found[1], list(FORMATS)
    return last_word, _etcdctl_words(command, world)


def _leases(world: World) -> list[str]:
    store = endpoints.latest_store(world)
    if store is None:
        return []
    return [f"{lease.ID:016x}" for lease in store.leases.all()]


def _urls(world: World) -> list[str]:
    urls = []
    for member in world.member_ids:
        host = endpoints.client_url(member).removeprefix("http://")
        urls += [f"{host}/health", f"{host}/metrics", f"{host}/version"]
    return urls


def _files(tree: Tree, start: str) -> list[str]:
    names = []
    for name in tree.glob(f"{start}*"):
        slash = "/" if tree.is_folder(name) else ""
        names.append(name + slash)
    return names


def _etcdctl_words(command: str, world: World) -> list[str]:
    # Remove everything up to the verb, as in `$ sudo ETCDCTL_API=3 /usr/bin/etcdctl `.
    line = re.sub(r"^(\$ |sudo |ETCDCTL_\S+ )*\S*etcdctl ", "", command)
    words = completion.candidates(line, {}, ETCDCTL, lambda flags, key: _keys(world, key))
    if " " not in line:
        words = [word for word in words if word not in etcdctl_lines.REAL_VERBS]
    if " " not in command:
        words = ["etcdctl", *words, *SHELL_COMMANDS, *OPERATOR_COMMANDS]
    return words


def _keys(world: World, start: str) -> list[str]:
    store = endpoints.latest_store(world)
    if store is None:
        return []
    prefix = text_to_bytes(start)
    request = RangeRequest(
        prefix or keys.FIRST_KEY, keys.end_of_prefix(prefix), limit=completion.MAX_KEYS
    )
    names = [bytes_to_text(kv.key) for kv in store.range(request).kvs]
    unquoted = [name for name in names if name == shlex.quote(name)]
    return sorted({completion.truncate_after_slash(name, len(start)) for name in unquoted})
