"""What a job, a health check, a hook or Docker prints has no secret."""

from types import SimpleNamespace

import pytest

from ansible_collections.monsterstack.swarm.plugins.action import _release_finish
from ansible_collections.monsterstack.swarm.plugins.module_utils.jobs import runs
from ansible_collections.monsterstack.swarm.plugins.module_utils.model import redaction
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.comparison import (
    Comparison,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout import ended

TOKEN = "made-up-4f9a2c71"


@pytest.mark.parametrize(
    "line", ["A={}", "export A='{}'", 'A = "{}"  # live', "A=redis://:{}@db/0", "{}"]
)
def test_a_value_of_a_mounted_env_file_is_masked(line):
    file = f"PORT=8000\n{line.format(TOKEN)}\n"
    assert redaction.masked(f"{TOKEN} at 8000", [file]) == "******** at 8000"


def test_dockers_error_lacks_the_password_of_a_url():
    plan = {"compose": {"services": {"web": {"environment": {"URL": f"pg://a:{TOKEN}@db"}}}}}
    assert redaction.docker_error({"stderr": f"bad {TOKEN}"}, plan) == "bad ********"


def test_the_log_of_a_scheduled_job_is_masked():
    text = f"got {TOKEN}\n".encode()
    frame = b"\1\0\0\0" + len(text).to_bytes(4, "big") + text
    engine = SimpleNamespace(stream=lambda *_words: [frame])
    spec = {"TaskTemplate": {"ContainerSpec": {"Env": [f"TOKEN={TOKEN}"]}}}
    assert runs.read_log(engine, {"ID": "a", "Spec": spec}) == "got ********\n"


def test_a_health_check_shows_neither_a_variable_nor_a_secret():
    compose = {"services": {"web": {"environment": {"TOKEN": TOKEN}}}}
    action = SimpleNamespace(
        _comparison=Comparison(True, ["web"], 0, compose=compose),
        _templar=SimpleNamespace(template=lambda value: value),
        _display=None,
        variables={"stack_secrets": {"db": "walnut"}},
    )
    health = {"Status": "unhealthy", "Log": [{"ExitCode": 1, "Output": f"{TOKEN} walnut"}]}
    asked = [{"item": {"service": "web", "node": "m1"}, "container": {"State": {"Health": health}}}]
    (line,) = ended.explain(
        asked, {}, lambda text: _release_finish.ActionModule._masked(action, text)
    )
    assert line.endswith("printed: ******** ********")
