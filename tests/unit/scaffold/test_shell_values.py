"""init writes a project although the laptop takes a required variable from its shell."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.plugin_utils.applications.web_service import (
    Hidden,
)
from tests.unit.applications.test_exposure import init, rendered
from tests.unit.applications.test_init_for_servers import WEB, compose
from tests.unit.dialect.test_compose_cases import command
from tests.unit.scaffold.test_compose_project import in_terminal, plan

NEEDS = {"REGION": "${REGION:?}", "SHOP_TOKEN": "${SHOP_TOKEN:?}", "JWT_SECRET": "${JWT_SECRET:?}"}
FILES = {"compose.yml": compose(web={**WEB, "environment": NEEDS})}


def test_a_secret_is_typed_unseen_and_an_own_key_is_not_asked(tmp_path):
    questions = []
    planned = plan(tmp_path, FILES, answer=lambda text: questions.append(text) or "t0ps3cret")
    asked = [(text.split()[0], isinstance(text, Hidden)) for text in questions[:-1]]
    assert asked == [("REGION", False), ("SHOP_TOKEN", True)]
    assert planned.typed == {"REGION": "t0ps3cret", "SHOP_TOKEN": "t0ps3cret"}
    assert "t0ps3cret" not in repr(planned)


@pytest.mark.waits
@pytest.mark.extended
def test_typed_values_reach_only_the_vault(tmp_path):
    (tmp_path / "compose.yml").write_text(FILES["compose.yml"])
    words = ["init", ".", "--stack=shop", "--host=root@127.0.0.1:2"]
    answers = {b"REGION": b"eu\r", b"SHOP_TOKEN": b"issued$by#the-shop\r"}
    code, output = in_terminal(tmp_path, words, answers)
    assert (code, "issued" in output) == (0, False), output
    values = rendered(tmp_path)["web"]["environment"]
    assert (values["REGION"], values["SHOP_TOKEN"]) == ("eu", "issued$$by#the-shop")
    assert not (tmp_path / ".env").exists()


@pytest.mark.extended
def test_without_a_terminal_the_printed_command_gives_the_values(tmp_path):
    done = init(tmp_path, FILES)
    assert done.returncode
    assert "monsterstack env set REGION" in done.stdout
    done = command(tmp_path, "env", "set", "REGION=eu", "SHOP_TOKEN=issued-by-the-shop")
    assert done.returncode == 0, done.stdout
    values = rendered(tmp_path)["web"]["environment"]
    assert (values["REGION"], values["SHOP_TOKEN"]) == ("eu", "issued-by-the-shop")
    assert len(values["JWT_SECRET"]) >= 32
