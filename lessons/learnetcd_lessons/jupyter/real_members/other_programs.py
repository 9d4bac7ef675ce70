"""Redirect programs that have no launcher, such as `wget`, to the members' spare ports.

We can't change how such a program connects, so we replace the printed ports in its arguments and
variables. Each program that a command names gets a link to `WRAPPER`, in a folder at the front of
`PATH`. The wrapper therefore sees the expanded arguments of each call, also inside `sh -c`.

Left out: an address that a program reads from a file or stdin, or has built in.
"""

import re
import shlex
from collections.abc import Mapping, Sequence
from pathlib import Path

from learnetcd_lessons.jupyter.real_members.launchers import write_script

WORD = re.compile(r"~?[\w./+$-]+", re.ASCII)
"""A possible name of a program. Bash can expand it without running anything."""
BACKGROUND = re.compile(r"(?<![&|<>])&(?![&>])")
OFFLINE_TOOLS = (
    "*awk|*grep|*sum|base64|basename|cat|chmod|cmp|cp|cut|diff|dirname|du|expr|file|g*zip|head|jq|ln"
    "|ls|mkdir|mv|printenv|rg|rm|rmdir|sed|sleep|sort|stat|tail|tar|tee|touch|tr|wc|which|yq"
)
"""To these, an address is text or the name of a file."""
WRAPPER = r"""
spare_ports=({spare_ports})

replace_ports() {{
    # In backup-localhost:2379.db, or in any existing path, the port is part of a file's name.
    local rest=$1 port='^(.*):({ports})(\.?([^[:alnum:]_.-].*)?)$'
    REPLY=
    while [[ ( ! -e $1 || $1 =~ ^(localhost|127[0-9.]+):[0-9]+$ ) && $rest =~ $port ]]; do
        rest=${{BASH_REMATCH[1]}}
        REPLY=:${{spare_ports[BASH_REMATCH[2]]}}${{BASH_REMATCH[3]}}$REPLY
    done
    REPLY=$rest$REPLY
}}

# Python and the launchers find the spare ports by themselves, also behind `timeout` or in a script,
# and must get a value such as "host:2379" unchanged.
keeps_ports() {{
    local text names='etcd|etcdctl|etcdutl|learnetcd|curl|python3?'
    local launcher="(^|[[:space:];|&(])($names)([[:space:]]|\$)"
    local isolated='^(python[^ ]*( -[^ cm]+)* -[a-zA-Z]*[IES]|env -i|[a-z]*sh (-l|--login)|sudo )'
    local new_path='[ ;]PATH=[^$ ;]*[ ;]'
    [[ "${{1##*/}} ${{*:2}}" =~ $isolated|$new_path ]] && return 1  # these would not find them
    case ${{1##*/}} in
        learnetcd | python*) return 0 ;;
        curl | etcdctl | openssl | wget) return 1 ;;  # even if a key is named like a launcher
    esac
    for text; do
        [[ $text =~ $launcher ]] && return 0
        [[ -f $text ]] && grep -qIE -- "$launcher" "$text" && return 0
    done
    return 1
}}

[[ $PATH == {links}:* ]] || PATH={links}:{launchers}:$PATH
[[ $PYTHONPATH == {launchers}* ]] || export PYTHONPATH={launchers}${{PYTHONPATH:+:$PYTHONPATH}}
if [[ ${{0##*/}} != .wrapper ]]; then
    _name=${{0##*/}} _links={links}
    _program=$(PATH=${{PATH//"$_links:"}}; type -P -- "$_name")
    [[ $_program ]] || {{ echo "bash: $_name: command not found" >&2; exit 127; }}
    set -- "$_program" "$@"
fi
if ! keeps_ports "$@"; then
    for _text; do replace_ports "$_text"; shift; set -- "$@" "$REPLY"; done
    for _name in $(compgen -e); do replace_ports "${{!_name}}"; export "$_name=$REPLY"; done
fi
exec "$@"
"""
WRAP_PROGRAMS = r"""
PATH={links}:{launchers}:${{PATH#{links}:{launchers}:}}
for _name in "${{_wrapped[@]}}"; do
    [[ $(declare -f -- "$_name") == *_wrapped* ]] && unset -f -- "$_name"
done
_wrapped=()
for _name in {words}; do
    [[ $_name == *[![:alnum:]_./+-]* ]] && continue
    case ${{_name##*/}} in {offline_tools}) continue ;; esac
    # A path may name a program that this very command is about to create.
    [[ $_name == */* || $(type -t -- "$_name") == file ]] || continue
    case $_name in
        */*) _call=$(printf '%q ' {links}/.wrapper "$_name") ;;
        {launcher_names}) _call=$(printf %q {launchers}/"$_name") ;;
        *) [[ -L {links}/$_name ]] || command ln -s .wrapper {links}/"$_name"
           _call=$(printf %q {links}/"$_name") ;;
    esac
    # Only a function can stand in for a path, or outlast a change to PATH within the command.
    [[ $_name == */* ]] || {needs_functions} || continue
    eval "function $_name {{ : _wrapped; $_call \"\$@\"; }}"
    _wrapped+=("$_name")
done
"""


def write_wrapper(links: Path, launchers: Path, ports: Mapping[int, int]) -> None:
    """Create the folder for the links, with the script to which they point."""
    links.mkdir()
    script = WRAPPER.format(
        spare_ports=" ".join(f"[{port}]={spare}" for port, spare in ports.items()),
        ports="|".join(map(str, ports)),
        links=shlex.quote(str(links)),
        launchers=shlex.quote(str(launchers)),
    )
    write_script(links / ".wrapper", script)


def wrap_programs(command: str, links: Path, launchers: Sequence[Path]) -> str:
    """Return bash code that wraps the programs which a command may call."""
    names = [launcher.name for launcher in launchers]
    # In the background, a function has a process of its own, so `kill $!` would miss the program.
    needs_functions = "PATH" in command or not BACKGROUND.search(command)
    return WRAP_PROGRAMS.format(
        words=" ".join(dict.fromkeys([*names, *WORD.findall(command)])),
        links=shlex.quote(str(links)),
        launchers=shlex.quote(str(launchers[0].parent)),
        launcher_names="|".join(names),
        offline_tools=OFFLINE_TOOLS,
        needs_functions="true" if needs_functions else "false",
    )
