"""A staging instance has its own host and values, and production can release its images."""

import json
import re
from functools import partial

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.images import promotion
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.stacks import Listed
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.inputs import (
    Asked,
    stack_inputs,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition_data import (
    Definition,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.env.derived_values import (
    Deriver,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile import (
    instances,
    plain_stacks,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile.env_files import Stored
from tests.unit.function_stand_ins import COMPARE, LOOK_UP
from tests.unit.records.test_source import git
from tests.unit.release import test_recordings as recordings
from tests.unit.scaffold.test_addition import rendered, run
from tests.unit.scaffold.test_compose_project import plan, write

NEW = "[0-9a-f]{32}"
VALUES = {
    "POSTGRES_PASSWORD": ("the-db-password", NEW),
    "DATABASE_URL": ("postgres://shop:the-db-password@db/shop", f"postgres://shop:{NEW}@db/shop"),
    "SECRET_KEY": ("s" * 50, "[0-9a-f]{50}"),
    "APP_KEY": ("base64:b2xk", "base64:.{43}="),
    "CACHE_PASSWORD": ("spelt", "spelt"),
    "STRIPE_KEY": ("sk_live_1", ""),
    "PAYPAL_SECRET": ("issued", ""),
    "SMTP_PASSWORD": ("issued-too", ""),
    "SENTRY": ("https://abc@sentry.example.org/1", ""),
    "REDIS_URL": ("redis://10.0.0.5", ""),
    "DB_HOST": ("db.shop.test", ""),
    "S3_BUCKET": ("uploads", ""),
    "CONNECTION": ("Server=db;Password=other", ""),
    "ARGS": ("--login the-db-password", ""),
    "LICENCE": ("a1b2c3d4e5f6a7b8c9d0e1", ""),
    "CACHE_HOST": ("db:6379", "db:6379"),
    "SITE_URL": ("https://shop.test/a", "https://try.test/a"),
    "ALLOWED_HOSTS": ("shop.test,.example.org", "try.test,.example.org"),
    "COMPOSE_PROJECT_NAME": ("shop", "shop-staging"),
    "PYTHON_IMAGE": ("example.org:5000/python:3", "example.org:5000/python:3"),
    "TOKEN_SECONDS": ("60", "60"),
}


def derive(values, earlier=()):
    deriver = Deriver("shop-staging", "try.test", ["shop.test"], ["db"], "redis://a:spelt@db")
    deriver.learn(values, dict(earlier))
    return deriver.derived(values)


@pytest.mark.parametrize("name", VALUES)
def test_no_secret_and_no_outside_address_is_copied(name):
    found = derive({key: old for key, (old, _new) in VALUES.items()})
    assert re.fullmatch(VALUES[name][1], found[name])


def test_equal_passwords_stay_equal_and_an_existing_one_is_kept():
    values = {"URL": "mysql://a:old@db", "DB_PASSWORD": "old"}
    found = derive(values)
    assert found["URL"] == f"mysql://a:{found['DB_PASSWORD']}@db" != values["URL"]
    assert derive(values, {"DB_PASSWORD": "kept"})["URL"] == "mysql://a:kept@db"


def test_one_key_gives_each_instance_the_same_secrets_again():
    def password(stack, key):
        deriver = Deriver(stack, "", [], [], key=key)
        deriver.learn({"DB_PASSWORD": "production"}, {})
        return deriver.derived({"DB_PASSWORD": "production"})["DB_PASSWORD"]

    assert password("a", "key") == password("a", "key")
    assert len({password("a", "key"), password("b", "key"), password("a", "other")}) == 3


def test_a_domain_replaces_the_first_host_and_drops_other_redirects():
    routes = [{"host": "www.a", "redirect": "a"}, {"host": "a"}, {"host": "a", "path": "/api"}]
    found = instances.with_domain(Definition.of({"routes": routes}), "b").routes
    assert found == [{"host": "b"}, {"host": "b", "path": "/api"}]


def test_a_domain_takes_the_subdomains_of_the_first_host_with_it():
    routes = [{"host": "a.test"}, {"host": "api.a.test"}, {"host": "beta.test"}]
    found = instances.with_domain(Definition.of({"routes": routes}), "b").routes
    assert [route["host"] for route in found] == ["b", "api.b", "beta.test"]


OWN, ERROR = {".env": "A=2"}, ["staging-shared"]
SHARING = {
    "a preview's volume": ({"volumes": ["fixed:/a"]}, OWN, "", ERROR),
    "a folder that it only reads": ({"volumes": ["/srv/a:/c:ro"]}, OWN, "", ERROR),
    "a volume that it runs with": ({"volumes": ["used:/a"]}, OWN, "", []),
    "its own values": ({}, OWN, "b", []),
    "a missing vault file": ({}, {}, "b", ERROR),
    "a later env file": ({"env_file": "../../more.env"}, OWN, "b", ERROR),
    "its own volumes": (
        {"volumes": ["own:/a", "/srv/try:/b", "/etc/localtime:/c:ro"]},
        OWN,
        "b",
        [],
    ),
    "a volume's fixed name": ({"volumes": ["fixed:/a"]}, OWN, "b", ERROR),
    "a folder of the host": ({"volumes": ["/srv/data:/a"]}, OWN, "b", ERROR),
}


@pytest.mark.parametrize(("web", "own", "domain", "rules"), SHARING.values(), ids=SHARING)
def test_env_files_and_volumes_shared_with_an_instance_are_reported(
    tmp_path, web, own, domain, rules
):
    folder = tmp_path / "stacks/shop"
    folder.mkdir(parents=True)
    volumes = {"own": {}, "fixed": {"name": "data"}, "used": {"name": "old"}}
    document = {"services": {"web": {"image": "web:1", **web}}, "volumes": volumes}
    (folder / "compose.yml").write_text(json.dumps(document))
    for file in (folder / ".env", tmp_path / "more.env"):
        file.write_text("A=1")
    stored = Stored.of(folder, {f"stacks/shop/{name}": text for name, text in own.items()})
    plain = plain_stacks.read(folder, Definition(dialect="compose"), {}, "try", stored)
    state = {"running": {"web": {"volumes": {"/a": "old"}}}} if "used" in str(web) else {}
    found = instances.check(Listed("try", "shop", {}, domain), plain, stored, ["A"], state)
    assert [one.rule for one in found] == rules


DIGEST = f"@sha256:{'a' * 64}"
THEIRS = {key: f"registry.test/try/{key}:2{DIGEST}" for key in ("web", "migrate")}
RELEASE = {
    "tag": "2",
    "images": {"web": THEIRS["web"], "db": f"postgres:17{DIGEST}"},
    "job_images": {"migrate": THEIRS["migrate"]},
}
BUILD = {key: {"repository": f"shop/{key}"} for key in THEIRS}


def inputs(current=(), **definition):
    written = {"build": BUILD, "images": {"db": "postgres:17"}, **definition}
    return vars(stack_inputs("shop", Definition.of(written), {}, Asked(), {"current": current}))


def test_promoted_services_and_jobs_get_and_keep_the_sources_digests():
    expected = {**RELEASE["images"], **RELEASE["job_images"]}
    assert promotion.promoted("try", RELEASE, inputs(), False) == {"known": expected, "unknown": []}
    assert inputs(RELEASE)["known"] == expected


@pytest.mark.parametrize(
    "edit",
    [
        {"images": {"db": "postgres:18"}},
        {"build": {**BUILD, "db": {"repository": "a"}, "new": {"repository": "b"}}},
    ],
)
def test_images_that_the_other_stack_has_not_run_are_rejected(edit):
    with pytest.raises(ValueError, match="Deploy it from these files"):
        promotion.promoted("try", RELEASE, inputs(**edit), False)


@pytest.mark.parametrize(
    "running",
    [{}, {"web": {"drift": ["image"]}}, {"web": {"drift": [], "update_state": "updating"}}],
)
def test_promotion_from_a_stack_that_does_not_run_its_release_is_rejected(running):
    with pytest.raises(ValueError, match="stack try"):
        promotion.source_release("try", {"current": RELEASE, "running": running})


def test_differing_build_arguments_are_detected():
    own, theirs = (inputs(build_args={"URL": url, "SAME": 1}) for url in "ab")
    assert promotion.other_arguments(own, theirs) == ["migrate.URL", "web.URL"]


@pytest.mark.extended
def test_a_promotion_takes_the_digest_and_the_commit_without_a_build(tmp_path, monkeypatch):
    running = {"web": {"drift": [], "update_state": "completed"}}
    built_from = {"commit": "f" * 40, "subject": "Show {{ 1 + 1 }}", "has_edits": False}
    built_from["author"] = "Bob"
    current = {"tag": "2", "images": {"web": THEIRS["web"]}, "source": built_from}
    source = {"current": current, "running": running}
    git(tmp_path, "init")
    git(tmp_path, "commit", "--allow-empty", "-m", "A later commit")

    def info(original, *names, releases, **facts):
        return original(*names, releases={**releases, "try": source}, **facts)

    monkeypatch.setattr(recordings, "info", partial(info, recordings.info))
    files = {"stack.yml": "services: {web: {build: .}}", "Dockerfile": "FROM scratch"}
    done = recordings.release(tmp_path, "rolling_update.yml", "-e", "images_from=try", files=files)
    assert done.code == 0, done.output
    assert done.of("_host_info")[0]["args"]["releases"] == ["shop", "try"]
    assert THEIRS["web"] in json.dumps(done.of(COMPARE)[0])
    assert not done.of(LOOK_UP, "_image_info")
    assert [call["args"]["source"] for call in done.calls if "source" in call["args"]] == [
        built_from | {"sha256": ""}
    ]


def test_staging_gets_its_own_host_and_none_of_productions_secrets(tmp_path):
    web = {"image": "web:1", "expose": [80], "env_file": [".env"]}
    web["environment"] = {"URL": "https://${MONSTERSTACK_DOMAIN}"}
    files = {
        "compose.yml": json.dumps({"services": {"web": web}}),
        ".env": "DB_PASSWORD=production\nSTRIPE_KEY=production\nTITLE='{{ a }}'\n",
    }
    write(tmp_path, plan(tmp_path, files, domain="blog.test"))
    assert "production\n" not in run(tmp_path, "add-staging", "try.test")
    assert "changed=1" not in run(tmp_path, "add-staging", "try.test")
    found = rendered(tmp_path, "blog-staging")
    assert "production" not in json.dumps(found)
    environment = found["environment"]
    assert (environment["URL"], environment["STRIPE_KEY"]) == ("https://try.test", "")
    assert re.fullmatch(NEW, environment["DB_PASSWORD"])
    assert "`try.test`" in json.dumps(found["deploy"]["labels"])
    document = yaml.safe_load((tmp_path / "artifacts/rendered.yml").read_text())
    assert document["networks"]["default"]["internal"] is True
