"""Production has its own values, and the command that `env` prints releases nothing else."""

import copy
import json
import shlex

import pytest

from tests.machines import defaults
from tests.machines.cluster import cluster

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


def test_a_new_value_does_not_release_the_code_that_was_rolled_back(make_site):
    site = make_site(defaults.InitSite)
    site.set_up()
    site.succeed("deploy")
    site.write("page.txt", "two")
    site.succeed("deploy")
    site.succeed("rollback")
    release_as_printed(site, "set", "STRIPE_KEY=made-up-live-key")
    assert (site.page(), site.environment()["STRIPE_KEY"]) == ("one", "made-up-live-key")


def test_a_preview_without_dotenv_keeps_values_of_its_own(make_site):
    site = make_site(defaults.InitSite)
    site.write(".env", "STRIPE_KEY=made-up-live-key\nSECRET_KEY=made-up-live-signing-words\n")
    site.set_up()
    (site.folder / ".env").unlink()
    preview = copy.copy(site)
    preview.stack = f"{site.stack}-pr-1"
    stacks = {"stacks": [{"name": preview.stack, "from": site.stack}, "edge"]}
    deploy = ("deploy", "--stack", preview.stack, "-e", json.dumps(stacks))
    try:
        site.succeed(*deploy)
        service = cluster().service(f"{preview.stack}_web")
        values = dict(
            line.split("=", 1) for line in service["TaskTemplate"]["ContainerSpec"]["Env"]
        )
        assert (values["STRIPE_KEY"], len(values["SECRET_KEY"])) == ("", 32)
        assert site.change_nothing(*deploy).changed == 0
    finally:
        preview.remove()
