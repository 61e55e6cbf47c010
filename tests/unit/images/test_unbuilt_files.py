"""A file of secrets that git ignores enters no build, and no service starts without its values."""

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.images.resolution import sent_paths
from tests.unit.dialect.test_safe_stacks import describe
from tests.unit.stackfile.test_stack_folders import write

FILES = {
    ".env": "STRIPE_KEY=made-up\n",
    ".gitignore": ".env*\nsecrets/\n",
    "Dockerfile": "FROM python:3\nCOPY . .\n",
}
PASSED = {"env_file": ".env"}
DATABASE = {"db": {"image": "postgres:17", "environment": {"KEY": "${STRIPE_KEY}"}}}
SECRET = {"secrets/db": "made-up"}
LOADS = "import dotenv\nkey = os.environ['STRIPE_KEY']\n"

# Each row: files, the keys of web, further services, the sent secrets, and the findings' levels.
CASES = {
    "passed with env_file": ({}, PASSED, {}, [], []),
    "listed": ({".dockerignore": "!.env"}, {}, {}, [".env"], []),
    "listed by a wildcard": ({".dockerignore": "*\n!*"}, PASSED, {}, [], []),
    "copied by name": ({"Dockerfile": "FROM a\nCOPY .env ."}, {}, {}, [".env"], []),
    "in git": ({".gitignore": ""}, {}, {}, [".env"], []),
    "not passed": ({}, {}, {}, [], ["error"]),
    "not needed": ({".dockerignore": ".env"}, {}, {}, [], []),
    "not copied": ({"Dockerfile": "FROM a\nCOPY src /app"}, {}, {}, [], []),
    "mounted": ({}, {"volumes": ["./.env:/app/.env:ro"]}, {}, [], []),
    "for another service": ({}, {}, DATABASE, [], []),
    "for another service, and loaded": ({"app.py": LOADS}, {}, DATABASE, [], ["error"]),
    "passed and loaded": ({"app.py": LOADS}, PASSED, {}, [], []),
    "passed and opened": ({"app.py": "open('.env')"}, PASSED, {}, [], ["warning"]),
    "only process.env": ({"app.js": "const a = process.env;"}, PASSED, {}, [], []),
    "for a bundler": ({".env": "VITE_API=/api"}, PASSED, {}, [], ["error"]),
    "a second env file": ({".env.local": "A=1"}, PASSED, {}, [], ["error"]),
    "another name": ({".env.prod": "A=1"}, {"env_file": [".env", ".env.prod"]}, {}, [], []),
    "a secret": (SECRET | {"app.py": "open('/run/secrets/db')"}, PASSED, {}, [], []),
    "an opened secret": (SECRET | {"app.py": "open('secrets/db')"}, PASSED, {}, [], ["error"]),
}


@pytest.mark.parametrize(("files", "web", "others", "sent", "levels"), CASES.values(), ids=CASES)
def test_an_ignored_file_stays_out_unless_it_is_listed(tmp_path, files, web, others, sent, levels):
    document = {"services": {"web": {"build": ".", **web}, **others}}
    if "secrets/db" in files:
        document["secrets"] = {"db": {"file": "secrets/db"}}
        document["services"]["web"]["secrets"] = ["db"]
    write(tmp_path, FILES | files | {"compose.yml": yaml.safe_dump(document)})
    (tmp_path / "stacks/shop").mkdir(parents=True)
    definition = {"dialect": "compose", "files": ["../../compose.yml"]}
    described = describe(tmp_path / "stacks/shop", definition)
    assert described.findings == []
    paths = sent_paths(tmp_path, withheld=described.definition.build["web"].get("withheld", ()))
    assert [path for path in paths if path.startswith((".env", "secrets"))] == sent
    assert [remark.level for remark in described.remarks if remark.rule == "env-built"] == levels


def test_a_template_builds_without_an_ignored_dotenv(tmp_path):
    files = {f"app/{name}": text for name, text in FILES.items()}
    write(tmp_path, files | {"stacks/shop/compose.yml.j2": "services: {}"})
    build = {"web": {"context": "app", "repository": "shop/web"}}
    described = describe(tmp_path / "stacks/shop", {"build": build})
    assert described.definition.build["web"]["withheld"] == [".env"]
    assert [remark.rule for remark in described.remarks] == ["env-built"]
