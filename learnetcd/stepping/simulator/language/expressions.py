"""Expressions: the part of the condition language that is written as Python.

    S1.term > 3 and not leader              no leader, and S1 has seen term 4
    leader == S2                            S2 leads
    max(members.term) - S3.term             how many terms S3 is behind
    count(members.role, "candidate") >= 2   at least two members are candidates
    S1["x"] != S2["x"]                      clients read different values of x at S1 and S2

| name | value |
|---|---|
| `S1`, `S2`, ... | a member, with the fields below; `S1["x"]` is the value of the key x at it |
| `leader` | the leader of the latest term, or None |
| `members` | all members; `members.term` is a list with the term of each |
| `voters` | likewise, the voters that the leader knows of; none without a leader |
| `known_voters` | the same, but without a leader, those that any running member knows of |
| `can_commit` | whether a leader reaches a majority |
| `can_elect` | whether some member can win an election |
| `now_ms`, `step` | the cluster's clock, and the number of the step |
| `in_flight` | the number of messages in flight |
| `backup_revision` | the highest revision in any snapshot file, or 0 |
| `violated` | the names of the violated invariants |

A member has the fields `role`, `term`, `vote` and `leader` (a member or None), `alive`, `paused`,
`last_index`, `durable_index`, `commit_index`, `applied_index`, `snapshot_index`, `revision` and
`compact_revision` (of its v3 store), `database_bytes`, `used_bytes`, `quota_bytes`, `alarms` (how
many), `election_timeout_ms`, `fsync_ms`, `starts` (how often it has been started), `listed` (as a
member, by any that runs) and `forced` (its cluster comes from `--force-new-cluster`).

The functions are `abs`, `count`, `len`, `max`, `min` and `sum`.

`parse` reads the expression with `ast` and rejects everything except names, fields, numbers,
strings, arithmetic, comparisons, `and`, `or`, `not` and these functions. An expression therefore
cannot call other code, import, loop or modify the run. It is limited to 200 characters and may not
use `**`, so it always evaluates quickly.

Left out: lambdas, comprehensions and f-strings. A field of `members` replaces most loops.
"""

import ast
import operator
import re
from collections.abc import Callable, Container, Mapping
from itertools import pairwise
from typing import Any

from learnetcd.errors import UserError, unknown_name_error
from learnetcd.etcd.raft.entry import NO_MEMBER
from learnetcd.etcd.tracing import member_name
from learnetcd.stepping.simulator import world_queries
from learnetcd.stepping.simulator.disks.database_file import estimate_bytes_in_use
from learnetcd.stepping.simulator.incidents import health
from learnetcd.stepping.simulator.world import World
from learnetcd.util import input_limits
from learnetcd.util.fast_dataclass import fast_dataclass

EXAMPLE = "Try S1.term > 3 and not leader."

PYTHON_SYNTAX = re.compile(
    r"\b(S\w+|members|(?:known_)?voters|leader)(\.\w|\[)"  # a field or a key
    r"|\b(?!(not|and|or)\b)\w+\("  # a call
    r"|^\w+_\w+$"  # a name such as can_commit
    r"|\s[+*/%]\s|==|!=|[<>≤≥≠]"
)

TYPOGRAPHY = str.maketrans(
    {"“": '"', "”": '"', "„": '"', "\u2018": "'", "\u2019": "'", "≥": ">=", "≤": "<=", "≠": "!="}
)
"""What a word processor makes of quotes and comparisons."""


# --- what an expression can see -------------------------------------------------------------------


@fast_dataclass(frozen=True, slots=True)
class MemberProxy:
    """A member in an expression."""

    world: World
    id: int

    def __eq__(self, other: object) -> bool:
        return isinstance(other, MemberProxy) and other.id == self.id

    def __hash__(self) -> int:
        return self.id

    def __repr__(self) -> str:
        return member_name(self.id)


@fast_dataclass(frozen=True, slots=True)
class MemberListProxy:
    """All members. Accessing a field returns a list with one value per member."""

    members: tuple[MemberProxy, ...]

    def __repr__(self) -> str:
        return " ".join(map(repr, self.members))


def _proxy_or_none(world: World, member: int) -> MemberProxy | None:
    return MemberProxy(world, member) if member != NO_MEMBER else None


