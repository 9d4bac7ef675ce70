"""Scene commands as a reader would type them, or else as a short phrase.

    Ann: put S2 x=1        Ann$ etcdctl --endpoints=S2 put x 1
    crash S1               crash S1
    run 3 s                sleep 3
    drop S1>S2 heartbeat   the heartbeat from S1 to S2 is lost

The scene language is for authors, so whatever shows a command to a reader passes it through here.
"""

import re
import shlex
from collections.abc import Callable

from learnetcd.errors import UserError
from learnetcd.stepping.simulator.language import scene_commands, v3_commands
from learnetcd.stepping.simulator.language.free_text import OPTION

Rule = str | Callable[[re.Match[str]], str]
"""The translation of a matched command: a template for `Match.expand`, or a function."""

TYPED = re.compile(
    r"(?:[^$]{1,20}\$ )?(?:ETCDCTL_API=2 )?(?:etcdctl|kubectl) "
    r"|(?:crash|restart|pause|resume|partition|cut|time out|backend commit|sleep) |heal$"
)
"""The results of `reader_text` that are commands rather than phrases."""

CLIENT = re.compile(r"([A-Z][\w -]{0,19}): (.+)")
REQUEST = re.compile(
    r"(?:(?P<api>v[23]) )?(?P<verb>put|post|get|delete|watch|txn|lease|compact|user|role|auth) "
    r"(?P<member>S\d+) (?P<arguments>.+?)(?: as:(?P<user>\S+))?"
)
V2_ONLY = re.compile(rf" (?:{OPTION}|recursive|stream|since:\d+)(?= |$)")
NOT_IN_ETCDCTL = re.compile(r" (?:refresh:on|since:1)(?= |$)")
"""`update` would overwrite the value, and `--after-index=0` would watch only future events."""
READ_KIND = re.compile(r" (?:serializable|local|linearizable|index|quorum)\b")
V2_FLAGS = {
    "ttl": "--ttl", "prev_value": "--swap-with-value", "prev_index": "--swap-with-index",
    "since": "--after-index", "stream": "--forever", "recursive": "--recursive", "is_dir": "--dir",
}  # fmt: skip
V3_VERBS = {"delete": "del", "compact": "compaction"}
V3_FLAGS = {
    r" (?:serializable|local)\b": " --consistency=s",
    r" (?:linearizable|index|quorum)\b": "",
    r" prefix\b": " --prefix",
    r" to ": " ",
    r" revision:": " --rev=",
    r" id:\d+": "",
}
DISK_PHRASES = {
    "full": "is full",
    "torn": "will tear its next write",
    "lying": "reports fsyncs without saving anything",
    "flipped": "flips a bit",
    "sound": "works again",
}


def reader_text(line: str, api: str = "v3") -> str:
    """Translate a scene command. `api` is the API of the scene's plain requests."""
    named = CLIENT.fullmatch(line)
    client, command = named.groups() if named else ("", line)
    request = REQUEST.fullmatch(command)
    if request and request["verb"] == "txn":
        return f"{client or 'a client'} sends {request['member']} {_transaction(request)}"
    if request and NOT_IN_ETCDCTL.search(request["arguments"]):
        return f"{client or 'a client'} asks {request['member']} to {_http_only(request)}"
    text = _request_line(request, api) if request else _apply(RULES, command)
    return f"{client}$ {text}" if client else text


def reader_lines(text: str, api: str = "v3") -> str:
    """Translate the scene commands in a text. Phrases, which cannot be typed, get parentheses."""

    def translate(line: str) -> str:
        if line.startswith(("#", "etcdctl ", "delay ")):
            return line
        try:
            command = scene_commands.parse(line)
        except UserError:
            return line
        words = reader_text(command.line, api)
        return words if TYPED.match(words) else f"({words})"

    return "\n".join(map(translate, text.split("\n")))


def _apply(rules: dict[str, Rule], text: str) -> str:
    """Apply the first rule that matches, if any."""
    for pattern, rule in rules.items():
        if match := re.fullmatch(pattern, text):
            return match.expand(rule) if isinstance(rule, str) else rule(match)
    return text


