"""Production has its own values, and the command that `env` prints releases nothing else."""

import shlex

import pytest

pytestmark = pytest.mark.machines
LAPTOP = "STRIPE_KEY=made-up-test-key\nSKIP_LOGIN=1\n"


def release_as_printed(site, *words):
    command = site.succeed("env", *words).output.rpartition("run: monsterstack ")[2]
    return site.succeed(*shlex.split(command.splitlines()[0]))


def test_env_changes_production_alone_and_releases_only_the_value(site):
    site.write(".env", LAPTOP)
    site.set_up()
    site.succeed("deploy")
    site.write("page.txt", "unfinished")
    site.add_services(web={"environment": {"UNFINISHED": "1"}})

    release_as_printed(site, "set", "STRIPE_KEY=made-up-live-key")
    assert site.environment()["STRIPE_KEY"] == "made-up-live-key"
    release_as_printed(site, "unset", "SKIP_LOGIN")
    assert not {"SKIP_LOGIN", "UNFINISHED"} & site.environment().keys()
    assert site.page() == "one"
    assert (site.folder / ".env").read_text() == LAPTOP

    site.write(".env", f"{LAPTOP}NEW=1\n")
    assert "[env-vault]" in site.change_nothing("deploy", "--force", code=2).output
