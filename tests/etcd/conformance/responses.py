"""What of an HTTP answer is compared: JSON and text, without what differs from run to run."""

import hashlib
import re
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any

from tests.etcd.conformance.normalise import MEMBER_ID, Normaliser

INDEX_NAMES = ("modifiedIndex", "createdIndex", "index")
CODES_WITH_INDEXES = (101, 401)
"""Errors whose cause names indexes: compare failed, history cleared."""
MAX_TEXT_LENGTH = 600
WITHOUT_TTL_S = 15


@dataclass
class ResponseNormaliser:
    """The rules, for the answers in one case."""

    normaliser: Normaliser
    now_s: float = 0.0
    """The clock when the answer came: deadlines lie `ttl` seconds after it at most."""
    started_s: float = 0.0
    """The clock when the case began: on a busy machine, an answer is on its way for long."""
    _ids: dict[str, str] = field(default_factory=dict)

    def json(self, value: Any, *, is_sorted: bool = False) -> Any:
        """A JSON value; `is_sorted`: the order of keys in a list is part of the answer."""
        if isinstance(value, dict):
            return {name: self._normalise_field(value, name, is_sorted) for name in value}
        if isinstance(value, list):
            return [self.json(item, is_sorted=is_sorted) for item in value]
        return self.text(value) if isinstance(value, str) else value

    def _normalise_field(self, parent: dict[str, Any], name: str, is_sorted: bool) -> Any:
        value = parent[name]
        match name:
            case _ if name in INDEX_NAMES and isinstance(value, int):
                return self.normaliser.index(value) if value else 0
            case "expiration":
                return "<exp>" if self._is_valid_expiration(value, parent.get("ttl")) else value
            case "cause" if parent.get("errorCode") in CODES_WITH_INDEXES:
                return self.text(self.normaliser.replace_indexes(value))
            case "id" if isinstance(value, str):
                return self._ids.setdefault(value, f"<id{len(self._ids) + 1}>")
            case "nodes" if isinstance(value, list) and not is_sorted:
                value = sorted(value, key=lambda node: node["key"])
            case "members" if isinstance(value, list):
                value = sorted(value, key=lambda member: self.json(member["peerURLs"]))
        return self.json(value, is_sorted=is_sorted)

    def _is_valid_expiration(self, expiration: str, ttl: int | None) -> bool:
        moment = datetime.fromisoformat(expiration)
        at_s = moment.timestamp()
        if ttl is None:
            return self.started_s - WITHOUT_TTL_S <= at_s <= self.now_s + WITHOUT_TTL_S
        return self.started_s + ttl - 1.5 <= at_s <= self.now_s + ttl + 1

    def text(self, text: str) -> str:
        """A text: addresses, names of in-order keys, known ids; a long one by its digest."""
        text = self.normaliser.replace_in_order_names(self.normaliser.replace_addresses(text))
        text = MEMBER_ID.sub(lambda match: self._ids.get(match[0], match[0]), text)
        if len(text) <= MAX_TEXT_LENGTH:
            return text
        digest = hashlib.sha256(text.encode()).hexdigest()[:16]
        return f"<long: {len(text)} characters, sha256 {digest}>"

    def raw(self, text: str) -> str:
        """The text of a JSON answer, after `json` has seen the answer itself."""
        index = rf'("(?:{"|".join(INDEX_NAMES)})":)(\d+)'
        text = re.sub(index, lambda match: match[1] + self.normaliser.index(int(match[2])), text)
        if re.search(r'"errorCode":(101|401)\b', text):
            cause = r'(?<="cause":")[^"]*'
            text = re.sub(cause, lambda match: self.normaliser.replace_indexes(match[0]), text)
        for id, name in self._ids.items():
            text = text.replace(f'"{id}"', f'"{name}"')
        return self.text(text)


def value_types(value: Any, dropped: tuple[str, ...] = ()) -> Any:
    """Only what is called how, and what kind of value it has."""
    match value:
        case dict():
            return {name: value_types(item) for name, item in value.items() if name not in dropped}
        case list():
            return [value_types(item) for item in value]
        case bool():
            return "boolean"
        case str():
            return "string"
        case int() | float():
            return "number"
    raise AssertionError(f"no case looks at the kind of {value!r}")


def with_slack(actual: Any, expected: Any, slack: float) -> Any:
    """The actual value, with each ttl that is nearly as expected as it is expected."""
    if isinstance(actual, list) and isinstance(expected, list) and len(actual) == len(expected):
        return [with_slack(*pair, slack) for pair in zip(actual, expected, strict=True)]
    if not isinstance(actual, dict) or not isinstance(expected, dict):
        return actual
    result = {}
    for name, value in actual.items():
        expected_value = expected.get(name)
        if name == "ttl" and expected_value is None and -slack <= value < 0:
            continue  # a TTL of 0 is omitted, and a key that expires late has a negative one
        is_near = (
            name == "ttl"
            and isinstance(expected_value, int)
            and abs(value - expected_value) <= slack
        )
        result[name] = expected_value if is_near else with_slack(value, expected_value, slack)
    return result
