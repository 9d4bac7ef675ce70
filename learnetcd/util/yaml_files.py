"""YAML, as etcd and Kubernetes read it.

Both parse a file with go-yaml and convert it to JSON. PyYAML parses it here, but its own rules for
values are not used, because they differ:

    text              etcd and kubectl     PyYAML
    12:30             "12:30"              750
    2026-12-29        "2026-12-29"         a date
    8e9               8000000000           "8e9"
    y                 True                 "y"
    Pod<TAB># mine    "Pod"                an error

PyYAML's C extension accepts such tabs, but the site's Python does not have it.

Source: gopkg.in/yaml.v2 (resolve.go), sigs.k8s.io/yaml.

Left out: the errors for `.inf` and `.nan`, which stay strings, and for a value that contradicts its
tag.
"""

import math
import re
from base64 import b64decode
from collections.abc import Callable, Collection, Iterator
from typing import Any

import yaml

from learnetcd.util.input_limits import MANIFEST, NESTING

KEYWORDS = {
    r"y|Y|yes|Yes|YES|true|True|TRUE|on|On|ON": True,
    r"n|N|no|No|NO|false|False|FALSE|off|Off|OFF": False,
    r"|~|null|Null|NULL": None,
}
INTEGER_BASES = {
    r"[-+]?0[bB][01]{1,64}": 2,
    r"[-+]?0[oO]?[0-7]{1,22}": 8,
    r"[-+]?[1-9][0-9]{0,19}": 10,
    r"[-+]?0[xX][0-9a-fA-F]{1,16}": 16,
}
DECIMAL = re.compile(r"[-+]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([eE][-+]?[0-9]+)?")
TAG_PREFIX = "tag:yaml.org,2002:"


class YamlError(Exception):
    """A text is not valid YAML, or is beyond the limits."""

    def __init__(self, problem: str, line: int) -> None:
        super().__init__(problem, line)
        self.problem = problem
        self.line = line

    def __str__(self) -> str:
        """The message, in the format of go-yaml."""
        return f"yaml: line {self.line}: {self.problem}"


def documents(
    text: str, *, max_characters: int = MANIFEST.maximum, string_keys: Collection[str] = ()
) -> Iterator[Any]:
    """Parse one document at a time. etcd and the kubelet never look beyond the first.

    Under one of `string_keys`, a word that only go-yaml converts, such as `y`, stays a string.
    An alias counts toward `max_characters` as its value.
    """
    if len(text) > max_characters:
        raise YamlError(f"the file has more than {max_characters:,} characters", line=1)
    try:
        events = yaml.parse(text, _TabAwareLoader)
        builder = _Builder(events, max_characters, string_keys)
        for event in events:
            if isinstance(event, yaml.DocumentStartEvent):
                yield builder.build(next(events), depth=0)
    except yaml.MarkedYAMLError as error:
        line = error.problem_mark.line + 1 if error.problem_mark else 1
        raise YamlError(str(error.problem), line) from None
    except yaml.reader.ReaderError as error:
        line = text.count("\n", 0, error.position) + 1
        raise YamlError("control characters are not allowed", line) from None
    except (ValueError, OverflowError) as error:  # an impossible escape, or invalid base64
        raise YamlError(str(error), builder.line) from None


