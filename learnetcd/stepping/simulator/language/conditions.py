"""Conditions: one language for scenes, lectures, `run until` and watched values.

    leader                            some member is the leader
    S2 leads and not conflict         combine with `and`, `or`, `not` and parentheses
    committed 5 or time 3 s           whichever comes first
    quiet and S1.term > S2.term       any part may be a Python expression (`expressions`)

A condition is a predicate on a single cluster state. `parse` turns the text into a function of the
world, which `run until` evaluates after each step. The grammar is deliberately small: a table of
forms (`FORMS` below), whose descriptions double as the help text.

Left out: conditions on a whole run ("always", "never again"). A property that must always hold is
an invariant, and the `violation` condition tests for those.
"""

import re
from collections.abc import Callable
from contextlib import suppress
from fnmatch import fnmatchcase
from functools import partial

from learnetcd.errors import UserError
from learnetcd.etcd.tracing import member_name
from learnetcd.old_files.wording import request_spellings, result_spellings
from learnetcd.stepping.simulator import load
from learnetcd.stepping.simulator import world_queries as queries
from learnetcd.stepping.simulator.histories import informed_clients, leased_keys
from learnetcd.stepping.simulator.incidents import health, node
from learnetcd.stepping.simulator.incidents.problem import Problem
from learnetcd.stepping.simulator.invariants import name_of
from learnetcd.stepping.simulator.language import expressions, kubernetes_commands, limits
from learnetcd.stepping.simulator.language.corrections import (
    Grammar,
    describe_wrong_word,
    extract_keywords,
    find_correction,
)
from learnetcd.stepping.simulator.language.free_text import without_comment
from learnetcd.stepping.simulator.world import World
from learnetcd.util.fast_dataclass import fast_dataclass
from learnetcd.util.input_limits import NESTING

Predicate = Callable[[World], bool]
"""A predicate on a single state."""


@fast_dataclass(frozen=True, slots=True)
class Condition:
    """A predicate on a cluster state, together with its source text."""

    text: str
    holds: Predicate


@fast_dataclass(frozen=True, slots=True)
class ConditionForm:
    """One kind of condition."""

    example: str
    """How it is typed: `S3 committed 2`."""
    meaning: str
    pattern: str
    """A regular expression for the syntax. The `member` group matches S1, S2 and so on."""
    test: Callable[[re.Match[str]], Predicate]
    """Builds the predicate from a match."""


@fast_dataclass(frozen=True, slots=True)
class _Healthy:
    """A predicate that can say why it is false."""

    check: Callable[[World], Problem | None]

    def __call__(self, world: World) -> bool:
        return not self.check(world)


def _parse_role_condition(match: re.Match[str]) -> Predicate:
    member = _matched_member(match)
    role = match["role"].lower()
    return lambda world: queries.role_name(world, member) == role


def _parse_threshold_condition(
    match: re.Match[str], measure: Callable[[World, int], int]
) -> Predicate:
    """`S2 term 4` tests one member, while `term 4` tests whether any member has reached it."""
    threshold = limits.NUMBER.parse(match["number"])
    if match["member"]:
        member = _matched_member(match)
        return lambda world: measure(world, member) >= threshold
    if match["all"]:
        return lambda world: all(measure(world, member) >= threshold for member in world.member_ids)
    return lambda world: any(measure(world, member) >= threshold for member in world.member_ids)


def _parse_applied_condition(match: re.Match[str]) -> Predicate:
    member = _matched_member(match)
    key, value = match.group("key", "value")
    api = (match["api"] or "").lower()
    return lambda world: queries.value_at(world, member, key, api) == value


def _parse_time_condition(match: re.Match[str]) -> Predicate:
    until_ms = limits.milliseconds(match["amount"], match["unit"], limits.CLOCK)
    return lambda world: world.now >= until_ms


def _parse_response_condition(match: re.Match[str]) -> Predicate:
    request_id = limits.NUMBER.parse(match["number"])
    return lambda world: queries.has_response(world, request_id)


def _parse_outcome_condition(match: re.Match[str]) -> Predicate:
    request_id = limits.NUMBER.parse(match["number"])
    line = f"c{match['number']} {match['state']}"

    def holds(world: World) -> bool:
        if request_id not in world.clients:
            return False
        spellings = result_spellings(world.clients[request_id])
        # With the spaces, only whole words match: `x=1` is not the start of `x=12`.
        return any(f"{text} ".startswith(f"{line} ") for text in spellings)

    return holds


