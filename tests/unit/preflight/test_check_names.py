"""Every rejection has a name, and a check can be skipped by it."""

import ast
import re
from pathlib import Path

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import runner as lint
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.check_names import (
    CHECKS,
    check_skipped,
    named,
    rejections,
    skipped,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.findings import (
    error,
    warning,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.lint_rules import (
    RULES,
    excused,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.words import check_words
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.preflight.skip_checks import (
    skip_checks,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.runtime.vocabulary import (
    vocabulary,
)

PLUGINS = Path(__file__).resolve().parents[3] / "plugins"
NAMES = {*CHECKS, *RULES}
PREFLIGHT = (
    "plugin_utils/calls/command_line",
    "plugin_utils/calls/preflight",
    "plugin_utils/calls/cluster_plan",
    "plugin_utils/preflight/checks",
    "plugin_utils/preflight/work_plan",
)
# The errors of these modules can be skipped, so a default name would be the wrong one.
CHECK_FILES = ("preflight/*", "lint/*", "*/checks", "images/build_contexts", "registry/proxies")
SELF_NAMING = ("preflight/hosts", "preflight/node_ports", "preflight/servers")
SELF_NAMING += ("registry/proxies", "lint/capacity")


def parsed(path):
    return ast.parse((PLUGINS / path).read_text("utf-8"))


def calls(tree, name):
    return [
        node
        for node in ast.walk(tree)
        if isinstance(node, ast.Call) and ast.unparse(node.func) == name
    ]


def texts(tree):
    return {node.value for node in ast.walk(tree) if isinstance(node, ast.Constant)}


def test_check_and_rule_names_are_distinct_and_kebab_case():
    assert not set(CHECKS) & set(RULES)
    assert all(re.fullmatch(r"[a-z]+(-[a-z]+)*", name) for name in NAMES)


def test_the_table_has_the_names_that_the_code_uses():
    used, literal = set(), set()
    for path in PLUGINS.rglob("*.py"):
        source = path.read_text("utf-8")
        is_check = any(path.match(f"module_utils/{pattern}.py") for pattern in CHECK_FILES)
        if path.name != "check_names.py" and ("check_names" in source or is_check):
            tree = ast.parse(source)
            literal |= texts(tree)
            for name in ("named", "rejections", "preflight.reject", "self.reject"):
                used = used.union(*(texts(call.args[0]) for call in calls(tree, name)))
    assert used <= NAMES
    assert set(CHECKS) <= literal


@pytest.mark.parametrize("plugin", PREFLIGHT)
def test_every_preflight_rejection_has_a_check_name(plugin):
    tree = parsed(f"{plugin}.py")
    made = {
        ast.unparse(node.target if isinstance(node, ast.NamedExpr) else node.targets[0])
        for node in ast.walk(tree)
        if isinstance(node, ast.Assign | ast.NamedExpr) and calls(node.value, "rejections")
    }
    reasons = [call.args[1] for call in calls(tree, "printing.refuse")]
    for call in calls(tree, "CallError"):
        reasons += [arg.value if isinstance(arg, ast.Starred) else arg for arg in call.args]
    assert reasons
    bare = [one for one in reasons if not calls(one, "rejections") and ast.unparse(one) not in made]
    assert [ast.unparse(one) for one in bare] == []


@pytest.mark.parametrize("module", SELF_NAMING)
def test_every_error_about_a_host_has_its_own_name(module):
    tree = parsed(f"module_utils/{module}.py")
    naming = calls(tree, "named")
    covered = {id(node) for call in naming for node in ast.walk(call)}
    wrapped = {ast.unparse(node) for call in naming for node in ast.walk(call)}
    bare = []
    for function in (node for node in tree.body if isinstance(node, ast.FunctionDef)):
        last = function.body[-1]
        if function.name in wrapped or (isinstance(last, ast.Return) and last.value in naming):
            continue
        for node in ast.walk(function):
            if isinstance(node, ast.Call) and id(node) not in covered:
                may_fail = re.search(r"\b(error|level)\b", ast.unparse(node.func))
                bare += [node.lineno] if may_fail and len(node.args) < 4 else []
    assert bare == []


def test_every_check_of_the_doctor_has_a_name():
    tree = parsed("module_utils/diagnostics/doctor.py")
    (diagnose,) = (node for node in tree.body if getattr(node, "name", "") == "diagnose")
    parts = [node.value.func for node in ast.walk(diagnose) if isinstance(node, ast.Starred)]
    assert {ast.unparse(one) for one in parts} == {"named", "check_hosts", "_check_network"}


def test_a_finding_keeps_its_own_name():
    found = [error("a", "b", "", "port-taken"), error("a", "b", ""), warning("a", "b", "")]
    assert [one.rule for one in named("host-name", found)] == ["port-taken", "host-name", ""]
    assert rejections("stack-files", [*found[:2], "No."]) == [
        "a: b. [port-taken]",
        "a: b. [stack-files]",
        "No. [stack-files]",
    ]


@pytest.mark.parametrize(
    ("name", "skip", "level"),
    [
        ("port-taken", ["port-taken"], "warning"),
        ("host-clock", ["port-taken", "host-clock"], "warning"),
        ("host-clock", ["port-taken"], "error"),
        ("port-reserved", ["port-reserved"], "error"),
        ("stack-files", ["stack-files"], "error"),
    ],
)
def test_skip_checks_turns_only_skippable_errors_into_warnings(name, skip, level):
    assert [(one.level, one.rule) for one in skipped([error("a", "b", "c", name)], skip)] == [
        (level, name)
    ]


def test_force_and_ignore_do_not_excuse_invalid_input():
    found = [error("a", "b", "c", "stack-files")]
    assert excused(found, ["stack-files"], force=True) == found


def test_a_skipped_rule_is_a_warning_under_strict_too():
    found = [warning("a", "b", "c", "health-redis"), warning("a", "b", "c", "place-limit")]
    left = lint.judge(found, {"strict": True}, skip=["health-redis"])
    assert {one.rule: one.level for one in left} == {
        "place-limit": "error",
        "health-redis": "warning",
    }


@pytest.mark.parametrize(
    ("name", "hint"),
    [
        ("port_taken", "Did you mean port-taken?"),
        ("HOST-CLOCK", "Did you mean host-clock?"),
        ("all", "square brackets"),
        ("port-reserved", "lint.ignore"),
        ("stack-files", "Correct"),
    ],
)
def test_an_unknown_or_unskippable_check_name_is_rejected_with_a_hint(name, hint):
    (found,) = check_skipped(["host-memory", name])
    assert (found.level, found.where) == ("error", "skip_checks")
    assert hint in found.remedy


@pytest.mark.parametrize(
    ("value", "valid"),
    [("a-b, c", True), (["a-b", "c"], True), ([], True), ([{"a": 1}], False), (True, False)],
)
def test_skip_checks_must_be_a_string_or_a_list(value, valid):
    assert (check_words({"skip_checks": value}, vocabulary()[0]) == []) is valid


def test_skip_checks_is_merged_from_all_nodes():
    class Templar:
        def template(self, value):
            return value

    variables = {
        "skip_checks": "port-taken, host-clock",
        "groups": {"managers": ["m1"], "workers": ["w1"], "other": ["x"]},
        "hostvars": {"m1": {}, "w1": {"skip_checks": ["host-memory"]}, "x": {"skip_checks": "no"}},
    }
    assert skip_checks(Templar(), variables) == ["host-clock", "host-memory", "port-taken"]
