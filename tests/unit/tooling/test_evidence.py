"""The journals that a failed scenario keeps hold no secret, and a dead node costs no other's."""

from types import SimpleNamespace

import pytest

from tests.machines import evidence

ESP = "Key: 0x" + "9f" * 20
KEY = "-----BEGIN EC PRIVATE KEY-----\nMHcCAQ\n-----END EC PRIVATE KEY-----"


@pytest.mark.parametrize(
    "secret",
    ["SWMTKN-1-3pu6-7p73", "SWMKEY-1-a+b/c", "AGE-SECRET-KEY-1QQ", KEY, "from-a-file", ESP],
)
def test_secrets_are_masked(secret):
    assert evidence.masked(f"a {secret} b", ["x\nfrom-a-file\n", ""]) == "a [masked] b"


def test_each_node_gets_a_log_file_even_if_one_is_unreachable(tmp_path):
    def dead(*_words):
        raise AssertionError("no route")

    (tmp_path / "password").write_text("the password\n")
    nodes = [
        SimpleNamespace(name="m1", run=dead),
        SimpleNamespace(name="w1", run=lambda *_words: "login with the password"),
    ]
    evidence.keep(SimpleNamespace(credentials=tmp_path, nodes=nodes), tmp_path / "kept", 5)
    assert "no route" in (tmp_path / "kept/m1.txt").read_text()
    assert (tmp_path / "kept/w1.txt").read_text() == "login with [masked]"
    assert "/proc/loadavg" in (tmp_path / "kept/load.txt").read_text()
