"""`apply --dry-run` names the rejections that the first one hides."""

import json
import sys

import pytest

from monsterstack import dry_apply

# It ends at the first of its arguments whose check it does not pass.
PLAYBOOK = """
import json, os, pathlib, sys
errors = [f"fault [{name}]" for name in sys.argv[1:] if name not in os.environ["PASSED"].split()]
folder = pathlib.Path("artifacts/site")
folder.mkdir(parents=True, exist_ok=True)
(folder / "result.json").unlink(missing_ok=True)
if errors[:1] == ["fault [crash]"]:
    sys.exit(250)
usual = {"playbook": "site.yml", "seconds": 1, "releases": [], "unreachable": []}
result = {"errors": errors[:1], "succeeded": not errors, **usual}
(folder / "result.json").write_text(json.dumps(result))
(folder / "junit.xml").write_text("")
sys.exit(2 if errors else 0)
"""
RUNS = {
    "no rejection": ([], []),
    "three stages": (["env-vault", "port-undeclared", "container-data"], None),
    "a crash": (["env-vault", "crash"], ["env-vault"]),
    "an invalid file": (
        ["env-vault", "stack-files", "container-data"],
        ["env-vault", "stack-files"],
    ),
}


@pytest.mark.parametrize(("faults", "named"), RUNS.values(), ids=RUNS)
def test_the_result_has_each_rejection_up_to_invalid_input(faults, named, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    command = [sys.executable, "-c", PLAYBOOK, *faults]
    code = dry_apply.run(command, lambda passed: {"PASSED": " ".join(passed)})
    errors = [f"fault [{name}]" for name in (faults if named is None else named)]
    assert code == (2 if faults else 0)
    result = json.loads(dry_apply.RESULT.read_bytes())
    assert (result["errors"], result["succeeded"]) == (errors, not faults)
    assert "\n".join(errors) in dry_apply.RESULT.with_name("junit.xml").read_text()
