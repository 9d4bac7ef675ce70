"""Which lines are etcdctl commands, which of those can be simulated, and advice about them."""

import re
import shlex
from collections.abc import Sequence
from contextlib import suppress

from learnetcd.errors import did_you_mean
from learnetcd.etcd.etcdctl.flags import UsageError
from learnetcd.etcd.etcdctl.v3 import hints
from learnetcd.etcd.etcdctl.v3.flags import parse
from learnetcd.etcd.etcdctl.v3.lookup import split_verb
from learnetcd.etcd.etcdctl.v3.programs import ETCDCTL
from learnetcd.etcd.etcdctl.verbs import HELP as HELP_FLAG
from learnetcd.etcd.tracing import member_name
from learnetcd.etcd.wire.rpcpb.kv import RangeRequest
from learnetcd.stepping.prompt.cluster import endpoints
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.server import listings
from learnetcd.stepping.simulator.world import World
from learnetcd.util.shell import pasted
from learnetcd.util.shell.syntax import Script, ShellError, commands_in, literal
from learnetcd.util.text import text_to_bytes

READS_TRANSACTION = (
    'Type conditions such as value("x") = "1", then the requests for success, then those for '
    "failure. An empty line ends each part."
)
NO_OP = "A new leader must commit an entry before it serves reads, so it appends a no-op."
ALARM_AS_NO_OP = (
    "A new leader must commit an entry before it serves reads. etcd's appends a no-op; "
    "here, the prompt sends `alarm list` in its place."
)
HEALTH_CHECK = "A health check reads a key and lists the alarms, which adds an entry to the log."
VERSIONS = "This is etcdctl 3.6. The members report 3.4, whichever version's rules they simulate."
ALL_ENDPOINTS = (
    "Here, `endpoint status` reports on every member. A real etcdctl asks only one by default. "
    "To get one result, type `endpoint status --endpoints=:2379`."
)
EVERY_MEMBER = "Here, `{command}` went to every member. A real etcdctl needs `--cluster` for that."
ONLY_FIRST = "As in etcd, `{command}` went only to S1. For every member, add `--cluster`."
DEFRAG_IN_TURN = (
    "On a real cluster, defragment one member at a time, with `--endpoints` and a long "
    "`--command-timeout`, because it serves no requests meanwhile."
)
DEFRAG_AT_ONCE = f"After a timeout, `--cluster` goes on to the next member. {DEFRAG_IN_TURN}"
ONE_ENDPOINT = "By default, etcdctl asks only S1. Choose another member with `--endpoints`."
ADDRESSES = "S1 serves clients at 127.0.0.1:2379, S2 at 127.0.0.1:2381, S3 at 127.0.0.1:2383."
NO_TLS = "TLS is not simulated, so certificates and `https` have no effect here."
RECONFIGURATION = (
    "etcd rejects a change that could cost the cluster its quorum. It counts only the members that "
    "have been connected for five seconds, so `sleep 5` after you start one. To replace a member "
    "that is down, remove it first."
)
ADDED_WHILE_DOWN = "This follows etcd 3.5.30. etcd 3.4.23 adds no member while another is down."
AUTO_START = "Here, an added member starts by itself. In etcd, it is down until you start it."
NO_PROGRESS = "etcd reports a watch's progress every ten minutes. Simulated members never do."
OTHER_ENDPOINT = (
    "Here, etcdctl has tried the other members too. A real one asks only S1, unless you give "
    "`--endpoints`."
)
SHORTCUTS = (AUTO_START, OTHER_ENDPOINT)
"""The hints that announce a shortcut, which a program must learn of too."""
TRANSPORT_CLOSING = "rpc error: code = Unavailable desc = transport is closing"
FOR_EACH_ENDPOINT = ("defrag", "endpoint status", "endpoint health", "endpoint hashkv")
USE_V2 = "To run v2 commands as they are, first type `export ETCDCTL_API=2`."
USE_V3 = "belongs to the v3 API: first type `export ETCDCTL_API=3`"
MEMBER_IDS = "The first column of `member list` has the IDs. S1's is 1."
REAL_MACHINE = "Start `learnetcd cluster` and run it in a terminal."

ACCOUNTS = "needs a server that checks passwords and certificates"
REAL_VERBS = {
    "user": ACCOUNTS,
    "role": ACCOUNTS,
    "auth": ACCOUNTS,
    "make-mirror": "needs a second cluster",
    "check": "measures real hardware",
    "shell": "is for a real shell",
    "completion": "is for a real shell",
}
"""The verbs that cannot be simulated, each with the reason. `REAL_FLAGS` is the same for flags."""
REAL_FLAGS = {
    "user": ACCOUNTS,
    "password": ACCOUNTS,
    "cacert": ACCOUNTS,
    "cert": ACCOUNTS,
    "key": ACCOUNTS,
    "wal-dir": "needs a second disk",
    "explain": "asks a real server for its trace",
}