def _parse_request_condition(match: re.Match[str]) -> Predicate:
    """Count the requests whose text and result contain some words, in the same order."""
    times = limits.NUMBER.parse(match["times"] or 1)
    patterns = match["words"].split()

    def has_words(text: str) -> bool:
        # The patterns share one iterator, so each resumes where the previous one matched.
        words = (word.strip("(),:") for word in text.split())
        return all(any(fnmatchcase(word, pattern) for word in words) for pattern in patterns)

    def holds(world: World) -> bool:
        records = world.clients.latest(len(world.clients))
        matches = sum(any(map(has_words, request_spellings(record))) for record in records)
        return matches >= times

    return holds


def _parse_notified_condition(match: re.Match[str]) -> Predicate:
    request_id = limits.NUMBER.parse(match["number"])
    times = limits.NUMBER.parse(match["times"] or 1)
    return lambda world: queries.notification_count(world, request_id) >= times


def _parse_informed_condition(match: re.Match[str]) -> Predicate:
    test = informed_clients.knows if match["verb"].lower() == "knows" else informed_clients.follows
    return partial(test, client=match["client"], key=match["key"].encode())


def _parse_latency_condition(match: re.Match[str]) -> Predicate:
    limit_ms = limits.milliseconds(match["amount"], match["unit"], limits.CLOCK)
    span_ms = max(limit_ms, health.RECENT_MS)

    def check(world: World) -> Problem | None:
        since_ms = 0 if match["every"] else world.now - span_ms
        return health.check_latency(world, limit_ms, since_ms)

    return _Healthy(check)


def _fixed_form(words: str, meaning: str, test: Predicate, pattern: str = "") -> ConditionForm:
    """A condition without arguments."""
    return ConditionForm(words, meaning, pattern or words, lambda match: test)


def _threshold_form(
    example: str, meaning: str, words: str, measure: Callable[[World, int], int]
) -> ConditionForm:
    """A condition that some measure of a member has reached a number."""
    parse_threshold = partial(_parse_threshold_condition, measure=measure)
    return ConditionForm(example, meaning, f"{SUBJECT}{words} {NUMBER}", parse_threshold)


MEMBER = r"(?P<member>S\d{1,20})"
SUBJECT = r"(?:(?:(?P<member>S\d{1,20})|(?P<all>all)) )?"
NUMBER = r"(?P<number>\d+)"
ROLES = "leader|candidate|pre-candidate|follower|down"
OUTCOMES = "done|rejected|refused|unknown|pending|watching|notified|told|ended"

CLUSTER_FORMS = (
    _fixed_form("leader", "there is a leader", queries.has_leader, "leader|leads"),
    _fixed_form("election", "there is a candidate", queries.has_candidate),
    _fixed_form("can commit", "a leader can reach a majority", queries.can_commit),
    _fixed_form("can elect", "a member can win an election", queries.can_elect),
    _fixed_form("quiet", "no work is pending, and only heartbeats are in flight", queries.is_quiet),
    _fixed_form("conflict", "two logs have different entries at the same index",
         queries.has_conflict),
    _fixed_form("violation", "an invariant has been violated", queries.has_violation),
    ConditionForm("violated log matching", "the named invariant has been violated",
         r"violated (?P<name>[a-z -]+)",
         lambda match: lambda world: name_of(match["name"]) in queries.violated_invariants(world)),
    ConditionForm("time 3 s", "the simulated clock has reached 3 s (or: time 300 ms)",
         r"time (?P<amount>\d+(?:\.\d+)?) ?(?P<unit>s|ms)", _parse_time_condition),
    ConditionForm("S1 has pod web-1",
         "its store has this Kubernetes object (also: S1 has 2 pods, S1 has "
         "deployment web replicas=3; cache has ...)", kubernetes_commands.HAS,
         kubernetes_commands.parse_has_condition),
)  # fmt: skip

