"""Writes the manual's reference tables from the files that the playbooks themselves read.

A page marks a table with `<!-- generated: NAME -->` and `<!-- end -->`. Run by bin/docs.
"""

import argparse
import re
import sys
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import replace
from pathlib import Path

from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition import (
    SCHEMA,
    Key,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.runtime.vocabulary import (
    vocabulary,
)

DOCS = Path(__file__).resolve().parents[1]
MARKED = re.compile(r"(<!-- generated: ([\w-]+) -->\n).*?(<!-- end -->)", re.DOTALL)


def table(head: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    """A Markdown table."""
    lines = [f"| {' | '.join(row)} |" for row in (head, *rows)]
    return "\n".join([lines[0], "|---" * len(head) + "|", *lines[1:]])


def settings() -> str:
    """The variables that the inventory may set too."""
    rows = (
        (f"`{name}`", word.value, f"`{word.usual}`" if word.usual else "", word.help)
        for name, word in sorted(vocabulary()[0].items())
        if not word.playbooks
    )
    return table(("Variable", "Value", "Default", "Meaning"), rows)


def _kind(key: Key) -> str:
    if key.short:
        return f"{_kind(key.short)} or {_kind(replace(key, short=None))}"
    inside = _kind(key.each) if key.each else "…"
    if key.kind == "dictionary":
        return f"{{NAME: {inside}}}" if key.each else "{…}"
    if key.kind == "list":
        return f"[{inside}]"
    return {"truth": "true or false", "value": "text or number"}.get(key.kind, key.kind)


def _keys(path: str, key: Key) -> Iterator[Sequence[str]]:
    for name, one in key.keys.items():
        yield f"`{path}{name}`", f"`{_kind(one)}`{', required' if one.required else ''}", one.help
        yield from _keys(f"{path}{name}.", one)
    if key.each:
        yield from _keys(f"{path}NAME." if key.kind == "dictionary" else path, key.each)


def definition() -> str:
    """The keys of definition.yml."""
    return table(("key", "kind", "meaning"), _keys("", SCHEMA))


TABLES: dict[str, Callable[[], str]] = {"settings": settings, "definition": definition}


def main() -> int:
    """Rewrites the tables. With --check it writes nothing, and returns 1 if one is out of date."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--check", action="store_true")
    check = parser.parse_args().check
    status = 0
    for page in sorted(DOCS.glob("*.md")):
        old = page.read_text(encoding="utf-8")
        new = MARKED.sub(lambda found: f"{found[1]}\n{TABLES[found[2]]()}\n\n{found[3]}", old)
        if new != old and check:
            print(f"docs/{page.name} has a table that is out of date: run bin/docs")
            status = 1
        elif new != old:
            page.write_text(new, encoding="utf-8")
            print(f"wrote docs/{page.name}")
    return status


if __name__ == "__main__":
    sys.exit(main())