def _request_line(request: re.Match[str], api: str) -> str:
    verb, arguments = request["verb"], request["arguments"]
    program = f"etcdctl --endpoints={request['member']}"
    if verb == "post" or (request["api"] or api) == "v2" or V2_ONLY.search(arguments):
        return f"ETCDCTL_API=2 {program} {_v2_arguments(verb, arguments)}"
    if verb == "get" and not request["api"] and not READ_KIND.search(arguments):
        arguments += " serializable"  # the default of a plain `get`, but not of etcdctl
    user = f" --user={request['user']}" if request["user"] else ""
    return f"{program}{user} {_v3_arguments(verb, arguments)}"


def _http_only(request: re.Match[str]) -> str:
    key, _, _ = V2_ONLY.sub("", request["arguments"]).partition("=")
    if request["verb"] == "watch":
        return f"watch {key} from index 1"
    return f"refresh the TTL of {key}"


def _v3_arguments(verb: str, arguments: str) -> str:
    if verb == "put":
        pair, _, lease = arguments.partition(" lease:")
        lease_flag = f" --lease={int(lease):x}" if lease else ""
        return f"put {_key_and_value(pair)}{lease_flag}"
    if verb == "lease":  # etcdctl writes IDs in hexadecimal; the number after `grant` is a TTL
        arguments = re.sub(r"(?<=[a-z] )(?<!grant )\d+", lambda id_: f"{int(id_[0]):x}", arguments)
    for pattern, flag in V3_FLAGS.items():
        arguments = re.sub(pattern, flag, arguments)
    return f"{V3_VERBS.get(verb, verb)} {arguments}"


def _v2_arguments(verb: str, arguments: str) -> str:
    options: dict[str, str] = {}
    for word in V2_ONLY.findall(arguments):
        name, _, value = word.strip().partition(":")
        options[name] = value
    operands = V2_ONLY.sub("", arguments)
    flags = _v2_flags(options)
    if verb in ("put", "post"):
        command = _v2_write_command(verb, options)
        if "--dir" in flags:
            flags.remove("--dir")
            return " ".join([f"{command}dir", *flags, operands.partition("=")[0]])
        return " ".join([command, *flags, _key_and_value(operands)])
    key, _, read = operands.partition(" ")
    if verb == "delete":
        flags = [flag.replace("swap-", "") for flag in flags]  # `rm` takes `--with-value`
        return " ".join(["rm", *flags, key])
    if read in ("", "local", "serializable"):
        return " ".join([verb, *flags, key])
    return " ".join([verb, *flags, "--quorum", key])


def _v2_flags(options: dict[str, str]) -> list[str]:
    flags = []
    for name, value in options.items():
        if name not in V2_FLAGS or value == "off":
            continue
        if value in ("", "on"):
            flags.append(V2_FLAGS[name])
        elif name == "since":  # it includes its index, unlike the flag
            flags.append(f"{V2_FLAGS[name]}={max(int(value) - 1, 0)}")
        else:
            flags.append(f"{V2_FLAGS[name]}={value}")
    return flags


def _v2_write_command(verb: str, options: dict[str, str]) -> str:
    if verb == "post":
        return "mk --in-order"
    must_exist = options.get("prev_exist")
    if must_exist == "on":
        return "update"
    if must_exist == "off":
        return "mk"
    return "set"


def _key_and_value(pair: str) -> str:
    key, _, value = pair.partition("=")
    unescaped = value.strip().replace(" \\", " ")  # see `free_text`
    return shlex.join([key.strip(), unescaped])


def _transaction(request: re.Match[str]) -> str:
    """Describe a transaction with the comparisons and operations of `etcdctl txn`."""
    parts = re.fullmatch(v3_commands.TXN, request["arguments"])
    assert parts, "the command has been parsed"

    def operations(name: str) -> str:
        steps = (step.split(" ", 1) for step in parts[name].split(", "))
        return " and ".join(_v3_arguments(verb, arguments) for verb, arguments in steps)

    text = operations("success")
    if parts["compare"]:
        compares = re.sub(v3_commands.COMPARE, r'\1("\2") \3 "\4"', parts["compare"])
        text = f"if {compares}, then {text}"
    if parts["failure"]:
        text += f", else {operations('failure')}"
    return f"a transaction: {text}"