def _number_at(path: str) -> Callable[[MemberProxy], int]:
    """A field that is a number in the member's memory; 0 for a member that is down."""
    get = operator.attrgetter(path)

    def number(proxy: MemberProxy) -> int:
        if not proxy.world.alive(proxy.id):
            return 0
        value: int = get(proxy.world.member(proxy.id))
        return value

    return number


def _member_at(path: str) -> Callable[[MemberProxy], MemberProxy | None]:
    """A field that names another member; None for a member that is down."""
    get_id = _number_at(path)
    return lambda proxy: _proxy_or_none(proxy.world, get_id(proxy))


def _election_timeout_ms(proxy: MemberProxy) -> int:
    config = proxy.world.config(proxy.id)
    return config.election_ticks * config.tick_ms


def _database_bytes(proxy: MemberProxy) -> int:
    if proxy.world.alive(proxy.id):
        return proxy.world.member(proxy.id).v3.database_bytes
    machine = proxy.world.machine(proxy.id)
    return machine.database.size if machine.has_data else 0


def _used_bytes(proxy: MemberProxy) -> int:
    if not proxy.world.alive(proxy.id):
        return 0
    return estimate_bytes_in_use(proxy.world.member(proxy.id))


def _alarm_count(proxy: MemberProxy) -> int:
    if not proxy.world.alive(proxy.id):
        return 0
    return len(proxy.world.member(proxy.id).v3.store.alarms)


def _is_listed(proxy: MemberProxy) -> bool:
    running = world_queries.running_members(proxy.world)
    return not running or any(proxy.id in member.raft.configuration.members for member in running)


def _member_list(world: World, selected: Container[int]) -> MemberListProxy:
    proxies = (MemberProxy(world, member) for member in world.member_ids if member in selected)
    return MemberListProxy(tuple(proxies))


def _voters(world: World) -> MemberListProxy:
    leader = world_queries.leader_of_latest_term(world)
    voters = world.member(leader).raft.configuration.voters if leader else ()
    return _member_list(world, voters)


def _known_voters(world: World) -> MemberListProxy:
    if world_queries.leader_of_latest_term(world):
        return _voters(world)
    running = world_queries.running_members(world)
    voters = {voter for member in running for voter in member.raft.configuration.voters}
    return _member_list(world, voters)


FIELDS: Mapping[str, Callable[[MemberProxy], Any]] = {
    "role": lambda proxy: world_queries.role_name(proxy.world, proxy.id),
    "term": lambda proxy: world_queries.term(proxy.world, proxy.id),
    "vote": _member_at("raft.vote"),
    "leader": _member_at("raft.leader"),
    "alive": lambda proxy: proxy.world.alive(proxy.id),
    "paused": lambda proxy: proxy.world.paused(proxy.id),
    "last_index": _number_at("raft.log.last_index"),
    "durable_index": _number_at("raft.log.durable_index"),
    "commit_index": _number_at("raft.log.commit_index"),
    "applied_index": _number_at("raft.log.applied_index"),
    "snapshot_index": _number_at("raft.log.snapshot_index"),
    "revision": _number_at("v3.store.revision"),
    "compact_revision": _number_at("v3.store.keys.compact_revision"),
    "database_bytes": _database_bytes,
    "used_bytes": _used_bytes,
    "alarms": _alarm_count,
    "quota_bytes": lambda proxy: proxy.world.config(proxy.id).quota_bytes,
    "election_timeout_ms": _election_timeout_ms,
    "fsync_ms": lambda proxy: proxy.world.machine(proxy.id).disk_ms[1],  # the top of its range
    "starts": lambda proxy: proxy.world.machine(proxy.id).incarnation,
    "listed": _is_listed,
    "forced": lambda proxy: proxy.world.machine(proxy.id).origin.forced_in > 0,
}
"""The fields of a member."""

