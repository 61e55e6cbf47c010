"""site.yml takes a repository over only with data=lost, and warns of a swarm that only reads."""

import json

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.backup import node_program
from ansible_collections.monsterstack.swarm.plugins.modules import _volume_backup as module

# The node's access, take_over and check mode. Then the call, whether it changed, and the warnings.
CASES = {
    "its own": ("OWNER", True, False, ("", False, 0)),
    "another's": ("FOREIGN", False, False, ("claim", False, 1)),
    "taken over": ("FOREIGN", True, False, ("take-over", True, 0)),
    "a copy, taken over": ("TWIN", True, False, ("take-over", True, 0)),
    "a dry run": ("FOREIGN", True, True, ("", True, 0)),
    "a rehearsal": ("READ_ONLY", True, False, ("", False, 0)),
}


@pytest.mark.parametrize(("access", "take_over", "dry", "expected"), CASES.values(), ids=CASES)
def test_only_a_confirmed_run_takes_over(tmp_path, monkeypatch, access, take_over, dry, expected):
    state, calls, program = (tmp_path / name for name in ("access.json", "calls", "program"))
    state.write_text(json.dumps({"access": access, "problem": "why"}))
    calls.touch()
    program.write_text(
        f"#!/bin/sh\nprintf %s $1 >>{calls}\n"
        f"""[ $1 = claim ] || echo '{{"access": "OWNER", "problem": ""}}' >{state}\n"""
    )
    program.chmod(0o700)
    monkeypatch.setattr(node_program, "STATE", tmp_path)
    monkeypatch.setattr(node_program, "PROGRAM", str(program))
    changed, gaps = module.claim(take_over, dry)
    assert (calls.read_text(), changed, len(gaps)) == expected
