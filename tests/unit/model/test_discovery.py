"""A proxy starts when a name behind it resolves, or after a limit."""

import subprocess

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.model import discovery

pytestmark = pytest.mark.waits


@pytest.fixture(name="start")
def fixture_start(tmp_path):
    """shop_web resolves at its second lookup. `start` returns the lookups that preceded it."""
    getent = tmp_path / "getent"
    getent.write_text('#!/bin/sh\necho "$2" >>asked\n[ "$(grep -c shop_web asked)" -gt 1 ]\n')
    getent.chmod(0o755)

    def start(*names):
        command = ["sh", "-ec", f"{discovery.wait_for_any(names)}; cat asked"]
        env = {"PATH": f"{tmp_path}:/usr/bin:/bin"}
        return subprocess.check_output(command, cwd=tmp_path, env=env, text=True).split()

    return start


def test_one_name_that_resolves_ends_the_wait(start):
    assert start("shop_web", "shop_stopped") == ["shop_stopped", "shop_web"] * 2


def test_a_proxy_without_any_task_behind_it_still_starts(start, monkeypatch):
    monkeypatch.setattr(discovery, "SECONDS", 3)
    assert set(start("shop_stopped")) == {"shop_stopped"}