NAMES: Mapping[str, Callable[[World], Any]] = {
    "leader": lambda world: _proxy_or_none(world, world_queries.leader_of_latest_term(world)),
    "members": lambda world: _member_list(world, world.member_ids),
    "voters": _voters,
    "known_voters": _known_voters,
    "can_commit": world_queries.can_commit,
    "can_elect": world_queries.can_elect,
    "now_ms": lambda world: world.now,
    "step": lambda world: world.step,
    "in_flight": lambda world: len(world.network.packets),
    "backup_revision": health.backup_revision,
    "violated": lambda world: list(world_queries.violated_invariants(world)),
}
"""The predefined names, other than those of individual members."""

CONDITION_NAMES = ("leader", "can_commit", "can_elect", "in_flight", "violated")
"""The names that are a condition by themselves."""

FUNCTIONS: Mapping[str, Callable[..., Any]] = {
    "abs": abs,
    "count": lambda values, value: list(values).count(value),
    "len": len,
    "max": max,
    "min": min,
    "sum": sum,
}

ARITHMETIC: Mapping[type[ast.AST], Callable[..., Any]] = {
    ast.Add: operator.add,
    ast.Sub: operator.sub,
    ast.Mult: operator.mul,
    ast.Div: operator.truediv,
    ast.FloorDiv: operator.floordiv,
    ast.Mod: operator.mod,
    ast.USub: operator.neg,
    ast.UAdd: operator.pos,
}
"""For numbers only: `"x" * 10000000000` would take all memory."""

COMPARISONS: Mapping[type[ast.AST], Callable[[Any, Any], bool]] = {
    ast.Eq: operator.eq,
    ast.NotEq: operator.ne,
    ast.Lt: operator.lt,
    ast.LtE: operator.le,
    ast.Gt: operator.gt,
    ast.GtE: operator.ge,
    ast.Is: operator.eq,  # `leader is S2` compares members, not objects
    ast.IsNot: operator.ne,
    ast.In: lambda value, values: value in values,
    ast.NotIn: lambda value, values: value not in values,
}

STRUCTURAL_NODES = (ast.And, ast.Or, ast.Not, ast.Load)
"""Parts of an expression that `_evaluate` handles by itself."""

_OPERATORS: set[type[ast.AST]] = {*ARITHMETIC, *COMPARISONS, *STRUCTURAL_NODES}


# --- reading --------------------------------------------------------------------------------------


@fast_dataclass(frozen=True, slots=True)
class Expression:
    """An expression that was checked and can be evaluated at any moment."""

    text: str
    tree: ast.expr

    def value(self, world: World) -> Any:  # noqa: ANN401 (a value of any type)
        """Evaluate the expression, raising `UserError` if that fails, as for 1 / 0."""
        try:
            return _evaluate(self.tree, world)
        except (TypeError, ValueError, ArithmeticError) as error:
            raise UserError(f"Cannot evaluate {self.text!r} here: {error}.") from None

    @property
    def is_trivial(self) -> bool:
        """Whether it is only a constant or a name such as `S1`, which makes no useful condition."""
        if isinstance(self.tree, ast.Name):
            return self.tree.id not in CONDITION_NAMES
        return not any(isinstance(node, ast.Name) for node in ast.walk(self.tree))


def parse(text: str, members: tuple[int, ...] = ()) -> Expression:
    """Read and check an expression; a `UserError` says what is wrong with it.

    If `members` is given, the expression may refer only to those members.
    """
    text = text.strip()
    input_limits.EXPRESSION.check(len(text), "This text")
    # Try the text as typed first, so that typographic characters within strings are kept.
    for source in (text, text.translate(TYPOGRAPHY)):
        try:
            tree = ast.parse(source, mode="eval").body
        except SyntaxError, ValueError, MemoryError, RecursionError:
            continue
        for node in ast.walk(tree):
            _validate_node(node, source, members)
        return Expression(text, tree)
    hint = "Use == to compare." if re.search("[^=!<>]=[^=]", text) else EXAMPLE
    raise UserError(f"{text!r} is not a Python expression. {hint}")


def looks_like_expression(text: str) -> bool:
    """Whether a text is an expression rather than a condition in words, such as `S2 leads`."""
    return PYTHON_SYNTAX.search(text) is not None


