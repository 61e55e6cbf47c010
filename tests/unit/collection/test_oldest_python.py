"""Modules run on Python 3.9, the system's own on Rocky and Alma 9.

ruff checks the syntax. These are the newer features that it lets pass; the suite `hosts` runs
many of the modules on a real 3.9.
"""

import ast
from pathlib import Path

import pytest

PLUGINS = Path(__file__).resolve().parents[3] / "plugins"
NEWER_NAMES = {
    *("UTC", "StrEnum", "TypeAlias", "Self", "pairwise", "file_digest", "tomllib", "bit_count"),
    "VERIFY_X509_PARTIAL_CHAIN",
}
NEWER_KEYWORDS = {"zip": {"strict"}, "dataclass": {"slots", "kw_only"}, "field": {"kw_only"}}


def too_new(source):
    found = []
    for node in ast.walk(ast.parse(source)):
        name = node.name if isinstance(node, ast.alias) else getattr(node, "attr", None)
        if name in NEWER_NAMES:
            found.append(name)
        if isinstance(node, ast.Subscript) and isinstance(node.slice, ast.NamedExpr):
            found.append(":= as an index")
        if isinstance(node, ast.Call) and isinstance(node.func, ast.Name):
            newer = NEWER_KEYWORDS.get(node.func.id, ())
            found += [keyword.arg for keyword in node.keywords if keyword.arg in newer]
            if node.func.id == "isinstance" and isinstance(node.args[1], ast.BinOp):
                found.append("isinstance with |")
    return found


@pytest.mark.parametrize(
    "source",
    ["zip(a, strict=True)", "isinstance(a, int | str)", "from datetime import UTC", "a[b := 1]"],
)
def test_newer_features_are_found(source):
    assert too_new(source)


def test_modules_use_no_feature_newer_than_python_3_9():
    files = [*PLUGINS.glob("modules/*.py"), *PLUGINS.glob("module_utils/**/*.py")]
    files += PLUGINS.parent.glob("roles/*/files/**/*.py")
    assert len(files) > 100
    found = {file: too_new(file.read_text("utf-8")) for file in files}
    assert {name: features for name, features in found.items() if features} == {}
