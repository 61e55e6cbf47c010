"""site.yml names a waiting update, whether the manager compares the stack or the facts suffice."""

import re
from functools import partial

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.records.history import given_sha256
from tests.unit.release import test_recordings as recordings

STACK = "services: {web: {image: 'web:1', deploy: {labels: {monsterstack.swarm.deferred: user}}}}"


@pytest.mark.extended
def test_a_no_op_run_prints_the_command_for_a_pending_update(tmp_path, monkeypatch):
    site = partial(recordings.release, playbook=recordings.AS_SITE, files={"stack.yml": STACK})
    compared = site(tmp_path / "compared", compared={**recordings.UNCHANGED, "waiting": ["web"]})

    (call,) = compared.of("stack_release")
    standing = {**recordings.UNCHANGED, "stands": True, "services": ["web"], "seconds_needed": 1}
    standing["given_sha256"] = given_sha256(call["args"]["compose_text"])
    web = {"image": "web:1", "ports": [], "secrets": [], "stopped": False, "deferred": []}
    facts = partial(recordings.info, stacks={"shop": {"services": {"web": web}}})
    monkeypatch.setitem(recordings.RUNNING, "standing", standing)
    monkeypatch.setattr(recordings, "info", facts)
    known = site(tmp_path / "known")
    assert known.of("stack_release") == []

    for done in (compared, known):
        assert done.code == 0, done.output
        assert re.search(r"rolling_update.* -e stack=shop", done.output), done.output