def _validate_node(node: ast.AST, text: str, members: tuple[int, ...]) -> None:
    """Reject unknown names, and any node that `_evaluate` does not support."""
    match node:
        case ast.Call(func=ast.Name(), keywords=[]) | ast.BoolOp() | ast.Compare():
            pass
        case ast.Subscript(slice=ast.Constant(value=str())) | ast.Tuple() | ast.List():
            pass
        case ast.BinOp(op=op) | ast.UnaryOp(op=op) if type(op) in _OPERATORS:
            pass
        case ast.Constant(value=int() | float() | str() | None):
            pass
        case ast.Name(id=name):
            known = [*map(member_name, members), *NAMES, *FUNCTIONS]
            if name not in known and not _is_member_name(name, members):
                raise unknown_name_error("name", name, known)
        case ast.Attribute(attr=name):
            if name not in FIELDS:
                raise unknown_name_error("member field", name, FIELDS)
        case _ if type(node) in _OPERATORS:  # `ast.walk` visits these as nodes of their own
            pass
        case _:
            found = ast.get_source_segment(text, node) or type(node).__name__
            raise UserError(f"An expression can't contain {found!r}. {EXAMPLE}")


def _is_member_name(name: str, members: tuple[int, ...]) -> bool:
    if members:
        return name in _members_by_name(members)
    return re.fullmatch(r"S\d+", name) is not None


def _members_by_name(members: tuple[int, ...]) -> dict[str, int]:
    """A real member has two names: its short name, and S with its whole ID."""
    return {name: member for member in members for name in (member_name(member), f"S{member}")}


# --- evaluating -----------------------------------------------------------------------------------


def _evaluate(node: ast.expr, world: World) -> Any:  # noqa: ANN401 (a value of any type)
    match node:
        case ast.Constant(value=value):
            return value
        case ast.Name(id=name):
            if name in FUNCTIONS:
                raise TypeError(f"{name} is a function, as in {name}(members.term)")
            if name in NAMES:
                return NAMES[name](world)
            if (named := _members_by_name(world.member_ids).get(name)) is None:
                raise ValueError(f"there is no member {name}")
            return MemberProxy(world, named)
        case ast.Attribute(value=target, attr=name):
            return _get_field(_evaluate(target, world), name)
        case ast.Subscript(value=target, slice=ast.Constant(value=str() as key)):
            member = _evaluate(target, world)
            if not isinstance(member, MemberProxy):
                raise TypeError(f"only a member has keys, as in S1[{key!r}]")
            return world_queries.value_at(world, member.id, key)
        case ast.Tuple(elts=elements) | ast.List(elts=elements):
            return [_evaluate(element, world) for element in elements]
        case ast.Call(func=ast.Name(id=name), args=arguments):
            if name not in FUNCTIONS:
                raise TypeError(f"{name} is not a function")
            return FUNCTIONS[name](*(_evaluate(argument, world) for argument in arguments))
        case ast.BoolOp(op=ast.And(), values=parts):
            return all(_evaluate(part, world) for part in parts)
        case ast.BoolOp(values=parts):
            return any(_evaluate(part, world) for part in parts)
        case ast.UnaryOp(op=ast.Not(), operand=operand):
            return not _evaluate(operand, world)
        case ast.UnaryOp(op=op, operand=operand):
            return ARITHMETIC[type(op)](_require_number(_evaluate(operand, world)))
        case ast.BinOp(left=left, op=op, right=right):
            operands = [_require_number(_evaluate(side, world)) for side in (left, right)]
            return ARITHMETIC[type(op)](*operands)
        case ast.Compare(left=left, ops=ops, comparators=others):
            values = [_evaluate(operand, world) for operand in (left, *others)]
            pairs = zip(ops, pairwise(values), strict=True)
            return all(COMPARISONS[type(op)](*pair) for op, pair in pairs)
        case _:
            raise AssertionError(f"{type(node).__name__} was checked")


def _get_field(target: object, name: str) -> Any:  # noqa: ANN401 (a value of any type)
    match target:
        case MemberProxy():
            return FIELDS[name](target)
        case MemberListProxy():
            return [FIELDS[name](proxy) for proxy in target.members]
        case _:
            raise TypeError(f"{target!r} is not a member, so it has no {name}")


def _require_number(value: object) -> int | float:
    if not isinstance(value, int | float):
        raise TypeError(f"{value!r} is not a number")
    return value
