# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""YAML as Docker's client reads it (go-yaml 3), within limits.

PyYAML parses the syntax. The values are built here, because PyYAML follows YAML 1.1, where `yes`
and `12:30` are not text, rejects an anchor that is defined again, and has no limits.
"""

from __future__ import annotations

import base64
import importlib
import math
import re
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from typing import Any

# Bytes of a file; levels of nesting; values and characters that aliases may add to a file.
MAX_BYTES = 2 * 2**20
MAX_DEPTH = 64
MAX_ALIASED_VALUES = 200_000
MAX_ALIASED_CHARACTERS = 16 * 2**20

_RESET, _OVERRIDE = "!reset", "!override"
_TAG = "tag:yaml.org,2002:"
_WORDS: dict[str, Any] = {
    **dict.fromkeys(("", "~", "null", "Null", "NULL")),
    **dict.fromkeys(("true", "True", "TRUE"), True),
    **dict.fromkeys(("false", "False", "FALSE"), False),
}
_INTEGER = re.compile(r"[-+]?(?:0b[01]+|0o?[0-7]+|0x[0-9a-f]+|0|[1-9][0-9]*)", re.IGNORECASE)
_FLOAT = re.compile(r"[-+]?(?:\.[0-9]+|[0-9]+(?:\.[0-9]*)?)(?:[eE][-+]?[0-9]+)?")
# Go's ParseFloat, which alone reads what begins with a dot, takes _ only between digits.
_FRACTION = re.compile(r"\.[0-9]+(?:_[0-9]+)*(?:[eE][-+]?[0-9]+(?:_[0-9]+)*)?")
_TYPES: dict[str, tuple[type, ...]] = {
    _TAG + "null": (type(None),),
    _TAG + "bool": (bool,),
    _TAG + "int": (int,),
    _TAG + "float": (int, float),
}
# Docker's client rejects numbers under these service keys, so they stay text: 1.10, 0027.
_TEXT_KEYS = {
    *("command", "domainname", "entrypoint", "gid", "hostname", "image", "stop_signal", "test"),
    *("uid", "user", "working_dir"),
}
_TEXT_PARENTS = ((), ("configs",), ("healthcheck",), ("secrets",))
# The values under these service keys reach a container or a build as text.
_PAIRS = (
    *(("environment",), ("labels",), ("deploy", "labels")),
    *(("build", "args"), ("build", "labels")),
)


class YamlError(ValueError):
    """A text that is not valid YAML, or exceeds a limit: `line 3: …`."""


@dataclass
class Node:
    """`value` is a scalar's text, a list of nodes, or nodes by key, with `<<` merged in.

    `plain` scalars have no quotes. The three sizes count aliases as expanded.
    """

    value: Any
    line: int
    tag: str = ""
    plain: bool = False
    values: int = 1
    characters: int = 0
    depth: int = 0


def load(text: str, warn: Callable[[str], None] | None = None) -> Any:
    """Return the first document as data, with aliases copied and keys as strings.

    `warn` gets what Docker's client drops silently: further documents and unknown tags. Without
    it these are errors. Raises YamlError, and ImportError without PyYAML.
    """

    def dropped(problem: str) -> None:
        if warn is None:
            raise YamlError(problem)
        warn(problem)

    root = parse(text, dropped)
    return None if root is None else _data(root, ())


def load_compose(text: str, warn: Callable[[str], None]) -> tuple[Any, list[tuple[str, ...]]]:
    """As `load`, and return the paths with !reset or !override, where no earlier value counts.

    Variables, labels and build arguments keep their text: 01234, 1.10, True.
    """
    paths: list[tuple[str, ...]] = []

    def untagged(node: Node, path: tuple[str, ...]) -> Node:
        if node.tag in (_RESET, _OVERRIDE):
            paths.append(path)
            node = replace(node, tag="")
        is_pair = path[:1] == ("services",) and path[2:-1] in _PAIRS
        if is_pair and retyped(node) is not None:
            return replace(node, plain=False)
        if isinstance(node.value, list):
            return replace(node, value=[inner for inner in node.value if inner.tag != _RESET])
        if not isinstance(node.value, dict):
            return node
        nodes = {key: untagged(inner, (*path, key)) for key, inner in node.value.items()}
        return replace(node, value={k: v for k, v in nodes.items() if node.value[k].tag != _RESET})

    root = parse(text, warn, (_RESET, _OVERRIDE))
    return None if root is None else _data(untagged(root, ()), ()), paths


def retyped(node: Node) -> bool | int | float | None:
    """Return the number or boolean that Docker makes of a scalar without quotes, else None."""
    value = _scalar(node) if node.plain and not node.tag else None
    return None if isinstance(value, str) else value


def parse(
    text: str, dropped: Callable[[str], None] = lambda _problem: None, tags: tuple[str, ...] = ()
) -> Node | None:
    """The first document's nodes; None for an empty text. Raises as `load` does."""
    yaml = importlib.import_module("yaml")
    events = yaml.parse(text, getattr(yaml, "CSafeLoader", yaml.SafeLoader))
    root = None
    try:
        for event in events:
            if not isinstance(event, yaml.DocumentStartEvent):
                continue
            node = _Composer(yaml, events, dropped, tags).node(next(events), 0)
            if root is None:
                root = node
            elif node.value:
                dropped(f"line {node.line}: Docker reads only the first document, up to `---`")
                break
    except yaml.reader.ReaderError as error:
        line = text.count("\n", 0, max(text.find(chr(max(error.character, 0))), 0)) + 1
        raise YamlError(f"line {line}: it has a control character") from None
    except yaml.MarkedYAMLError as error:
        line = error.problem_mark.line + 1
        problem = _pasted(text, line) or f"line {line}: {_worded(error.problem)}"
        raise YamlError(problem) from None
    except UnicodeError:
        raise YamlError("it is not valid UTF-8") from None
    return root


