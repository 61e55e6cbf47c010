"""The commands that correct a refused host and a debug page."""

import shlex

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.rollout.stack_variables import (
    Variables,
)

OLD, LOCAL = ["old.example.org"], ["localhost", "127.0.0.1"]


def advised(remedy):
    return shlex.split(remedy.partition("monsterstack env set --stack shop ")[2])


@pytest.mark.parametrize(
    ("environment", "accepted", "words"),
    [
        (["A=old.example.org", "DB=db.example.org"], OLD, ["A=shop.test"]),
        (["A=.old.example.org localhost"], OLD, ["A=shop.test .old.example.org localhost"]),
        (['A=["old.example.org"]'], OLD, ['A=["shop.test"]']),
        (['A=["localhost", "api"]'], LOCAL, ['A=["shop.test", "localhost", "api"]']),
        (["A=localhost,127.0.0.1", "DB=localhost"], LOCAL, ["A=shop.test,localhost,127.0.0.1"]),
        (["A=http://old.example.org:8000/", "B=localhost"], OLD + LOCAL, ["A=https://shop.test/"]),
        (["A=https://old.example.org/?t=hunter2"], OLD, ["A"]),
        (["A=https://old.example.org/hook/hunter2"], OLD, ["A"]),
        (["A=shop.test,localhost"], LOCAL, []),
        (["A=postgres://ann:hunter2@localhost/shop", "B=ann@old.example.org"], OLD + LOCAL, []),
    ],
)
def test_the_variable_with_the_accepted_host_gets_the_sites_host(environment, accepted, words):
    assert advised(Variables.of("shop", environment).host_remedy(accepted, ["shop.test"])) == words


def test_no_secret_and_no_version_is_tried_as_a_host():
    environment = ["A=a.test;*.b.test", "API_TOKEN=ey.abc.def", "PYTHON=3.15.0", "B=10.0.0.1:80"]
    assert Variables.of("shop", environment).hosts() == [
        "localhost",
        "a.test",
        "b.test",
        "10.0.0.1",
    ]


@pytest.mark.parametrize(
    ("variable", "words"),
    [
        (
            "DJANGO_SETTINGS_MODULE=gazette.settings.dev",
            ["DJANGO_SETTINGS_MODULE=gazette.settings.production"],
        ),
        ("ASPNETCORE_ENVIRONMENT=Development", ["ASPNETCORE_ENVIRONMENT=Production"]),
        ("APP_ENV=local", ["APP_ENV=production"]),
        ("DJANGO_DEBUG=True", ["DJANGO_DEBUG=False"]),
        ("FILESYSTEM_DISK=local", []),
        ("DOMAIN=gazette.dev", []),
        ("MAIL_HOST=mail.office.local", []),
        ("DB_USER=dev", []),
        ("DEBUG=0", []),
    ],
)
def test_only_a_value_that_selects_development_is_changed(variable, words):
    assert advised(Variables.of("shop", [variable]).debug_remedy()) == words
