"""Staging keeps a value that names a module of the project, and no outside address."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.stacks import Listed
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.env.instance_files import (
    Production,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.staging_env.comparison import (
    Rendered,
    compare,
)
from tests.unit.env.test_reach import opened

# A variable, a file of the project, and whether staging gets the value.
VALUES = {
    "a module": ("DJANGO_SETTINGS_MODULE=gazette.settings.dev", "gazette/settings/dev.py", True),
    "a module below src": ("SETTINGS=config.local", "backend/src/config/local.py", True),
    "a package": ("SETTINGS=shop.conf.test", "shop/conf/test/__init__.py", True),
    "a class": ("APP_SETTINGS=config.Dev", "config.py", True),
    "an option": ("ARGS=--settings=shop.dev", "shop/dev.rb", True),
    "no such file": ("DJANGO_SETTINGS_MODULE=gazette.settings.dev", "gazette/wsgi.py", False),
    "a file with a host's name": ("RELAY=mail.example.com", "certs/mail.example.com.pem", False),
    "a module with a host's first name": ("PAYMENTS=stripe.com", "stripe.py", False),
    "a URL": ("PAYMENTS=https://api.dev", "api/dev.py", False),
    "a port": ("PAYMENTS=api.dev:443", "api/dev.py", False),
    "a variable for a host": ("PAYMENTS_HOST=api.dev", "api/dev.py", False),
    "an address beside it": ("ARGS=api.dev db.example.com", "api/dev.py", False),
}


@pytest.mark.parametrize(("line", "file", "is_kept"), VALUES.values(), ids=VALUES)
def test_only_the_name_of_a_module_is_copied_and_passes_the_lint(tmp_path, line, file, is_kept):
    (tmp_path / file).parent.mkdir(parents=True, exist_ok=True)
    (tmp_path / file).touch()
    name, _equals, value = line.partition("=")
    values = opened(tmp_path, line)
    production = Production("shop", values.plain, {}, values.stored)
    deriver = production.deriver(Listed("try", "shop"), "try.test", ["shop.test"])
    assert deriver.derived({name: value}) == {name: value if is_kept else ""}
    stacks = (Rendered(stack, values.plain, values.stored) for stack in ("try", "shop"))
    assert bool(compare(*stacks)) != is_kept
