"""One entry of definition.yml makes a job of a command in an existing service."""

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.dialect.supplied import (
    Places,
    Supplied,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight import definition_keys
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import (
    jobs,
    rendering,
    values_only,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.inputs import (
    Asked,
    stack_inputs,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import (
    command_jobs,
    compose,
    job_sources,
    routes,
    schedule,
    start_order,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition_data import (
    Definition,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.job_entries import (
    words_of,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile.documents import (
    complete_stack,
)
from tests.unit.comparison.test_private_site import ROUTES, Shop, with_docker

MIGRATE = {"name": "migrate", "service": "web", "command": "manage migrate"}
MAIL = {"service": "web", "command": "send $TO", "when": "@daily"}
WRITTEN = {"before": [MIGRATE], "schedule": {"mail": MAIL}}
HEALTHY = {"db": {"condition": "service_healthy", "required": True}}
WEB = {
    "image": "web:1",
    "command": ["serve"],
    "hostname": "www",
    "environment": {"KEY": "a$b"},
    "volumes": ["files:/files"],
    "ports": ["8080:80"],
    "labels": {"a": "b"},
    "networks": {"default": {"aliases": ["www"]}},
    "extra_hosts": ["web:127.0.0.1", "erp:192.0.2.1"],
    "depends_on": ["db"],
    "deploy": {"labels": {"prometheus.port": "80"}, "resources": {"limits": {"memory": "1G"}}},
}
DOCUMENT = {
    "services": {"web": WEB, "db": {"image": "db:1"}},
    "volumes": {"files": {}},
    start_order.KEY: {"web": HEALTHY},
}


def text_of(written=None):
    inputs = stack_inputs("shop", Definition.of(written or WRITTEN), {}, Asked())
    text = complete_stack(DOCUMENT, routes=routes.labels_of("shop", ROUTES), as_text=True)
    return command_jobs.added_to_text(text, inputs.commands)


@pytest.mark.parametrize(
    ("command", "words"),
    [
        ("manage say 'a b'", ["manage", "say", "a b"]),
        (["sleep", 5, True], ["sleep", "5", "true"]),
        (["echo", "$A"], ["echo", "$A"]),
        ("a && b", ["sh", "-c", "a && b"]),
        ("A=1 b", ["sh", "-c", "A=1 b"]),
    ],
)
def test_only_a_text_with_a_shells_syntax_gets_a_shell(command, words):
    assert words_of(command) == words


def test_names_in_the_lists_are_still_services():
    written = {"before": ["seed", MIGRATE], "schedule": {"mail": MAIL, "sweep": {"when": "@daily"}}}
    assert definition_keys.check_definition("f", {"stack_definition": written}) == []
    assert definition_keys.check_evaluated("f", written) == {}
    definition = Definition.of(written)
    assert (definition.before, definition.jobs) == (["seed", "migrate"], ["seed", "sweep"])


@pytest.mark.parametrize(
    ("written", "place"),
    [
        ({"before": [{"service": "web", "command": "a"}]}, "before[0].name"),
        ({"before": [MIGRATE | {"command": []}]}, "before[0].command"),
        ({"before": [MIGRATE | {"name": "a b"}]}, "before.a b"),
        ({"before": [MIGRATE, MIGRATE]}, "before.migrate"),
        ({"before": [MIGRATE], "schedule": {"migrate": MAIL}}, "schedule.migrate"),
        ({"schedule": {"mail": {"when": "@daily", "command": "a"}}}, "schedule.mail.service"),
    ],
)
def test_an_incomplete_entry_is_rejected(written, place):
    (found,) = definition_keys.check_evaluated("f", written).values()
    assert [one.where for one in found] == [f"f: stack_definition.{place}"]


@pytest.mark.parametrize(
    ("edit", "text"),
    [({"name": "db"}, "a service has that name"), ({"service": "wbe"}, "needs the service wbe")],
)
def test_an_entry_that_does_not_fit_the_stack_file_is_rejected(edit, text):
    with pytest.raises(ValueError, match=text):
        text_of({"before": [MIGRATE | edit]})


def test_a_job_has_the_services_values_and_nothing_that_attracts_its_traffic():
    document = compose.load(text_of())
    assert document["services"]["migrate"] == {
        "image": "web:1",
        "command": ["manage", "migrate"],
        "environment": {"KEY": "a$$b"},
        "volumes": ["files:/files"],
        "networks": {"default": None},
        "extra_hosts": ["erp:192.0.2.1"],
        "depends_on": ["db"],
        "healthcheck": {"disable": True},
        "deploy": {"labels": {job_sources.SOURCE: "web"}, "resources": WEB["deploy"]["resources"]},
    }
    assert document[start_order.KEY] == {"web": HEALTHY, "migrate": HEALTHY}


def test_a_rendered_job_is_masked_like_its_service():
    assert "a$$b" not in rendering.masked_text(text_of(), Supplied({"web": ["KEY"]}), ())


def test_a_short_secret_leaves_the_names_of_a_rendered_route_whole():
    text = rendering.masked_text(text_of(), Supplied(), ["shop"])
    assert "Host(`shop.example.com`)" in text
    assert '"shop-web"' in text


def test_a_job_follows_the_volumes_and_pins_that_a_release_gives_its_service():
    document = compose.load(text_of())
    web = document["services"]["web"]
    web["volumes"] = [*web["volumes"], "web-data:/data"]
    web["deploy"]["placement"] = {"constraints": ["node.labels.a==true"]}
    job = job_sources.followed(document)["services"]["migrate"]
    assert (job["volumes"], job["deploy"]["placement"]) == (
        web["volumes"],
        web["deploy"]["placement"],
    )


def test_a_job_runs_again_when_its_command_changes():
    def split(entry):
        return jobs.split(compose.load(text_of({"before": [entry]})), ["migrate"])

    records = [{"verdict": "converged", "compose": split(MIGRATE)[0]}]
    assert not jobs.is_new(*split(MIGRATE), records)
    assert jobs.is_new(*split(MIGRATE | {"command": "other"}), records)


@with_docker
def test_a_release_runs_the_jobs_and_a_release_of_values_reaches_the_scheduled_one(monkeypatch):
    monkeypatch.setattr(
        "ansible_collections.monsterstack.swarm.plugins.module_utils.engine.manager_tools."
        "Tools.schedule_problem",
        lambda *_given: "",
    )
    shop, options = Shop(), {"jobs": ["migrate"], "schedule": WRITTEN["schedule"]}
    first = shop._released(text_of(), **options)
    assert [step["services"] for step in first.steps if "services" in step][-2:] == [
        ["db"],
        ["migrate"],
    ]
    assert first.jobs["migrate"]["image"] == first.compose["services"]["web"]["image"]
    mail = next(one["Spec"] for one in shop.services if one["ID"] == "shop_mail")
    task = mail["TaskTemplate"]
    assert task["ContainerSpec"]["Args"] == ["sh", "-c", "send $TO"]
    assert task["ContainerSpec"]["Env"] == ["KEY=a$b"]
    assert [one["Aliases"] for one in task["Networks"]] == [["mail"]]
    assert mail["Mode"] == {"Replicated": {"Replicas": 0}}
    assert schedule.Schedule.from_spec(mail).when == "@daily"
    assert not shop.compare(text_of(), **options).deploy_needed

    today = {"services": {"web": {"environment": {"KEY": "new"}}}}
    edited = values_only.applied(compose.escaped(first.compose), today, Places({"web": ["KEY"]}))
    again = shop.compare(compose.dump(edited), restores=True)
    assert again.compose["services"]["mail"]["environment"] == {"KEY": "new"}
    assert again.compose[jobs.DONE] == first.compose[jobs.DONE]