def _kubectl(match: re.Match[str]) -> str:
    verb, kind, name = match.group("verb", "kind", "name")
    fields = dict(re.findall(r"(\w+)[=:](\S+)", match["fields"]))
    fields.pop("fails", None)
    if verb == "create" and kind in ("deployment", "pod") and "owner" not in fields:
        flags = "".join(f" --{field}={value}" for field, value in fields.items())
        command = "run" if kind == "pod" else "create deployment"
        return f"kubectl {command} {name}{flags}"
    if verb == "patch" and set(fields) == {"replicas"}:
        return f"kubectl scale {kind} {name} --replicas={fields['replicas']}"
    if verb == "patch" and set(fields) == {"image"}:
        return f"kubectl set image {kind} {name} {name}={fields['image']}"
    contents = ", ".join([kind, *(f"{field}: {value}" for field, value in fields.items())])
    command = "apply" if verb == "patch" else verb
    return f"kubectl {command} -f {name}.yaml  # {contents}"


def _membership_change(match: re.Match[str]) -> str:
    proposer, arguments = match.groups()
    changes = []
    for sign, member, learner in re.findall(r"([+-])(S\d)( learner)?", arguments):
        if learner:
            changes.append(f"add {member} as a learner")
        elif sign == "+":
            changes.append(f"add {member}")
        else:
            changes.append(f"remove {member}")
    if not changes:
        return f"{proposer} is asked to leave the joint configuration"
    return f"{proposer} is asked to {' and '.join(changes)}"


def _message(outcome: str) -> Rule:
    def describe(match: re.Match[str]) -> str:
        sender, receiver, kind = match.groups()
        return f"the {kind or 'message'} from {sender} to {receiver} {outcome}"

    return describe


def _lose_next(match: re.Match[str]) -> str:
    count, kind, sender, receiver = match.groups()
    kind = kind or "message"
    link = f" from {sender} to {receiver}" if sender else ""
    if count == "1":
        return f"the next {kind}{link} is lost"
    return f"the next {count} {kind.removesuffix('s')}s{link} are lost"


def _sleep_ms(match: re.Match[str]) -> str:
    seconds = float(match[1]) / 1000
    return f"sleep {seconds:g}"


def _skew(match: re.Match[str]) -> str:
    member, per_thousand = match.groups()
    percent = int(per_thousand) / 10
    return f"{member}'s clock runs at {percent:g}% of its speed"


MEMBER = r"(S\d+)"
LINK = rf"{MEMBER}>{MEMBER}"
MESSAGE = rf"{LINK}(?: (.+))?"

