"""Every playbook has a dry run on machines that must succeed and change nothing."""

import ast
from pathlib import Path

import pytest
import yaml

from tests.machines.cluster import PROJECT
from tests.machines.dry_runs import steady_facts

WORDS = yaml.safe_load((PROJECT / "playbooks/vars/words.yml").read_text("utf-8"))
TABLES = PROJECT / "molecule/hosts/tests/test_10_dry_runs.py"
COMMANDS = {
    WORDS["commands"].get(playbook, {}).get("name", Path(playbook).stem.replace("_", "-")): playbook
    for playbook in WORDS["playbooks"]
}


def constants(tree):
    assignments = (node for node in tree.body if isinstance(node, ast.Assign))
    found = {}
    for node in assignments:
        names, values = node.targets[0], node.value
        if isinstance(names, ast.Tuple) and isinstance(values, ast.Tuple):
            found |= zip(map(ast.unparse, names.elts), values.elts, strict=True)
        else:
            found[ast.unparse(names)] = values
    return found


def words_of(node, known):
    """Return an argument's words. A word that only a run can tell is empty."""
    match node:
        case ast.Constant(value=str() as word):
            return [word]
        case ast.Starred(value=inner):
            return words_of(inner, known)
        case ast.Name(id=name) if name in known:
            return words_of(known[name], known)
        case ast.Tuple(elts=items) | ast.List(elts=items):
            return [word for item in items for word in words_of(item, known)]
    return [""]


def playbook_of(words):
    """Return the playbook that these words of ansible-playbook or of the command run, or ""."""
    if words[0].endswith(".yml"):
        return Path(words[0]).name
    names = (*(f"{words[0]} {word}" for word in words[1:]), words[0])
    return next((COMMANDS[name] for name in names if name in COMMANDS), "")


def playbooks_in(source):
    tree = ast.parse(source)
    known = constants(tree)
    return {
        playbook_of(words_of(ast.Tuple(node.args[1:]), known))
        for node in ast.walk(tree)
        if isinstance(node, ast.Call) and ast.unparse(node.func) == "dry_run"
    } - {""}


def test_every_playbook_has_a_dry_run_in_some_suite():
    tables = constants(ast.parse(TABLES.read_text("utf-8")))
    found = {key.value for name in ("CHANGES", "REPORTS") for key in tables[name].keys}
    for file in PROJECT.glob("molecule/*/tests/*.py"):
        found |= playbooks_in(file.read_text("utf-8"))
    missing = sorted(WORDS["playbooks"].keys() - found)
    assert not missing, f"Add a row to {TABLES.name}, or call dry_run, for: {' '.join(missing)}"


@pytest.mark.parametrize(
    ("source", "playbooks"),
    [
        ('dry_run(start, "playbooks/stop.yml", "-e", stack)', {"stop.yml"}),
        ('LOAD = ("volume", "load")\ndry_run(shop.run, *LOAD)', {"volume_load.yml"}),
        ('dry_run(shop.run, "deploy", "--stack", name, "--rehearse")', {"rehearse.yml"}),
        ('dry_run(shop.run, "deploy", "--pull")', {"rolling_update.yml"}),
        ("dry_run(shop.run, *words)", set()),
        ('shop.run("recover", "--dry-run")', set()),
    ],
)
def test_only_a_call_of_dry_run_with_known_words_counts(source, playbooks):
    assert playbooks_in(source) == playbooks


@pytest.mark.parametrize(
    ("old", "new", "is_noticed"),
    [
        ("data shop_media a.png 7 10", "data shop_media a.png 7 11", True),
        ("data shop_db 18/PG_VERSION 5", "data shop_db 18/PG_VERSION 6", True),
        ("service shop_web {}", 'service shop_web {"Labels":{}}', True),
        ("data shop_db 18/pg_wal/01 8 16", "data shop_db 18/pg_wal/02 9 16", False),
        ("data edge_acme root.pem 3 1", "data edge_acme root.pem 4 1", False),
    ],
    ids=["file", "replaced database", "service", "running database", "edge"],
)
def test_the_comparison_leaves_out_only_what_services_write_themselves(old, new, is_noticed):
    before = (
        "service shop_web {}\ndata shop_media a.png 7 10 1.5 644 0\n"
        "data shop_db 18/PG_VERSION 5 3 1.5 600 999\ndata shop_db 18/pg_wal/01 8 16 1.5 600 999\n"
        "data edge_acme root.pem 3 1 1.5 600 0\n"
    )
    assert old in before
    assert (steady_facts(before.replace(old, new)) != steady_facts(before)) == is_noticed
