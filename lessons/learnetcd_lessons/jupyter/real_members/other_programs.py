"""Redirect programs that have no launcher, such as `wget`, to the members' spare ports.

We can't change how such a program connects, so we replace the printed ports in its arguments and
variables. Each program that a command names becomes a shell function that does this. Bash thereby
decides what is a call, and expands the arguments first.

Left out: an address that a program reads from a file or stdin, or has built in.
"""

from __future__ import annotations

import re
from collections.abc import Mapping

WORD = re.compile(r"~?[\w./+$-]+", re.ASCII)
"""A possible name of a program. Bash can expand it without running anything."""
WRAP_PROGRAMS = r"""
for _name in {words}; do
    [[ $_name =~ ^[[:alnum:]_./+-]+$ ]] || continue
    # A path may name a program that this very command is about to create.
    [[ $_name == */* || $(type -t -- "$_name") == file ]] || continue
    eval "$_name() {{ _with_spare_ports $_name \"\$@\"; }}"
    _wrapped+=("$_name")
done
"""
FUNCTIONS = r"""
_spare_ports=({spare_ports})
_wrapped=()

_replace_ports() {{
    local rest=$1 port='^(.*):({ports})([^0-9].*)?$'
    REPLY=
    while [[ $rest =~ $port ]]; do
        rest=${{BASH_REMATCH[1]}}
        REPLY=:${{_spare_ports[BASH_REMATCH[2]]}}${{BASH_REMATCH[3]}}$REPLY
    done
    REPLY=$rest$REPLY
}}

# To text tools an address is data. Python and the launchers find the spare ports by themselves,
# also behind `timeout` or in a script, and must get a value such as "host:2379" unchanged.
_keeps_ports() {{
    local text names='etcd|etcdctl|etcdutl|learnetcd|curl|python3?'
    local launcher="(^|[[:space:];|&(])($names)([[:space:]]|\$)"
    case ${{1##*/}} in
        *awk | *grep | base64 | expr | jq | learnetcd | python* | rg | sed | yq) return 0 ;;
        curl | etcdctl | openssl | wget) return 1 ;;  # even if a key is named like a launcher
    esac
    for text; do
        [[ $text =~ $launcher ]] && return 0
        [[ -f $text ]] && command grep -qIE -- "$launcher" "$text" && return 0
    done
    return 1
}}

_with_spare_ports() (
    set +a
    if ! _keeps_ports "$@"; then
        for _text; do _replace_ports "$_text"; shift; set -- "$@" "$REPLY"; done
        for _name in $(compgen -e); do _replace_ports "${{!_name}}"; export "$_name=$REPLY"; done
    fi
    command "$@"
)
"""


def shell_functions(ports: Mapping[int, int]) -> str:
    """Return the bash code that `wrap_programs` relies on."""
    return FUNCTIONS.format(
        spare_ports=" ".join(f"[{port}]={spare}" for port, spare in ports.items()),
        ports="|".join(map(str, ports)),
    )


def wrap_programs(command: str, variables: str, ports: Mapping[int, int]) -> str:
    """Return bash code that wraps a command's programs, and lists their names in `_wrapped`."""
    if set(map(str, ports)).isdisjoint(re.findall(r"\d+", f"{command} {variables}")):
        return ""  # a wrapper is not invisible: it shows in `type`, and `$!` is its process
    return WRAP_PROGRAMS.format(words=" ".join(dict.fromkeys(WORD.findall(command))))
