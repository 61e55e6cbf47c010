"""The check of known secrets reads an env file once, however many services and secrets it has."""

from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition_data import (
    Definition,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.applications import (
    model,
    secret_list,
)
from tests.unit.applications.test_init_for_servers import compose


def test_the_work_does_not_grow_with_services_times_secrets(tmp_path, monkeypatch):
    def count(module, name):
        calls, real = [], getattr(module, name)
        monkeypatch.setattr(module, name, lambda *a, **k: calls.append(1) or real(*a, **k))
        return calls

    values = "".join(f"V{number}_PASSWORD=example-{number}-x\n" for number in range(8))
    services = {f"s{number}": {"image": "a", "env_file": ".env"} for number in range(6)}
    files = {".env": values, ".env.example": values, "compose.yml": compose(**services)}
    for name, text in files.items():
        (tmp_path / name).write_text(text)
    parsed, searched = count(model, "read_dotenv"), count(secret_list, "holders")
    application = model.Application([tmp_path / "compose.yml"])
    assert len(list(secret_list.check(application, Definition(dialect="compose")))) == 1
    assert len(searched) == 8
    assert len(parsed) <= 3