class _Builder:
    """Turns a parser's events into dictionaries, lists and scalars."""

    def __init__(
        self, events: Iterator[yaml.Event], max_characters: int, string_keys: Collection[str]
    ) -> None:
        self.line = 1
        self._events = events
        self._max_characters = max_characters
        self._string_keys = string_keys
        self._anchors: dict[str, object] = {}
        self._copied_characters = 0

    def build(self, event: yaml.Event, depth: int, key: str = "") -> object:
        """Return the value that begins with this event."""
        assert isinstance(event, yaml.NodeEvent)
        if event.start_mark:
            self.line = event.start_mark.line + 1
        if depth > NESTING.maximum:
            raise YamlError(f"it has more than {NESTING}", self.line)
        match event:
            case yaml.AliasEvent():
                return self._resolve_alias(str(event.anchor))
            case yaml.ScalarEvent():
                value = _scalar(event, prefers_string=key in self._string_keys)
            case yaml.SequenceStartEvent():
                value = [self.build(item, depth + 1, key) for item in self._children()]
            case _:
                value = self._mapping(depth + 1)
        if event.anchor:
            self._anchors[event.anchor] = value
        return value

    def _children(self) -> Iterator[yaml.Event]:
        while not isinstance(event := next(self._events), yaml.CollectionEndEvent):
            yield event

    def _mapping(self, depth: int) -> dict[str, object]:
        mapping: dict[str, object] = {}
        for event in self._children():
            key = self._key(event, depth)
            value = self.build(next(self._events), depth, key)
            if key == "<<":
                mapping |= self._merged(value)
            else:
                mapping[key] = value
        return mapping

    def _key(self, event: yaml.Event, depth: int) -> str:
        key = self.build(event, depth)
        if isinstance(key, list | dict):
            raise YamlError("a key must not be a list or a map", self.line)
        return str(key).lower() if isinstance(key, bool) else str(key)

    def _merged(self, value: object) -> dict[str, object]:
        """Return what `<<: value` adds to a mapping. Of several sources, the first wins."""
        sources = value if isinstance(value, list) else [value]
        merged: dict[str, object] = {}
        for source in reversed(sources):
            if not isinstance(source, dict):
                raise YamlError("expected a map or a list of maps after <<", self.line)
            merged |= source
        return merged

    def _resolve_alias(self, anchor: str) -> object:
        if anchor not in self._anchors:
            raise YamlError(f"unknown anchor '{anchor}' referenced", self.line)
        value = self._anchors[anchor]
        try:
            self._copied_characters += len(repr(value))  # each line can double a document
        except RecursionError:
            raise YamlError("its aliases are nested too deeply", self.line) from None
        if self._copied_characters > self._max_characters:
            problem = f"its aliases repeat more than {self._max_characters:,} characters"
            raise YamlError(problem, self.line)
        return value


def _scalar(event: yaml.ScalarEvent, prefers_string: bool) -> object:
    text: str = event.value
    tag = (event.tag or "").removeprefix(TAG_PREFIX)
    if tag == "binary":
        return b64decode(text).decode(errors="replace")
    if tag in ("bool", "int", "float", "null"):
        return _plain_value(text)
    if tag or event.style or (prefers_string and _is_string_for_pyyaml(text)):
        return text
    return _plain_value(text)


def _is_string_for_pyyaml(text: str) -> bool:
    other_types = yaml.SafeLoader.yaml_implicit_resolvers.get(text[:1], [])
    return not any(pattern.match(text) for _, pattern in other_types)


def _plain_value(text: str) -> object:
    """Interpret a scalar without quotes."""
    for pattern, value in KEYWORDS.items():
        if re.fullmatch(pattern, text):
            return value
    digits = text[0] + text[1:].replace("_", "")
    for pattern, base in INTEGER_BASES.items():
        if re.fullmatch(pattern, digits):
            return int(digits, base)
    if DECIMAL.fullmatch(digits) and math.isfinite(number := float(digits)):
        return int(number) if number.is_integer() else number  # JSON writes 8e9 as an integer
    return text


def _with_tabs_as_spaces[ResultT](scan: Callable[..., ResultT]) -> Callable[..., ResultT]:
    """Adapt a method of PyYAML's scanner that takes only spaces for white space."""

    def scan_with_tabs(loader: _TabAwareLoader, *arguments: object) -> ResultT:
        loader.sees_tabs_as_spaces = True
        try:
            return scan(loader, *arguments)
        finally:
            loader.sees_tabs_as_spaces = False

    return scan_with_tabs


class _TabAwareLoader(yaml.SafeLoader):
    """A parser that accepts a tab wherever it cannot be taken for indentation."""

    sees_tabs_as_spaces = False

    scan_plain_spaces = _with_tabs_as_spaces(yaml.SafeLoader.scan_plain_spaces)
    scan_tag = _with_tabs_as_spaces(yaml.SafeLoader.scan_tag)
    scan_directive = _with_tabs_as_spaces(yaml.SafeLoader.scan_directive)
    scan_block_scalar_indicators = _with_tabs_as_spaces(
        yaml.SafeLoader.scan_block_scalar_indicators
    )
    scan_block_scalar_ignored_line = _with_tabs_as_spaces(
        yaml.SafeLoader.scan_block_scalar_ignored_line
    )

    def peek(self, index: int = 0) -> str:
        """Look ahead. The scanner copies text with another method, so values keep their tabs."""
        character: str = super().peek(index)
        if character == "\t" and self.sees_tabs_as_spaces and self.column + index > self.indent:
            return " "
        return character

    def scan_to_next_token(self) -> None:
        """Also skip tabs, except where an indented key could begin."""
        super().scan_to_next_token()
        while self.peek() == "\t" and (self.flow_level or not self.allow_simple_key):
            self.forward()
            super().scan_to_next_token()