def _pasted(text: str, failed: int) -> str:
    """Name what a web page has left in the line where parsing failed, or in the line above."""
    nearby = list(enumerate(text.split("\n"), 1))[max(failed - 2, 0) : failed]
    for number, line in nearby:
        if line.startswith("```"):
            return f"line {number}: ``` is a fence of Markdown, and no YAML: delete both fences"
        if re.match(r"[ -]*(?:[\w.-]+:)?\xa0", line):
            return f"line {number}: there is a no-break space (U+00A0) where YAML needs a space"
    return ""


def _worded(problem: str) -> str:
    if "\\t" in problem or " tab " in problem:
        return "there is a tab where YAML needs spaces"
    if "cannot start any token" in problem:  # libyaml does not say which character
        return "a tab, @, ` or % cannot begin a key or value: indent with spaces, or quote the text"
    return problem


class _Composer:
    """Makes nodes of one document's events, and stops at the first that exceeds a limit."""

    def __init__(
        self,
        yaml: Any,
        events: Iterator[Any],
        dropped: Callable[[str], None],
        tags: tuple[str, ...],
    ) -> None:
        self.yaml, self.events, self.dropped, self.tags = yaml, events, dropped, tags
        self.anchors: dict[str, Node] = {}
        self.open: set[int] = set()
        self.aliased_values = self.aliased_characters = 0

    def node(self, event: Any, depth: int) -> Node:
        line = event.start_mark.line + 1
        if isinstance(event, self.yaml.AliasEvent):
            node = self._alias(event.anchor, line)
            _check_depth(depth + node.depth, line)
            return node
        node = Node("", line, "" if event.tag in (None, "!") else event.tag)
        if node.tag and not node.tag.startswith(_TAG) and node.tag not in self.tags:
            self.dropped(f"line {line}: Docker ignores this tag (!)")
        if event.anchor:
            self.anchors[event.anchor] = node
        if isinstance(event, self.yaml.ScalarEvent):
            node.value, node.plain, node.characters = event.value, not event.style, len(event.value)
            return node
        _check_depth(depth + 1, line)
        self.open.add(id(node))
        inner = []
        while not isinstance(following := next(self.events), self.yaml.CollectionEndEvent):
            inner.append(self.node(following, depth + 1))
        self.open.remove(id(node))
        node.value = inner if isinstance(event, self.yaml.SequenceStartEvent) else _mapping(inner)
        node.values += sum(one.values for one in inner)
        node.characters = sum(one.characters for one in inner)
        node.depth = 1 + max((one.depth for one in inner), default=0)
        return node

    def _alias(self, name: str, line: int) -> Node:
        node = self.anchors.get(name)
        if node is None:
            # The message omits the name, which may be a password that begins with a star.
            raise YamlError(f"line {line}: an alias (*) has no anchor (&) above it")
        if id(node) in self.open:
            raise YamlError(f"line {line}: an alias of YAML stands inside itself")
        self.aliased_values += node.values
        self.aliased_characters += node.characters
        for count, limit, unit in (
            (self.aliased_values, MAX_ALIASED_VALUES, "values"),
            (self.aliased_characters, MAX_ALIASED_CHARACTERS, "characters"),
        ):
            if count > limit:
                raise YamlError(f"line {line}: aliases expand to more than {limit:,} {unit}")
        return node


