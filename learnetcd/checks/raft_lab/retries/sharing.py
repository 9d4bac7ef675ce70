"""Find the dicts, sets and lists that a student's servers share by accident.

    class Server:
        sessions = {}      # one dict for all three members

Real members are separate processes. Here they run in one, so m2 would take a request for a
duplicate as soon as m1 had applied it.
"""

from collections.abc import Iterator
from dis import get_instructions
from inspect import getattr_static, isfunction
from types import FunctionType

from learnetcd.checks.raft_lab.guard import Program


def shared_tables(program: Program, servers: list[object]) -> dict[str, str]:
    """Return the `repr` of each shared class attribute, default argument or global, by name."""
    module = program.module
    attributes = vars(module.Server) | getattr(servers[0], "__dict__", {})
    shared = {}
    for name, value in attributes.items():
        if name.startswith("__"):
            continue
        # Unlike `getattr`, this runs none of the student's code.
        if all(getattr_static(server, name, None) is value for server in servers):
            shared[f"Server.{name}"] = value
    for method in filter(isfunction, attributes.values()):
        for name in _globals_read_by(method):
            shared[name] = vars(module).get(name)
    return {
        name: program.call(repr, value)
        for name, value in shared.items()
        if isinstance(value, dict | set | list)
    }


def _globals_read_by(function: FunctionType) -> Iterator[str]:
    for instruction in get_instructions(function):
        if instruction.opname == "LOAD_GLOBAL":
            yield instruction.argval
