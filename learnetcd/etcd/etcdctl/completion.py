"""Tab completion: find the candidates for the next word of a command line.

    g|                   get
    member re|           member remove
    get --q|             get --quorum
    get /conf|           get /config, get /confirmed/        read from the cluster

    $ source <(learnetcd ctl completion bash)      in ~/.bashrc; zsh and fish have theirs

The shell scripts are only a few lines long. On each Tab, they pass the current line to `learnetcd
ctl completion candidates`, which prints the candidates. Verbs and flags are therefore defined only
once, in the verb table.
"""

import os
from collections.abc import Callable, Mapping, Sequence

from learnetcd.etcd.etcdctl import keys
from learnetcd.etcd.etcdctl.call import Call
from learnetcd.etcd.etcdctl.client import EndpointClient
from learnetcd.etcd.etcdctl.failures import BAD_USAGE, CommandEnded, RequestError
from learnetcd.etcd.etcdctl.flags import Flag, UsageError, Value, parse, with_dashes
from learnetcd.etcd.etcdctl.settings import GLOBAL_FLAGS, settings
from learnetcd.etcd.etcdctl.verbs import GROUPS, find, verbs_in_group

TIMEOUT_S = 0.5
"""The timeout for fetching keys during completion."""

type FindCandidates = Callable[[str, Mapping[str, Value]], list[str]]
"""Finds the candidates for the last word of a line, with these global flags."""

SCRIPTS = {
    "bash": """\
_learnetcd() {
    [ "${COMP_WORDS[1]}" = ctl ] || return
    local IFS=$'\\n'
    COMPREPLY=($(learnetcd ctl completion candidates "${COMP_LINE:0:COMP_POINT}" 2>/dev/null))
    [[ ${#COMPREPLY[@]} -eq 1 && ${COMPREPLY[0]} != */ ]] || compopt -o nospace 2>/dev/null
}
complete -o default -F _learnetcd learnetcd
""",
    "zsh": """\
#compdef learnetcd
_learnetcd() {
    [ "$words[2]" = ctl ] || { _default; return; }
    local -a found
    found=(${(f)"$(learnetcd ctl completion candidates "$LBUFFER" 2>/dev/null)"})
    compadd -S '' -- $found
}
compdef _learnetcd learnetcd
""",
    "fish": """\
complete -c learnetcd -f -n '__fish_seen_subcommand_from ctl' \\
    -a '(learnetcd ctl completion candidates (commandline -cp) 2>/dev/null)'
""",
}

ALIAS_SCRIPTS = {
    "bash": """\
_learnetcd_NAME() {
    local IFS=$'\\n'
    COMPREPLY=($(learnetcd NAME completion candidates "${COMP_LINE:0:COMP_POINT}" 2>/dev/null))
    [[ ${#COMPREPLY[@]} -eq 1 && ${COMPREPLY[0]} != */ ]] || compopt -o nospace 2>/dev/null
}
complete -o default -F _learnetcd_NAME NAME
""",
    "zsh": """\
#compdef NAME
# If NAME is an alias, this needs `setopt complete_aliases`.
_learnetcd_NAME() {
    local -a found
    found=(${(f)"$(learnetcd NAME completion candidates "$LBUFFER" 2>/dev/null)"})
    compadd -S '' -- $found || _default
}
compdef _learnetcd_NAME NAME
""",
    "fish": """\
complete -c NAME -a '(learnetcd NAME completion candidates (commandline -cp) 2>/dev/null)'
""",
}
"""The scripts for `etcdctl` and `etcdutl`, which users type without `learnetcd`."""


def completion(call: Call) -> None:
    """Print a shell's completion script or, when called by that script, the candidates."""
    run_completion(call, candidates)


def run_completion(call: Call, find: FindCandidates) -> None:
    """Run the `completion` command, using `find` to look up one API's candidates."""
    match list(call.arguments):
        case [shell] if shell in SCRIPTS:
            script = SCRIPTS[shell]
            if call.emulates_etcd_3_6:
                script = ALIAS_SCRIPTS[shell].replace("NAME", call.program)
            print(script, end="")
        case ["candidates", line]:
            # Keep what follows the program's name, which under an alias is the first word.
            _, _, partial_line = f" {line}".partition(f" {call.program} ")
            for candidate in find(partial_line, call.global_flags):
                print(candidate)
        case _:
            raise CommandEnded(BAD_USAGE, f"Expected a shell: {', '.join(SCRIPTS)}.\n")


def candidates(line: str, global_flags: Mapping[str, Value]) -> list[str]:
    """Return the candidates for the last word. `global_flags` holds the shell's global flags."""
    *args, last = line.split(" ")
    try:
        flags, args = parse(GLOBAL_FLAGS, [word for word in args if word])
    except UsageError:
        return []
    if last.startswith("-"):
        return [flag for flag in flag_candidates(args) if flag.startswith(last)]
    if not args:
        names = [verb.name for verb in verbs_in_group("")] + list(GROUPS)
        return sorted(name for name in names if name.startswith(last))
    if args[0] in GROUPS:
        if len(args) > 1:
            return []
        names = [verb.last_word for verb in verbs_in_group(args[0])]
        return sorted(name for name in names if name.startswith(last))
    verb = find(args[0])
    if verb is None or "key" not in verb.arguments:
        return []
    return complete_key({**global_flags, **flags}, last)


def flag_candidates(args: Sequence[str]) -> list[str]:
    """Return the flags that may follow these words."""
    flags: Sequence[Flag] = GLOBAL_FLAGS
    if args:
        verb = find(" ".join(args[:2])) or find(args[0])
        if verb is None:
            return []
        flags = verb.flags
    return sorted(with_dashes(name) for flag in flags for name in flag.names)


def complete_key(flags: Mapping[str, Value], start: str) -> list[str]:
    """Return the keys in one directory that begin with `start`; directories end in a slash."""
    # Every key begins with a slash. If the user left it out, so do the candidates.
    slash = "" if start.startswith("/") else "/"
    directory = f"{slash}{start}".rpartition("/")[0] or "/"
    overrides = {"timeout": TIMEOUT_S, "total-timeout": TIMEOUT_S, "curl": False}
    try:
        client = EndpointClient(settings({**flags, **overrides}, os.environ))
        listing = keys.send_request(client, keys.get(directory, sort=True)).node
    except RequestError, CommandEnded:
        return []
    paths = []
    for node in listing.nodes or ():
        suffix = "/" if node.is_dir else ""
        paths.append(node.key.removeprefix(slash) + suffix)
    return [key for key in paths if key.startswith(start)]