MEMBER_FORMS = (
    ConditionForm("S2 leads", "S2 is the leader of its term", f"{MEMBER} leads",
         lambda match: lambda world: queries.role_name(world, _matched_member(match)) == "leader"),
    ConditionForm("S2 is candidate", f"S2 has this role: {ROLES.replace('|', ', ')}",
         f"{MEMBER} (?:is )?(?:an? |the )?(?P<role>{ROLES})", _parse_role_condition),
    _threshold_form("term 4", "any member has reached term 4 (S2 term 4: only S2; all term 4: all)",
         "term", queries.term),
    _threshold_form("stored 5", "any member's log has reached entry 5 (also with S2 or all)",
         "stored", queries.last_index),
    _threshold_form("committed 5",
         "any member knows that entry 5 is committed (also with S2 or all)",
         "committed", queries.commit_index),
    _threshold_form("applied 5", "any member has applied entry 5 (also with S2 or all)",
         "applied", queries.applied_index),
    _threshold_form("compacted 5",
         "any member has compacted its log up to entry 5 (also with S2 or all)",
         "(?:compacted|forgot)", queries.last_compacted),
    _threshold_form("revision 5", "any member's store has reached revision 5 (also with S2 or all)",
         "revision", queries.revision),
    _threshold_form("etcd index 5", "any member's v2 store has had 5 changes (also with S2 or all)",
         "etcd index", queries.etcd_index),
    ConditionForm("S3 applied x=1",
         "x has the value 1 in S3's store (to choose the store: S3 applied v2 x=1, or v3)",
         f"{MEMBER} applied (?:(?P<api>v2|v3) )?(?P<key>[^= ]+)=(?P<value>.*)",
         _parse_applied_condition),
    ConditionForm("leased for 10 s", "a key is attached to a lease with at most this TTL",
         f"leased for {NUMBER} ?s", lambda match: partial(leased_keys.has_leased_key,
         longest_ttl=limits.NUMBER.parse(match["number"]))),
    _fixed_form("key expired", "a lease has expired, and a key with it",
         leased_keys.has_expired_key),
)  # fmt: skip

REQUEST_FORMS = (
    ConditionForm("answered c1", "request c1 has received its response",
         f"(?:answered|responded) c?{NUMBER}", _parse_response_condition),
    ConditionForm("c1 done x=1",
         "request c1 has this result (also: done, rejected 100, unknown, pending; "
         "for a watch: watching, notified set x=1, ended)",
         rf"c{NUMBER} (?P<state>(?:{OUTCOMES})(?: .+)?)", _parse_outcome_condition),
    ConditionForm("notified c1", "watcher c1 has received an event (notified c1 3: three events)",
         rf"(?:notified|told) c?{NUMBER}(?: (?P<times>\d+))?", _parse_notified_condition),
    ConditionForm("request put x=* done",
         "a request and its result have these words, in order; * matches any text "
         "(also: 2 requests get x)",
         r"(?:request|(?P<times>\d+) requests) (?P<words>.+)", _parse_request_condition),
    ConditionForm("client Ann knows x",
         "the last value of the v3 key x that Ann received is current (client Ann follows x: "
         "her open watch starts at a revision that leaves no gap)",
         r"client (?P<client>\S+) (?P<verb>knows|follows) (?P<key>\S+)", _parse_informed_condition),
)  # fmt: skip

HEALTH_FORMS = (
    ConditionForm("writes take under 100 ms",
         "the load's recent writes have succeeded this fast (all of them: every write took under)",
         r"(?:writes take|(?P<every>every) write took) under (?P<amount>\d+) ?(?P<unit>s|ms)",
         _parse_latency_condition),
    ConditionForm("no write is lost",
         "the store has the load's acknowledged puts (a client's: no write by Ann is lost; "
         "those without a name: no write by the scene is lost)",
         r"no write (?:by (?P<client>.+) )?is lost",
         lambda match: _Healthy(partial(health.check_data, client=match["client"] or load.CLIENT))),
    _fixed_form("no revision is reused",
         "the revision of each acknowledged put still has that put, or has been compacted",
         _Healthy(health.check_revisions)),
    _fixed_form("backup exists", "there is a snapshot file",
         lambda world: health.backup_revision(world) > 0),
    _fixed_form("live copy exists",
         "a running member's database was copied, which does not count as a backup",
         health.has_live_copy),
    _fixed_form("can survive a failure", "a quorum would remain if any one member failed",
         _Healthy(health.check_margin)),
    _fixed_form("one cluster", "all running members share one cluster and its data",
         _Healthy(health.check_unity)),
    ConditionForm("apiserver ok",
         f"this layer of a kubeadm node has no problem: {', '.join(node.HEALTHY)}",
         f"(?P<layer>{'|'.join(node.HEALTHY)}) ok",
         lambda match: _Healthy(partial(node.find_problem, layer=match["layer"].lower()))),
)  # fmt: skip