def etcdctl_arguments(words: Sequence[str]) -> list[str] | None:
    """The words after `etcdctl`, which may be omitted; None for any other command."""
    try:
        words = pasted.unwrap(words).words
    except ShellError:
        return None
    for program in (["etcdctl"], ["learnetcd", "etcdctl"]):
        if list(words[: len(program)]) == program:
            return list(words[len(program) :])
    is_verb = words[0] in (*ETCDCTL.subcommands(""), "compact")
    if is_verb or words[0].startswith("-"):
        return list(words)
    return None


def mentions_etcdctl(script: Script) -> bool:
    """Whether a script may send a request."""
    for command in commands_in(script):
        words = [literal(word) for word in command.words]
        if words[:1] == ["time"]:
            del words[0]
        if words and etcdctl_arguments(words) is not None:
            return True
    return False


def reason_for_real_machine(arguments: Sequence[str]) -> str:
    """Why an etcdctl command cannot run on a simulated cluster, or "" if it can."""
    name, rest = split_verb(ETCDCTL, arguments)
    if (first := name.partition(" ")[0]) in REAL_VERBS:
        return f"`{name}` {REAL_VERBS[first]}"
    verb = ETCDCTL.find(name)
    if name == "watch":
        rest = rest[: pasted.end_of_flags(rest)]
    own_flags = verb.flags if verb else ()
    try:
        flags, _ = parse((*ETCDCTL.flags, HELP_FLAG, *own_flags), rest)
    except UsageError:
        return ""  # etcdctl reports it
    if name == "defrag" and "data-dir" in flags:
        return "`--data-dir` works on files"
    if name == "watch" and "interactive" in flags:
        return "`watch --interactive` needs a terminal of its own"
    for flag in flags:
        if flag in REAL_FLAGS:
            return f"`--{flag}` {REAL_FLAGS[flag]}"
    return ""


def miss_hint(world: World, member: int, request: RangeRequest) -> str:
    """Advice after a read that has found no key."""
    if b"*" in request.key:
        return "Keys have no wildcards. `get PREFIX --prefix` reads the keys with a prefix."
    if not world.alive(member):
        return ""
    for node in world.member(member).store.nodes():
        # The v2 store keeps the users' keys under /1, and the cluster's own under /0.
        namespace, _, name = node.key[1:].partition("/")
        is_user_key = namespace == "1" and not node.is_dir
        if is_user_key and _includes(request, text_to_bytes(name)):
            if request.key.startswith(b"/"):  # v2 accepts both spellings, so repeat the user's
                name = f"/{name}"
            return (
                f"{name} is in the v2 store, which v3 cannot see. "
                f"Read it with `ETCDCTL_API=2 etcdctl get {shlex.quote(name)}`."
            )
    return ""


def _includes(request: RangeRequest, key: bytes) -> bool:
    """Whether a read asks for a key, apart from leading slashes."""
    start = request.key.lstrip(b"/\0")
    end = request.range_end.lstrip(b"/\0")
    if not request.range_end:
        return key == start
    return start <= key and (key < end or not end)


def address_hint(world: World, address: str) -> str:
    """Advice about an endpoint that belongs to no member."""
    example = endpoints.client_url(min(world.member_ids)).removeprefix("http://")
    return f"No member is at {address!r}. Leave out the endpoints, or use one such as {example}."


def output_hint(world: World, arguments: Sequence[str]) -> str:
    """Explain what may surprise a reader in a command's output, or in its effect on the log."""
    name, rest = split_verb(ETCDCTL, arguments)
    if name in ("put", "get") and (verb := ETCDCTL.find(name)):
        with suppress(UsageError):  # etcdctl has reported it
            _, words = parse((*ETCDCTL.flags, *verb.flags), rest)
            if extra := " ".join(words[2:]):
                return f"etcdctl has no use for {extra!r}. Put quotes around words with spaces."
    if name == "endpoint health" and world_queries.has_leader(world):
        return HEALTH_CHECK
    if name in ("version", "endpoint status"):
        return VERSIONS
    return ""


def asks_only_first(world: World, verb: str) -> bool:
    """Whether a command without endpoints goes only to S1, as it does with a real etcdctl."""
    return world.setup.takes_no_shortcuts or (world.setup.is_strict and verb in FOR_EACH_ENDPOINT)


def needs_other_endpoint(world: World, verb: str) -> bool:
    """Whether a command would fail if it went only to S1."""
    if not world.alive(1) or world.is_silent(1):
        return True
    if verb == "move-leader":
        return world.member(1).raft.leader != 1
    return world_queries.can_commit(world) and not world_queries.reaches_a_quorum(world, 1)