RULES: dict[str, Rule] = {
    r"run ([\d.]+) ?s": r"sleep \1",
    r"run ([\d.]+) ?ms": _sleep_ms,
    r"run until (S\d+) leads": r"wait until \1 leads",
    r"run until leader": "wait for a leader",
    r"run until answered c\d+": "wait for the response",
    r"run until .+|(?:next|step|turn|effect)(?: \d+)?": "the cluster runs on",
    r"settle": "the cluster settles",
    rf"elect {MEMBER}": r"\1 is elected",
    r"lose (disk|machine) (S\d+)": r"the \1 of \2 is lost",
    r"snapshot save (\S+)": r"etcdctl snapshot save \1",
    r"fill (S\d+) (\S+).*": r"overwriting \2 almost fills the database of \1",
    r"kubeadm init": "kubeadm makes S1 a static Pod",
    r"kubeadm expire": "the node's certificates expire",
    r"load 0.*": "the clients stop writing",
    r"load (\d+).*": r"clients write at a steady rate of \1 a second",
    r"cancel c\d+": "the client disconnects",
    rf"change {MEMBER} (.+)": _membership_change,
    rf"crash {MEMBER} keep (\d+)": r"\1 crashes, and \2 of its unsynced records reached the disk",
    rf"crash {MEMBER} torn \d+": r"\1 crashes in the middle of a write",
    rf"start {MEMBER}(?: empty)?": r"\1 starts with an empty disk",
    r"start from (.+)": r"The logs have these terms: \1",
    rf"lose entry {MEMBER} (\d+)": r"A new leader overwrites \1's entry \2",
    rf"timer {MEMBER} (\d+)": r"\1's election timeout is set to \2 ticks",
    rf"fire {MEMBER}": r"\1's next timer fires",
    rf"skew {MEMBER} (\d+)": _skew,
    rf"transfer {MEMBER} {MEMBER}": r"\1 transfers its leadership to \2",
    rf"forget {MEMBER}": r"\1 forgets its leader",
    rf"unreachable {MEMBER} {MEMBER}": r"\1 learns that it cannot reach \2",
    rf"rule (\S+) (on|off) {MEMBER}": r"\3 turns the rule \1 \2",
    r"rule (\S+) (on|off)": r"the rule \1 is turned \2",
    rf"profile (\S+) {MEMBER}": r"\2 will restart with the profile \1",
    r"profile (\S+)": r"the members will restart with the profile \1",
    rf"deliver {MESSAGE}": _message("arrives"),
    rf"drop {MESSAGE}": _message("is lost"),
    rf"hold {MESSAGE}": _message("is delayed"),
    rf"release {MESSAGE}": _message("continues after its delay"),
    rf"duplicate {MESSAGE}": _message("is duplicated"),
    rf"drop all {LINK}": r"all messages from \1 to \2 are lost",
    rf"lose next (\d+)(?: ([^>]+?))??(?: {LINK})?": _lose_next,
    rf"delay {LINK} (\d+)(?: \3)?": r"messages from \1 to \2 now take \3 ms",
    rf"delay {LINK} (\d+) (\d+)": r"messages from \1 to \2 now take \3 to \4 ms",
    r"weather (\d+) (\d+) (\d+)": r"of 1,000 messages, \1 are lost, \2 duplicated and \3 reordered",
    rf"disk {MEMBER} slow (\d+)": r"each fsync of \1 now takes \2 ms",
    rf"disk {MEMBER} (\w+)": lambda match: f"{match[1]}'s disk {DISK_PHRASES[match[2]]}",
    rf"applier {MEMBER} slow (\d+)": r"\1's applier now takes \2 ms",
    rf"sync {MEMBER}": r"\1's fsync completes",
    rf"apply {MEMBER}": r"\1 applies its committed entries",
    rf"snapshot {MEMBER}": r"\1 saves its snapshot",
    rf"report {MEMBER} {MEMBER}": r"\1 learns whether its snapshot reached \2",
    r"track database size": "the database files grow from now on",
    rf"defrag {MEMBER}": r"etcdctl --endpoints=\1 defrag",
    rf"disarm {MEMBER}": r"etcdctl --endpoints=\1 alarm disarm",
    r"kubectl S\d+ (?P<verb>create|replace|patch) (?P<kind>\w+?)s? (?P<name>\S+)(?P<fields>.*)": (
        _kubectl
    ),
    r"kubectl S\d+ (.+?)(?: fails:\w+)?": r"kubectl \1",
    r"controller S\d+ lease (\S+).*": r"the controller manager on \1 renews its Lease",
    r"controller S\d+ deployment (\S+).*": r"the Deployment controller reconciles \1",
    r"controller S\d+ replicaset (\S+).*": r"the ReplicaSet controller reconciles \1",
    r"apiserver S\d+ watch ([a-z]+?)s?(?: .*)?": r"the apiserver lists and watches the \1s",
    r"apiserver S\d+ resume ([a-z]+?)s?(?: .*)?": r"the apiserver resumes its watch of the \1s",
    r"apiserver S\d+ compact.*": "the apiserver compacts the history",
}
"""The commands other than requests. The plain fault commands have no rule, and stay as they are."""