GROUPS = {
    "The cluster": CLUSTER_FORMS,
    "Members": MEMBER_FORMS,
    "Requests": REQUEST_FORMS,
    "Health": HEALTH_FORMS,
}
"""The conditions by heading, for listings."""

FORMS = (*CLUSTER_FORMS, *MEMBER_FORMS, *REQUEST_FORMS, *HEALTH_FORMS)
"""All conditions."""

GRAMMAR = Grammar(
    lambda text: any(re.fullmatch(form.pattern, text, re.IGNORECASE) for form in FORMS),
    extract_keywords(form.pattern for form in FORMS),
    [form.example for form in FORMS],
)


def _matched_member(match: re.Match[str]) -> int:
    return int(match["member"][1:])  # without the S


def parse(text: str, members: tuple[int, ...] = ()) -> Condition:
    """Parse a condition. Invalid input raises a `UserError` with examples.

    If `members` is given, the condition may refer only to those members. It is false whenever an
    expression in it has no value, as `leader.term > 1` has none without a leader.
    """
    test = _parse_predicate(text, members)

    def holds(world: World) -> bool:
        try:
            return test(world)
        except UserError:
            return False

    return Condition(without_comment(text).strip(), holds)


def why_not(text: str, world: World) -> Problem | None:
    """Return the first problem reported by a health condition in `A and B and ...`, if any."""
    for part in text.split(" and "):
        for form in HEALTH_FORMS:
            match = re.fullmatch(form.pattern, part, re.IGNORECASE)
            test = form.test(match) if match else None
            if isinstance(test, _Healthy) and (problem := test.check(world)):
                return problem
    return None


def parse_for_world(world: World, text: str) -> Condition:
    """Parse a condition on this cluster, whose members may have the short names of real ones."""
    condition = parse(queries.expand_short_names(world, text), world.member_ids)
    return Condition(without_comment(text).strip(), condition.holds)


def evaluate(world: World, text: str) -> object:
    """The value of an expression, such as a term or a member, or else the truth of a condition."""
    try:
        expression = expressions.parse(text, world.member_ids)
    except UserError:
        return _parse_predicate(queries.expand_short_names(world, text), world.member_ids)(world)
    return expression.value(world)


def _parse_predicate(text: str, members: tuple[int, ...]) -> Predicate:
    if expressions.looks_like_expression(text):
        with suppress(UserError):  # it may mix both kinds, as in `quiet and S1.term > 2`
            return _as_predicate(expressions.parse(text, members))
    parser = _ConditionParser(without_comment(text), members)
    test = parser.parse_or()
    if parser.next_word is not None:
        raise UserError(
            f"Unexpected {parser.next_word!r} in {parser.text!r}. Check the parentheses."
        )
    return test


def _as_predicate(expression: expressions.Expression) -> Predicate:
    return lambda world: bool(expression.value(world))


WORD = re.compile(r"\s*([()]|[^\s()]+)")
BOUNDARY = re.compile(
    r""" "[^"]*" | '[^']*'                    # a string
       | [()[\]]                              # a bracket
       | (?<![^\s)]) (?:and|or) (?![^\s(])    # an operator, as a word of its own
    """,
    re.IGNORECASE | re.VERBOSE,
)
"""Where an expression may end, and the strings in which it cannot."""


