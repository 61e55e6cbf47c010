# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Recognise the Go templates that Swarm can expand, and escape any other text.

Swarm expands environment values, the host name and mounts (swarmkit, template/expand.go). It
rejects a service with an invalid template, and its error quotes the whole text.
"""

from __future__ import annotations

import re

ESCAPED = '{{"{{"}}'
# From swarmkit, template/context.go. Labels need `index`, because Swarm validates without labels.
FIELDS = {
    "Service": ("ID", "Name", "Labels"),
    "Node": ("ID", "Hostname", "Platform", "Platform.Architecture", "Platform.OS"),
    "Task": ("ID", "Name", "Slot"),
}
_PATHS = {"", *FIELDS, *(f"{top}.{one}" for top, names in FIELDS.items() for one in names)}
_OPENING = ("block", "define", "if", "range", "with")
# These are the functions of Go's text/template, and Swarm's `join`.
_FUNCTIONS = (
    *("and", "call", "eq", "ge", "gt", "html", "index", "join", "js", "le", "len", "lt", "ne"),
    *("not", "or", "printf", "slice", "template", "urlquery"),
)
_WORDS = {
    *_OPENING,
    *_FUNCTIONS,
    *("break", "continue", "else", "end", "false", "nil", "print", "println", "true"),
}
_BETWEEN = ("|", ",", "=", ":=")
_COMMENT = re.compile(r"(?:-\s)?/\*.*?\*/(?:\s-)?}}", re.DOTALL)
_CLOSE = re.compile(r"(?:\s+-|\s*)}}")
_TOKEN = re.compile(
    r"""\s*("(?:[^"\\\n]|\\.)*"|`[^`]*`|'(?:[^'\\]|\\[^']+|\\')'|:?=|[|(),]"""
    r"|(?:[-+]?(?:0[xX][0-9a-fA-F]+|\d+(?:\.\d*)?(?:[eE][-+]?\d+)?)"
    r"|[$.][\w.]*|[^\W\d]\w*)(?=[\s|(),.:=}]))"
)
_MEANT = re.compile(r"\{\{[^{}]*(?<![\w.])\.(?:Service|Node|Task)\b")


def is_valid(text: str) -> bool:
    """Return whether Swarm accepts a template's tokens; the types of values are not checked."""
    blocks: list[str] = []
    variables = {"$"}
    at = 0
    while (start := text.find("{{", at)) >= 0:
        if comment := _COMMENT.match(text, start + 2):
            at = comment.end()
            continue
        tokens, at = _action(text, start + 2)
        if not _is_pipeline(tokens):
            return False
        if ":=" in tokens:
            variables.update(tokens[: tokens.index(":=")])
        if tokens[0] in ("else", "end") and not blocks:
            return False
        # Inside of a block a field may belong to something else, or may never be evaluated.
        if not all(_is_known(one, variables, bool(blocks) or ")" in tokens) for one in tokens):
            return False
        if tokens[0] in _OPENING:
            blocks.append(tokens[0])
        elif tokens[0] == "end":
            blocks.pop()
    return not blocks


def _action(text: str, at: int) -> tuple[list[str], int]:
    """Return the tokens up to `}}` and the next index; a malformed action has no tokens."""
    tokens: list[str] = []
    at += text[at : at + 1] == "-" and text[at + 1 : at + 2].isspace()
    while not (close := _CLOSE.match(text, at)):
        if not (token := _TOKEN.match(text, at)):
            return [], at
        tokens.append(token[1])
        at = token.end()
    return tokens, close.end()


def _is_pipeline(tokens: list[str]) -> bool:
    if not tokens or tokens.count("(") != tokens.count(")"):
        return False
    first, last = tokens[0], tokens[-1]
    if first in (*_BETWEEN, ")", "nil") or (last in _BETWEEN and last != "|"):
        return False
    if last in (*_OPENING, *_FUNCTIONS) and tokens[-2:-1] != ["|"]:
        return False
    # Only a function takes arguments.
    return len(tokens) == 1 or first.isidentifier() or first == "(" or tokens[1] in _BETWEEN


def _is_known(token: str, variables: set[str], any_field: bool) -> bool:
    if token[0] == "$":
        return token.partition(".")[0] in variables
    if token[0] == ".":
        return any_field or token[1:] in _PATHS
    return token in _WORDS or not token.isidentifier()


def as_text(value: str) -> str:
    """Escape `{{` in an environment value, unless the value is or resembles a Swarm template."""
    return value if is_valid(value) or _MEANT.search(value) else value.replace("{{", ESCAPED)
