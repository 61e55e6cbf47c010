"""A stack's own file: what it may say, and how it is told what is wrong."""

from collections.abc import Iterator
from dataclasses import replace
from datetime import date
from typing import Any

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.definition_keys import (
    check_definition,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition import (
    SCHEMA,
    Key,
    is_stack_file,
)
from tests.unit.playing import PROJECT

FILE = "shop/definition.yml"
PAGE = {"name": "the page", "path": "/"}
VOLUME = {"name": "shop_data", "service": "shop_db"}
# Each row: what stands under stack_definition beside a tag, and all findings about it.
JUDGED: dict[str, tuple[dict[str, Any], list[str]]] = {
    "nothing more": ({}, []),
    "templates of any kind": (
        {"pins": {"a": "{{ groups.workers }}"}, "smoke": "{% if a %}{% endif %}", "tag": "{{ b }}"},
        [],
    ),
    "settings are the template's": ({"settings": {"prot": 1, "web": {"x": [None, {}]}}}, []),
    "values that are no texts": (
        {
            "build_args": {"DEBUG": True, "JOBS": 2, "DAY": date(2026, 1, 1)},
            "backup": [{**VOLUME, "before": ["sleep", 1]}],
        },
        [],
    ),
    "a misspelt key": ({"pin": {}}, ["pin: nothing here reads this key. Did you mean pins?"]),
    "a key of the template": (
        {"hostname": "x"},
        ["hostname: nothing here reads this key. Values for the template belong under settings."],
    ),
    "misspelt in a list": (
        {"smoke": [PAGE, {**PAGE, "contain": "x"}]},
        ["smoke[1].contain: nothing here reads this key. Did you mean contains?"],
    ),
    "misspelt under a name": (
        {"build": {"web": {"context": "web", "repository": "web", "args": {}}}},
        ["build.web.args: nothing here reads this key. Use context, repository."],
    ),
    "misspelt and missing": (
        {"backup": [{"name": "shop_data", "servcie": "shop_db"}]},
        [
            "backup[0].servcie: nothing here reads this key. Did you mean service?",
            "backup[0].service: it is missing. Add it: the service that uses it; "
            "`STACK_SERVICE` and `STACK_VOLUME` also work.",
        ],
    ),
    "a number for a tag": (
        {"tag": 2.10},
        ["tag: it is a number, not a text. Write one text, in quotes."],
    ),
    "a date for a tag": (
        {"tag": date(2026, 1, 1)},
        ["tag: it is a date, not a text. Write one text, in quotes."],
    ),
    "a dictionary for a list": (
        {"smoke": PAGE},
        ["smoke: it is a dictionary, not a list. Write it as a YAML list, with a dash before "
            "each entry."],
    ),
    "a list for a dictionary": (
        {"pins": ["shop.data"]},
        ["pins: it is a list, not a dictionary. Write NAME: VALUE, each on a line of its own."],
    ),
    "one host for a list": (
        {"pins": {"shop.data": "w1"}},
        ["pins.shop.data: it is a text, not a list. Write it as a YAML list, with a dash "
            "before each entry."],
    ),
    "rules of the lint": (
        {"lint": {"strict": True, "ignore": {"update-pause": "somebody looks at each release"}}},
        [],
    ),
    "an ignored rule without a reason": (
        {"lint": {"ignore": {"health-missing": None}}},
        ["lint.ignore.health-missing: it has no value. Give it one, or take the key out."],
    ),
    "no number, no truth": (
        {"probe": {"status": "200", "png": "yes"}},
        [
            "probe.status: it is a text, not a number. Write it in digits, without quotes.",
            "probe.png: it is a text, not true or false. Write true or false, without quotes.",
        ],
    ),
    "pages that nobody could ask for": (
        {"probe": {"path": "index", "status": 9999, "header": {"X": "("}}, "smoke": [
            {"name": "a", "path": "http://x/"}, {"name": "b", "path": "{{ page }}"}]},
        [
            "probe.path: it is not a path that begins with /. Correct it.",
            "probe.status: it is not a status of HTTP, 100 to 599. Correct it.",
            "probe.header.X: it is not a regular expression. Correct it.",
            "smoke[0].path: it is not a path that begins with /. Correct it.",
        ],
    ),
    "routes that nobody could take": (
        {
            "routes": [
                {"host": "https://a.example", "service": "web", "port": 1, "path": "api"},
                {"host": "a`) || PathPrefix(`/", "service": "web", "port": 1},
                {"host": "a.example", "service": "web", "port": 1, "answer_within": "3s"},
                {"host": "192.0.2.1", "service": "web", "port": 1, "allow": ["192.0.2.0/33"]},
                {"host": "2001:db8::1", "service": "web", "port": 1, "users": ["ann"]},
            ]
        },
        [
            "routes[0].host: it is not a name (bücher.example is xn--bcher-kva.example) or an "
            "address, without a port and https://. Correct it.",
            "routes[0].path: it is not a path that begins with / and has none of ? # %, spaces and "
            "commas. Correct it.",
            "routes[1].host: it is not a name (bücher.example is xn--bcher-kva.example) or an "
            "address, without a port and https://. Correct it.",
            "routes[2].answer_within: it is not one of 1s, 2s, 5s, 10s. Correct it.",
            "routes[3].allow[0]: it is not a network as 192.0.2.0/24. Correct it.",
            "routes[4].users[0]: it is not a line as `htpasswd -nbB` prints it. Correct it.",
        ],
    ),
    "nothing behind the colon": (
        {"images": None, "secrets": {"a": None}},
        [
            "images: it has no value. Give it one, or take the key out.",
            "secrets.a: it has no value. Give it one, or take the key out.",
        ],
    ),
}  # fmt: skip


@pytest.mark.parametrize(("more", "findings"), JUDGED.values(), ids=JUDGED)
def test_invalid_definition_keys_and_values_are_reported_with_a_remedy(
    more: dict[str, Any], findings: list[str]
) -> None:
    content = {"stack_definition": {"tag": "1.0", **more}}
    said = [str(finding) for finding in check_definition(FILE, content)]
    assert said == [f"{FILE}: stack_definition.{finding}" for finding in findings]


def test_a_secret_of_the_wrong_type_is_not_printed() -> None:
    content = {"stack_definition": {"tag": "1", "secrets": {"pin": 4711, "key": ["hidden"]}}}
    said = " ".join(str(finding) for finding in check_definition(FILE, content))
    assert "secrets.pin" in said
    assert "secrets.key" in said
    assert "4711" not in said
    assert "hidden" not in said


# Each row: a whole file, and all findings about it.
WHOLE: dict[str, tuple[Any, list[str]]] = {
    "a stack file of Docker's": (
        {"services": {}},
        ["it is a stack file. Write what the stack is made of to definition.yml."],
    ),
    "empty": (
        None,
        ["it has no dictionary stack_definition. Put the file's whole content under that key."],
    ),
    "everything is wrong": (
        {"force": True, "stack_definition": {"smokes": []}},
        [
            "force: a stack's file has stack_definition alone. Take it out; values of a stack "
            "belong to the inventory's NAME_settings.",
            "stack_definition.smokes: nothing here reads this key. Did you mean smoke?",
        ],
    ),
}


@pytest.mark.parametrize(("content", "findings"), WHOLE.values(), ids=WHOLE)
def test_all_structural_errors_of_a_definition_file_are_reported(
    content: Any, findings: list[str]
) -> None:
    said = [str(finding) for finding in check_definition(FILE, content)]
    assert said == [f"{FILE}: {finding}" for finding in findings]


def test_a_docker_stack_file_is_distinguished_from_a_definition() -> None:
    assert is_stack_file({"version": "3.8", "services": {}})
    assert not is_stack_file({"stack_definition": {"services": {}}})
    assert not is_stack_file("services")


def kind(key: Key) -> str:
    """A key's kind as the page writes it, which is how YAML does."""
    if key.short:
        return f"{kind(key.short)} or {kind(replace(key, short=None))}"
    inside = kind(key.each) if key.each else "…"
    if key.kind == "dictionary":
        return f"{{NAME: {inside}}}" if key.each else "{…}"
    if key.kind == "list":
        return f"[{inside}]"
    return {"truth": "true or false", "value": "text or number"}.get(key.kind, key.kind)


def rows(path: str, key: Key) -> Iterator[str]:
    """The page's rows for the keys below `path`, each followed by those below it."""
    for name, one in key.keys.items():
        required = ", required" if one.required else ""
        yield f"| `{path}{name}` | `{kind(one)}`{required} | {one.help} |"
        yield from rows(f"{path}{name}.", one)
    if key.each:
        yield from rows(f"{path}NAME." if key.kind == "dictionary" else path, key.each)


def test_the_table_in_the_docs_matches_the_schema() -> None:
    """After a change of the schema: the table that this wants is the one for the page."""
    page = (PROJECT / "docs/definition.md").read_text(encoding="utf-8")
    table = "\n".join(["| key | kind | meaning |", "|---|---|---|", *rows("", SCHEMA)])
    assert table in page


@pytest.mark.parametrize("page", ["definition.md", "stacks.md"])
def test_the_example_definitions_in_the_docs_are_valid(page: str) -> None:
    text = (PROJECT / "docs" / page).read_text(encoding="utf-8")
    examples = [part.split("```")[0] for part in text.split("```yaml\n")[1:]]
    definitions = [one for one in examples if "stack_definition:" in one]
    assert definitions
    for one in definitions:
        assert check_definition(page, yaml.safe_load(one)) == []