class _ConditionParser:
    """A recursive descent parser. `not` binds more tightly than `and`, and `and` than `or`."""

    def __init__(self, text: str, members: tuple[int, ...]) -> None:
        self.text = text
        self.rest = text
        self.members = members

    @property
    def next_word(self) -> str | None:
        match = WORD.match(self.rest)
        return match[1] if match else None

    def parse_or(self, depth: int = 0) -> Predicate:
        tests = [self.parse_and(depth)]
        while self.accept("or"):
            tests.append(self.parse_and(depth))
        if len(tests) == 1:
            return tests[0]
        return lambda world: any(test(world) for test in tests)

    def parse_and(self, depth: int) -> Predicate:
        tests = [self.parse_unary(depth)]
        while self.accept("and"):
            tests.append(self.parse_unary(depth))
        if len(tests) == 1:
            return tests[0]
        return lambda world: all(test(world) for test in tests)

    def parse_unary(self, depth: int) -> Predicate:
        NESTING.check(depth, "This condition")
        if self.accept("not"):
            test = self.parse_unary(depth + 1)
            return lambda world: not test(world)
        operand = self.peek_operand()
        if self.next_word == "(" and is_group(operand):
            self.accept("(")
            test = self.parse_or(depth + 1)
            if not self.accept(")"):
                raise UserError(f"Missing ')' in {self.text!r}.")
            return test
        return self.parse_form() or self.parse_expression(operand)

    def parse_form(self) -> Predicate | None:
        """Consume the words up to the next operator or parenthesis, if they match a form."""
        words: list[str] = []
        rest = self.rest
        while (word := WORD.match(rest)) and word[1].lower() not in ("and", "or", ")", "("):
            words.append(word[1])
            rest = rest[word.end() :]
        if rest.startswith("("):
            return None  # a function call
        for form in FORMS:
            if match := re.fullmatch(form.pattern, " ".join(words), re.IGNORECASE):
                self.check_member(match)
                self.rest = rest
                return form.test(match)
        return None

    def peek_operand(self) -> str:
        """The text up to the next operator that is outside all brackets and strings."""
        depth = 0
        for match in BOUNDARY.finditer(self.rest):
            token = match[0]
            if token in ("(", "["):
                depth += 1
            elif token in (")", "]"):
                depth -= 1
            if depth < 0 or (depth == 0 and token.isalpha()):
                return self.rest[: match.start()]
        return self.rest

    def parse_expression(self, operand: str) -> Predicate:
        """Consume an operand that matches no form, and must therefore be an expression."""
        phrase = " ".join(operand.split())
        if not phrase:
            raise UserError(f"Expected a condition in {self.text!r}. {examples()}")
        try:
            expression = expressions.parse(operand, self.members)
        except UserError:
            if expressions.looks_like_expression(phrase):
                raise
        else:
            # Otherwise, `S1 or S2 leads` would always be true.
            if not expression.is_trivial:
                self.rest = self.rest[len(operand) :]
                return _as_predicate(expression)
        raise _invalid_condition_error(phrase)

    def check_member(self, match: re.Match[str]) -> None:
        """Reject a condition on a nonexistent member, which could never become true."""
        name = match.groupdict().get("member")
        if name and self.members and _matched_member(match) not in self.members:
            known = ", ".join(member_name(member) for member in self.members)
            raise UserError(f"There is no member {name}. The members are {known}.")

    def accept(self, word: str) -> bool:
        """Consume the next word if it is this one, and return whether it was."""
        if self.next_word is None or self.next_word.lower() != word:
            return False
        self.rest = self.rest.lstrip()[len(word) :]
        return True


def _invalid_condition_error(phrase: str) -> UserError:
    message = f"{phrase!r} is not a valid condition"
    if corrected := find_correction(phrase, GRAMMAR):
        return UserError(f"{message}. Did you mean {corrected!r}?")
    if fault := describe_wrong_word(phrase, GRAMMAR):
        message += f": {fault}"
    return UserError(f"{message}. {examples()}")


def is_group(operand: str) -> bool:
    """Whether one pair of parentheses encloses an operand, unlike in `(S1.term + 1) * 2 > 3`."""
    depth = 0
    for match in BOUNDARY.finditer(operand):
        if match[0] == "(":
            depth += 1
        elif match[0] == ")":
            depth -= 1
        if depth == 0:
            return not operand[match.end() :].strip()
    return True


def examples() -> str:
    """A few typical conditions, for an error message."""
    known = "leader, S2 leads, committed 5, S3 applied x=1, answered c1, quiet, S1.term > 3"
    return f"For example: {known}. Combine conditions with and, or, not."
