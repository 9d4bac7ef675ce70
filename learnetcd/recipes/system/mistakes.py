"""The mistakes in a system's file that would make a search meaningless, each with its line."""

import ast
import time
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from functools import reduce
from inspect import iscoroutinefunction, signature
from pathlib import Path
from types import FunctionType

from learnetcd.errors import UserError
from learnetcd.recipes.system.history import Place
from learnetcd.util.blame import EndlessLoop, error_text, own_locations

REAL_CLOCK = "this reads the real clock, but a run has simulated time. Use trio.current_time()."
REAL_WORLD = "this would really happen in each of many runs. Imitate it in a method of OUTSIDE."
ASYNCIO = "asyncio cannot run here. Use trio, as in `await trio.sleep(1)`."
FUNCTIONS: dict[object, str] = {
    time.sleep: "this blocks every program, and etcd too. Use `await trio.sleep(seconds)`.",
    time.time: REAL_CLOCK,
    time.monotonic: REAL_CLOCK,
    time.perf_counter: REAL_CLOCK,
    input: "nobody can type during a run.",
}
PACKAGES = dict.fromkeys(("socket", "subprocess", "requests", "httpx", "smtplib"), REAL_WORLD) | {
    "asyncio": ASYNCIO,
    "threading": "a thread would not stop with its program. Start a trio task instead.",
}

type Texts = Mapping[str, str]


def mistake(place: Place | None, texts: Texts, problem: str) -> UserError:
    """An error that quotes a line."""
    if place is None:
        return UserError(problem)
    where = Path(place.path).name if Path(place.path).suffix == ".py" else "Your code"
    return UserError(f"{where}, line {place.line}: {problem}\n    {quote(place, texts)}".rstrip())


def quote(place: Place, texts: Texts) -> str:
    """The text of a line."""
    return "".join(texts[place.path].splitlines()[place.line - 1 : place.line]).strip()


def place_of(error: BaseException, texts: Texts) -> Place | None:
    """The line that is to blame for an exception."""
    locations = own_locations(error, texts)
    for path, line, *_ in reversed(locations) if isinstance(error, EndlessLoop) else ():
        loops = (node for node in _nodes_in_functions(texts[path]) if isinstance(node, ast.While))
        if around := [one.lineno for one in loops if one.lineno <= line <= (one.end_lineno or 0)]:
            return Place(path, max(around))
    return Place(locations[-1].path, locations[-1].line) if locations else None


def mistake_for(error: BaseException, texts: Texts) -> UserError:
    """Report an exception of a system's own code."""
    problem = str(error) if isinstance(error, UserError) else error_text(error)
    if isinstance(error, EndlessLoop):
        problem = "this loop never waits, so no time can pass. Add `await trio.sleep(0.1)`."
    return mistake(place_of(error, texts), texts, problem)


def is_raised(error: BaseException, texts: Texts) -> bool:
    """Whether an exception comes from a `raise` statement of a system's own code."""
    place = place_of(error, texts)
    if place is None or not isinstance(error, Exception):
        return False
    nodes = _nodes_in_functions(texts[place.path])
    return any(isinstance(node, ast.Raise) and node.lineno == place.line for node in nodes)


def check_source(
    functions: Sequence[FunctionType], guarantees: Mapping[str, FunctionType], texts: Texts
) -> None:
    """Raise `UserError` for a mistake that shows without a run."""
    coroutines = [one for one in functions if iscoroutinefunction(one)]
    # The outside is one of the first two parameters. A set's `add` is not the outside's.
    owners = {name for one in coroutines for name in list(signature(one).parameters)[:2]}
    methods = {(owner, one.__name__) for owner in owners for one in coroutines}
    for function in {one.__code__.co_filename: one for one in functions}.values():
        path = function.__code__.co_filename
        for node in _nodes_in_functions(texts[path]):
            if problem := _problem_of(node, function.__globals__, methods):
                raise mistake(Place(path, node.lineno), texts, problem)
    for name, function in guarantees.items():
        code = function.__code__
        if any(_nodes_in_functions(texts[code.co_filename])) and not checking_lines(
            function, texts
        ):
            problem = f"`{name}` can never fail. State what must hold with `assert`."
            raise mistake(Place(code.co_filename, code.co_firstlineno), texts, problem)


def checking_lines(guarantee: FunctionType, texts: Texts) -> list[Place]:
    """The lines at which a guarantee can fail. A call on a line of its own may assert, too."""
    code = guarantee.__code__
    own = {line for _, _, line in code.co_lines()}
    return [
        Place(code.co_filename, node.lineno)
        for node in _nodes_in_functions(texts[code.co_filename])
        if node.lineno in own and _can_fail(node)
    ]


def _can_fail(node: ast.AST) -> bool:
    match node:
        case ast.Assert(test=ast.Constant(value=value)):
            return not value
        case ast.Assert(test=ast.Tuple()) | ast.Expr(ast.Call(func=ast.Name("print"))):
            return False
        case ast.Assert() | ast.Raise() | ast.Expr(ast.Call() | ast.Await()):
            return True
    return False


def _nodes_in_functions(text: str) -> Iterator[ast.stmt | ast.expr]:
    try:
        tree = ast.parse(text)
    except SyntaxError:  # a notebook's cell with a magic command
        return
    for function in ast.walk(tree):
        if isinstance(function, ast.FunctionDef | ast.AsyncFunctionDef):
            yield from (one for one in ast.walk(function) if isinstance(one, ast.stmt | ast.expr))


def _problem_of(node: ast.AST, names: Mapping[str, object], methods: set[tuple[str, str]]) -> str:
    match node:
        case ast.Expr(ast.Call(func=ast.Attribute(ast.Name(owner), method))) if owner == "etcd" or (
            owner,
            method,
        ) in {*methods, ("trio", "sleep")}:
            return "nothing happens without `await` before this call."
        case ast.Call(func=ast.Name() | ast.Attribute() as called):
            first, *attributes = ast.unparse(called).split(".")
            with suppress(KeyError, AttributeError, TypeError):  # it is a local variable, say
                function = reduce(getattr, attributes, {"input": input, **names}[first])
                package = str(getattr(function, "__module__", "")).partition(".")[0]
                return FUNCTIONS.get(function) or PACKAGES.get(package, "")
    return ""