def _check_depth(depth: int, line: int) -> None:
    if depth > MAX_DEPTH:
        raise YamlError(f"line {line}: it is nested more than {MAX_DEPTH} levels deep")


def _mapping(nodes: list[Node]) -> dict[str, Node]:
    """Pair up alternating keys and values. Own keys override `<<`, where the first one wins."""
    lines: dict[str, int] = {}
    merged: dict[str, Node] = {}
    own: dict[str, Node] = {}
    for key, value in zip(nodes[::2], nodes[1::2]):
        if not isinstance(key.value, str):
            raise YamlError(f"line {key.line}: a key is not text; put {{{{ … }}}} in quotes")
        if key.value in lines:
            raise YamlError(f"line {key.line}: {key.value} is in line {lines[key.value]} too")
        lines[key.value] = key.line
        if key.value == "<<" and key.plain:
            for source in reversed(value.value) if isinstance(value.value, list) else [value]:
                if not isinstance(source.value, dict):
                    raise YamlError(f"line {key.line}: << takes a mapping, or a list of mappings")
                merged.update(source.value)
        else:
            own[key.value] = value
    return {**merged, **own}


def _data(node: Node, path: tuple[str, ...]) -> Any:
    if isinstance(node.value, dict):
        return {key: _data(inner, (*path, key)) for key, inner in node.value.items()}
    if isinstance(node.value, list):
        return [_data(inner, path) for inner in node.value]
    value = _scalar(node)
    if (
        type(value) in (int, float)
        and len(path) > 2
        and path[0] == "services"
        and path[-1] in _TEXT_KEYS
        and path[2:-1] in _TEXT_PARENTS
    ):
        return node.value
    return value


def _scalar(node: Node) -> Any:
    if node.tag == _TAG + "binary":
        try:
            return base64.b64decode(node.value).decode()
        except ValueError:
            raise YamlError(f"line {node.line}: !!binary is not UTF-8 text in Base64") from None
    if node.tag not in _TYPES and (node.tag or not node.plain):
        return node.value
    value = _WORDS[node.value] if node.value in _WORDS else _number(node.value)
    if node.tag and type(value) not in _TYPES[node.tag]:
        raise YamlError(f"line {node.line}: the value is no !!{node.tag.removeprefix(_TAG)}")
    return value


def _number(text: str) -> Any:
    """Parse a number as Go does. Other text and overflows, like the commit 12e45678, stay text.

    Dates, .inf and .nan stay text too. Docker's client garbles or rejects them.
    """
    if text[0] not in "+-0123456789" and not _FRACTION.fullmatch(text):
        return text
    digits = text.replace("_", "")
    # Python rejects thousands of digits, which are far beyond 64 bits.
    if len(digits) < 1000 and _INTEGER.fullmatch(digits):
        # A leading 0 means octal in Go, while Python needs 0o.
        whole = int(re.sub(r"^([-+]?)0(?=[0-7])", r"\g<1>0o", digits), 0)
        if -(2**63) <= whole < (2**63 if digits[0] == "+" else 2**64):
            return whole
    if _FLOAT.fullmatch(digits) and math.isfinite(number := float(digits)):
        return number
    return text
