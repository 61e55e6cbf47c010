"""The dispatcher decodes a task's arguments by a signature, and encodes the result."""

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from enum import Enum
from pathlib import Path
from typing import Any, Literal

import pytest
from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.secrets import mask_secrets
from ansible.module_utils.testing import patch_module_args

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.calls import Calls, Changed
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.client import EngineError
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.signatures import (
    CallError,
    Secret,
    decode,
    encode,
    evaluated,
)


class Mode(Enum):
    FAST = "fast"


@dataclass(frozen=True)
class Login:
    user: str
    password: Secret[str] = ""
    modes: list[Mode] = field(default_factory=list)


@pytest.mark.parametrize(
    ("kind", "value", "expected"),
    [
        (int, "90", 90),
        (str, 2.0, "2.0"),
        (bool, "no", False),
        (float, "1.5", 1.5),
        (int | None, None, None),
        (int | None, "3", 3),
        (Sequence[str], "a,b", ["a", "b"]),
        (tuple[int, ...], ["1", 2], (1, 2)),
        (tuple[str, int], [1, "2"], ("1", 2)),
        (Mapping[str, Any], {"a": "1"}, {"a": "1"}),
        (Mapping[str, int], {"a": "1"}, {"a": 1}),
        (Literal["a", "b"], "b", "b"),
        (Path, "~/a", Path.home() / "a"),
        (Login, {"user": "ann", "modes": ["fast"], "changed": True}, Login("ann", "", [Mode.FAST])),
    ],
)
def test_a_value_is_converted_to_its_type(kind, value, expected):
    assert decode(kind, value) == expected


@pytest.mark.parametrize(
    ("kind", "value"),
    [
        (int, "many"),
        (bool, "maybe"),
        (str, ["a"]),
        (Path, ""),
        (Mode, "slow"),
        (Literal["a"], "b"),
        (list[str], None),
        (tuple[str, int], ["a"]),
        (Login, {"password": "x"}),
    ],
)
def test_a_value_of_another_type_is_rejected(kind, value):
    with pytest.raises((TypeError, ValueError)):
        decode(kind, value)


def test_an_annotation_that_is_text_is_evaluated_without_the_union_operator():
    class Old(type):
        def __or__(cls, _other):
            raise TypeError("as in Python 3.9")

    kind = Old("Kind", (), {})
    found = evaluated({"x": "list[Kind | None]"}, {"Kind": kind})
    assert found["x"].__args__[0].__args__ == (kind, type(None))


def test_a_whole_number_stays_whole_in_a_stored_record():
    assert json.dumps(decode(list[float], [1, 1.5])) == "[1, 1.5]"


def test_a_result_becomes_json_data():
    result = {"logins": (Login("ann", "", [Mode.FAST]),), "file": Path("/a")}
    logins = [{"user": "ann", "password": "", "modes": ["fast"]}]
    assert encode(result) == {"logins": logins, "file": "/a"}


calls = Calls()


@calls.add(failure="the login at {address}: {error}")
def log_in(*, address: str, login: Login | None = None, tries: int = 1) -> Changed:
    if address == "down":
        raise EngineError(500, "no response")
    if address == "closed":
        raise CallError("it is closed.", "Open it.", tries=tries)
    return Changed(login is not None)


@calls.add(supports_check_mode=True)
def look(check_mode: bool) -> Mapping[str, bool]:
    return {"is_dry": check_mode}


@pytest.fixture
def call(capsys, monkeypatch):
    monkeypatch.setattr(AnsibleModule, "log", lambda *_args, **_more: pytest.fail("it logs"))

    def run(name, options=(), **arguments):
        task = {"call": name, "arguments": arguments, **dict(options)}
        with patch_module_args(task), pytest.raises(SystemExit):
            calls.serve()
        return json.loads(capsys.readouterr().out)

    return run


def test_only_a_function_that_supports_check_mode_runs_in_it(call):
    dry = {"_ansible_check_mode": True}
    assert call("look", dry) == {"changed": False, "is_dry": True}
    assert call("log_in", dry, address="down")["skipped"]


def test_a_failure_has_its_wording_and_its_keys(call):
    assert call("log_in", address="down")["msg"].startswith("the login at down: ")
    closed = {"failed": True, "msg": "it is closed.\nOpen it.", "tries": 2}
    assert call("log_in", address="closed", tries="2") == closed


def test_wrong_arguments_are_named_without_their_values(call):
    result = call("log_in", adress="a", tries="a-secret-by-mistake")
    assert result["failed"]
    for words in ("address is missing", "adress is unknown", "tries is not of the type"):
        assert words in result["msg"]
    assert "a-secret-by-mistake" not in json.dumps(result)
    assert "log_in, look" in call("lok")["msg"]


def test_only_the_secret_part_of_an_argument_is_masked(call):
    login = {"user": "a-users-name", "password": "a-password-of-the-test"}
    result = call("log_in", {"_ansible_inject_invocation": True}, address="a", login=login)
    assert result.pop("_ansible_new_secrets") == [login["password"]]
    assert login["password"] not in json.dumps(result)
    assert mask_secrets("a-users-name a-password-of-the-test") == "a-users-name $REDACTED$"