def default_hint(world: World, arguments: Sequence[str], error: str) -> str:
    """Advice about a command without endpoints, where their number makes a difference."""
    name, _ = split_verb(ETCDCTL, arguments)
    if world.setup.takes_no_shortcuts:
        is_down = not world.alive(1) and world.alive_ids and re.search("deadline|refused", error)
        return ONE_ENDPOINT if is_down else ""
    has_several = len(endpoints.current_voters(world)) > 1 and "--cluster" not in arguments
    if name not in FOR_EACH_ENDPOINT or not has_several:
        return ""
    if name == "defrag":  # `--cluster` would be bad advice
        reached = "only to S1" if asks_only_first(world, name) else "to every member"
        return f"Here, `defrag` went {reached}. {DEFRAG_IN_TURN}"
    template = ONLY_FIRST if asks_only_first(world, name) else EVERY_MEMBER
    return template.format(command=name)


def start_hint(world: World) -> str:
    """Say how to start the member that has just been added."""
    latest = max(world.member_ids, key=lambda member: listings.latest_addition(world, member))
    name = member_name(latest)
    machine = world.machine(latest)
    first = f"`mv {machine.data_dir} {machine.data_dir}.old`, then " if machine.has_data else ""
    return (
        f"{name} is not running yet. To start it as in etcd: {first}`export` each variable above, "
        f"then `start {name}`. The shortcut is `start {name} empty`."
    )


def error_hint(world: World, arguments: Sequence[str], error: str, member: int) -> str:
    """Advice after etcdctl's error. `member` was the last to be contacted, or 0."""
    name, _ = split_verb(ETCDCTL, arguments)
    verb = ETCDCTL.find(name)
    if hints.is_meant_for_v2(arguments, error) and not world.node:  # a node's etcd has no v2
        return USE_V2
    if verb is None and hints.hint(name):
        return ""  # the error ends with that hint
    if verb is None:
        group, _, word = name.rpartition(" ")
        return did_you_mean(word, ETCDCTL.subcommands(group)) or "Type `help`."
    if "could not open" in error:
        return "Create the folder first, with `mkdir -p`."
    if "no leader endpoint given" in error:
        return "Only the leader can hand over, so `--endpoints` must include it."
    if TRANSPORT_CLOSING in error:
        return f"{member_name(member)} went down without responding. The write may take effect."
    if "deadline exceeded" in error or "no leader" in error or "timed out" in error:
        hint = _timeout_hint(world, member, is_write=name in ("put", "del", "txn"))
        if name in ("get", "member list") and "reach a majority" in hint:
            hint += " `--consistency=s` reads its own copy."
        return hint
    if "etcdserver: unhealthy cluster" in error or "not enough started members" in error:
        return RECONFIGURATION
    if "unhealthy cluster" in error and name != "endpoint health":
        return "etcd rejects a change that endangers the quorum while a member is down or new."
    if "unhealthy cluster" in error:
        return _health_hint(world)
    # A script that takes its revision from `endpoint status` gets one for each member here.
    revisions = re.findall(r"(?<!\S)\d+", " ".join(arguments))
    if name in ("compact", "compaction") and len(revisions) > 1:
        return ALL_ENDPOINTS
    usage = f"Usage: etcdctl {name} {verb.arguments.strip()}".strip()
    return _argument_hint(world, error, usage)


def _argument_hint(world: World, error: str, usage: str) -> str:
    """Advice about a wrong ID, revision or transaction. Other mistakes get the usage."""
    store = endpoints.latest_store(world)
    if "lease not found" in error or "bad lease ID" in error:
        return "`lease list` shows this cluster's leases, and Tab completes their IDs."
    if "has been compacted" in error or "canceled by the server" in error:
        if store:
            return f"The oldest revision left is {store.keys.compact_revision}."
        return ""
    if "future revision" in error:
        if store:
            return f"The latest revision is {store.revision}."
        return ""
    if "member not found" in error or "bad member ID" in error:
        return MEMBER_IDS
    if "malformed comparison" in error or "invalid txn" in error or error.startswith("Error: EOF"):
        return READS_TRANSACTION
    if re.search("etcdserver|exit status|expired|connection refused|EOF", error) or not error:
        return ""
    return usage


def _health_hint(world: World) -> str:
    advice = "One unhealthy endpoint fails the check, even if a majority still works."
    down = [member_name(member) for member in world.member_ids if not world.alive(member)]
    if down:
        return f"{advice} Down: {', '.join(down)}."
    return advice if world.cuts else ""


def _timeout_hint(world: World, member: int, *, is_write: bool) -> str:
    if not world.alive_ids:
        return "All members are down."
    if not member:
        return "No running member has that address. `member list` shows the addresses."
    name = member_name(member)
    if not world.alive(member):
        has_majority = 2 * len(world.alive_ids) > len(endpoints.current_voters(world))
        if has_majority:
            return f"{name} is down."
        return "No majority is running."
    if world.paused(member):
        return f"{name} is paused."
    if not world.machine(member).is_ready:
        return f"{name} serves no clients, because it has reached no quorum since it started."
    cause = "got no answer from a leader in time"
    if not world_queries.reaches_a_quorum(world, member):
        cause = "cannot reach a majority"
    if is_write:
        return f"{name} {cause}. The write may still take effect later."
    return f"{name} {cause}."
