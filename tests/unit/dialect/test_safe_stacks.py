"""A Compose file opens no port, leaks no secret and loses no data without a finding."""

import shutil
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

from ansible_collections.monsterstack.swarm.plugins.module_utils.comparison import (
    cluster as comparison,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics import from_preflight
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import host, stack_client
from ansible_collections.monsterstack.swarm.plugins.module_utils.images import resolution as images
from ansible_collections.monsterstack.swarm.plugins.module_utils.images.identity import (
    identified_builds,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import cluster as cluster_lint
from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import public_ports
from ansible_collections.monsterstack.swarm.plugins.module_utils.lint import runner as lint
from ansible_collections.monsterstack.swarm.plugins.module_utils.model import run
from ansible_collections.monsterstack.swarm.plugins.module_utils.records import history
from ansible_collections.monsterstack.swarm.plugins.module_utils.release.inputs import Asked
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import (
    compose,
    private_ports,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition_data import (
    Definition,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.images import controller_secrets
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.release import stack_inputs
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile import plain_stacks
from ansible_collections.monsterstack.swarm.tests.unit.stackfile.test_stack_folders import write
from ansible_collections.monsterstack.swarm.tests.unit.stackfile.test_start_order import (
    Cluster,
    needs_client,
)
from tests.unit.fake_builder import received

CASES = Path(__file__).resolve().parents[1] / "compose_cases"
REDIS = {"published": 6379, "target": 6379, "protocol": "tcp", "mode": "ingress"}
RUNNING = {"cache": {"ports": [REDIS]}}


def case(name):
    return plain_stacks.read(CASES / name, Definition(), {}).read.document


def cache(**body):
    return {"services": {"cache": {"image": "redis:7", **body}}}


def details(document, rule, **facts):
    found = lint.planned_findings("shop", document, lint.Swarm(**facts), {}, ())
    return [finding.detail for finding in found if finding.rule == rule]


def describe(folder, definition, facts=None):
    variables = {"groups": {"managers": ["m1"]}, "hostvars": {"m1": {"preflight_host": facts}}}
    stack = {"name": "shop", "folder": str(folder)}
    return stack_inputs.describe(
        Templar(DataLoader(), variables), stack, Definition.of(definition), Asked(), {}
    )


class PublishingCluster(Cluster):
    """A manager whose services publish the ports of the recorded file."""

    def record(self, released):
        super().record(released)
        for service in self.services:
            ports = compose.parse(released).services[service["ID"]].ports
            listed = [
                {"PublishedPort": port.published, "TargetPort": port.target} for port in ports
            ]
            service["Spec"]["EndpointSpec"] = {"Ports": listed}
            service["Spec"]["Labels"] = {host.STACK_LABEL: "shop"}
            self.records[-1]["spec_hashes"][service["ID"]] = history.spec_hash(service["Spec"])


@needs_client
@pytest.mark.parametrize(
    ("entries", "published"),
    [
        (["127.0.0.1:6379:6379"], []),
        (["[::1]:53:53/udp", "127.0.0.2:53:53/udp", "53:53"], [53]),
        (["127.0.0.1:81-82:81-82", "127.0.0.1:83-84:80", "127.0.0.1::80", "80:80"], [80]),
        (["${BIND:-127.0.0.1}:${OUTER:-81}:80", "127.0.0.1:82:82/UDP"], []),
    ],
    ids=["plain", "other addresses", "ranges and no number", "variables and capitals"],
)
def test_a_release_publishes_no_loopback_port(entries, published):
    cluster, given = PublishingCluster(), cache(ports=entries, restart="no", image="web:1")
    found = cluster.compare(given)
    deployed = stack_client.normalised(cluster.docker, found.text)[0]["services"]["cache"]
    assert [port["published"] for port in deployed.get("ports", ())] == published
    assert found.client_warnings == []
    options = comparison.Options("shop", compose.dump(given))
    findings = comparison.compare(cluster, options, cluster.docker)[0].port_findings
    notices = [f"{one['where']}: {one['problem']}" for one in findings]
    assert any("cache:" in line and "127.0.0." in line for line in notices)
    cluster.record(found.compose)
    assert not cluster.compare(given).deploy_needed


@needs_client
def test_an_open_port_is_reported_and_stays_while_a_new_one_is_withheld():
    cluster, entries = PublishingCluster(), ["127.0.0.1:6379:6379", {"target": 80, "published": 80}]
    cluster.take_over(cache(ports=entries, image="web:1")["services"])
    found = cluster.compare(cache(ports=entries, image="web:1"))
    options = comparison.Options("shop", compose.dump(cache(ports=entries, image="web:1")))
    compared, _summary = comparison.compare(cluster, options, cluster.docker)
    assert [finding["rule"] for finding in compared.port_findings] == ["port-undeclared"]
    assert (found.deploy_needed, found.compose) == (False, cluster.records[0]["compose"])
    found = cluster.compare(cache(ports=[*entries, "127.0.0.1:81:81"], image="web:2"))
    assert [port["published"] for port in found.compose["services"]["cache"]["ports"]] == [6379, 80]
    assert found.client_warnings == []


@pytest.mark.parametrize(
    ("entries", "running", "errors"),
    [
        (["127.0.0.1:6379:6379"], RUNNING, 1),
        (["127.0.0.1::6379"], RUNNING, 1),
        (["127.0.0.1::6379", "6379:6379"], RUNNING, 1),
        (["127.0.0.1:6379:6379/udp"], RUNNING, 0),
        (["127.0.0.1:6379:6379"], {"cache": {"ports": []}}, 0),
    ],
    ids=["open", "chosen by Swarm", "a database", "other protocol", "withheld"],
)
def test_the_doctor_reports_an_open_port_as_an_error(entries, running, errors):
    document = cache(ports=entries)
    ports = private_ports.find(document, running)
    found = list(public_ports.check_exposed(document, ports, public_ports.EXPOSED))
    assert [item.level for item in from_preflight.added(found, [], False)] == ["error"] * errors


def test_the_offline_lint_and_render_withhold_the_port():
    document = case("loopback-port")
    assert len(details(document, "port-withheld")) == 1
    planned = lint.planned_document("shop", document, lint.Swarm(), {}, ())
    assert "ports" not in planned["services"]["cache"]


@pytest.mark.parametrize(
    ("facts", "port", "levels"),
    [
        (None, 6379, []),
        ({"stacks": {}, "swarm": {"state": "active"}}, 6379, []),
        ({"stacks": {"shop": {"services": RUNNING}}, "ports": {}}, 6379, []),
        ({"stacks": {}, "ports": {}}, 0, ["error"]),
        ({"stacks": {}, "swarm": {"state": "inactive"}}, 0, ["error"]),
    ],
    ids=["before the facts", "services not listed", "kept", "new stack", "new cluster"],
)
def test_a_smoke_test_uses_a_loopback_port_only_while_it_is_kept(facts, port, levels):
    found = describe(CASES / "loopback-port", {"smoke": [{"path": "/"}]}, facts)
    assert found.definition.settings["port"] == port
    assert [remark.level for remark in found.remarks] == levels


DATA = "/var/lib/postgresql/data"


def added(document):
    """Return the paths at which a first release adds a volume."""
    services = compose.parse(lint.planned_document("shop", document, lint.Swarm(), {}, ())).services
    written = compose.parse(document).services
    return [
        volume.target
        for name, service in services.items()
        for volume in service.volumes
        if volume not in written[name].volumes
    ]


def test_official_images_get_a_volume_without_a_cluster():
    assert added(case("image-volume")) == ["/var/www/html", DATA]
    assert details(case("image-volume"), "image-volume") == []
    assert added(case("plain-database-without-volume")) == [DATA]


VOLUMES = {
    "mounted": ({"volumes": [f"db:{DATA}/"]}, []),
    "a tmpfs": ({"volumes": [{"type": "tmpfs", "target": DATA}]}, []),
    "mounted above": ({"volumes": ["db:/var/lib/postgresql"]}, [DATA]),
    "a file below": ({"volumes": [f"/etc/a.conf:{DATA}/a.conf"]}, [DATA]),
    "version 18": ({"image": "postgres:18", "volumes": ["db:/var/lib/postgresql"]}, []),
    "moved": ({"volumes": ["db:/pg"], "environment": {"PGDATA": "/pg/data"}}, []),
    "anonymous": ({"volumes": [DATA]}, [DATA]),
    "disposable": ({"labels": {"monsterstack.swarm.disposable": DATA}}, []),
    "several tasks": ({"deploy": {"replicas": 2}}, []),
    "a client": ({"command": "psql"}, []),
    "a job": ({"deploy": {"mode": "replicated-job"}}, []),
    "another publisher": ({"image": "example/postgres:17"}, []),
}


@pytest.mark.parametrize(("body", "paths"), VOLUMES.values(), ids=VOLUMES)
def test_only_a_volume_that_would_lose_data_gets_a_name(body, paths):
    document = {**cache(**{"image": "postgres:17", **body}), "volumes": {"db": {}}}
    assert added(document) == paths


def test_any_image_gets_a_finding_from_the_manager_or_from_its_tasks():
    engine = SimpleNamespace(get=lambda _path: {"Config": {"Volumes": {"/srv/": {}}}})
    facts = {"redis:7": cluster_lint.image_facts(engine, "redis:7", None)}
    assert details(cache(), "image-volume", facts=facts) == ["/srv"]
    labels = {host.STACK_LABEL: "shop", "com.docker.swarm.service.name": "shop_cache"}
    mounts = [{"Name": "ab" * 32, "Destination": "/a"}, {"Name": "shop_b", "Destination": "/b"}]
    seen = host.unnamed_volumes([{"Labels": labels, "Mounts": mounts}, {"Mounts": mounts}])
    assert details(cache(), "image-volume", unnamed_volumes=seen["shop"]) == ["/a"]


STACK = "services: {web: {image: a}}"
EXTENDS = "# compose.yml\nservices: {web: {extends: {file: base.yml, service: web}}}"
UNREAD = {
    "a placeholder": ({}, {}, ["compose.yml"]),
    "any name": ({"prod.yml": STACK, "rules.yml": "a: b"}, {}, ["compose.yml", "prod.yml"]),
    "extended": ({"base.yml": STACK, "docker-stack.yml": EXTENDS}, {}, ["compose.yml"]),
    "a template": ({"compose.yml.j2": STACK}, {}, ["docker-stack.yml", "compose.yml"]),
    "chosen": ({}, {"files": ["compose.yml"]}, []),
}


@pytest.mark.parametrize(("files", "definition", "unread"), UNREAD.values(), ids=UNREAD)
def test_an_unread_stack_file_is_named(tmp_path, files, definition, unread):
    shutil.copytree(CASES / "placeholder-wins", tmp_path, dirs_exist_ok=True)
    write(tmp_path, files)
    found = [(item.rule, Path(item.where).name) for item in describe(tmp_path, definition).remarks]
    assert found == [("file-unread", name) for name in unread]


@pytest.fixture
def project(tmp_path):
    root = shutil.copytree(CASES / "build-context", tmp_path / "project")
    (root / "stacks/shop").mkdir(parents=True)
    return root


def built(root, **variables):
    """Return the hash of the sources, and the paths that the builder gets."""
    folder, values = root / "stacks/shop", {"groups": {}, **variables}
    folders = run.folders(values, str(root), f"{root}/inventory")
    context = run.run_context(values, str(root), folders, "shop", 1, "")
    builds = describe(folder, {"files": ["../../compose.yml"]}).definition.build
    builds = controller_secrets.guarded(builds, str(folder), context)
    plans = images.planned_builds(images.wanted_images(builds, {}, {}, "reg:1", "1", "/"), {})
    return plans[0]["seed"], set(received(identified_builds(plans, [], [])).modes)


SECRETS = {
    "defaults": ([".vault-password", "credentials/inventory/a", "backups/inventory/b"], {}),
    "own folders": (["keys/a", "old/b"], {"credentials_dir": "keys", "backup_dir": "old"}),
    "own files": (["pass.txt", "age.key"], {"backup_identity_file": "age.key"}),
    "another inventory": (["prod/cluster_id", "prod/secret_key", "prod/shop.password"], {}),
    "copies": (["shop-20260101T000000Z.cluster", "all/00-credentials.yml"], {}),
}


@pytest.mark.parametrize(("files", "variables"), SECRETS.values(), ids=SECRETS)
def test_secrets_change_neither_the_context_nor_its_hash(project, monkeypatch, files, variables):
    monkeypatch.setattr("ansible.constants.DEFAULT_VAULT_IDENTITY_LIST", ["prod@pass.txt"])
    write(project, {".dockerignore": "".join(f"!{name}\n" for name in files)})
    clean = built(project, **variables)
    write(project, dict.fromkeys(files, "hush"))
    assert built(project, **variables) == clean
    assert "main.py" in clean[1]


def test_sources_with_similar_names_are_sent(project):
    files = ["app/credentials/views.py", "app/backups/a.cluster", "backups/.gitkeep"]
    write(project, dict.fromkeys(files, ""))
    assert built(project, backup_dir="backups")[1] >= set(files)


def test_the_credentials_folder_is_rejected_as_a_context(project):
    write(project, {"secret_key": "hush", "registry_password": "hush"})
    with pytest.raises(ValueError, match="credentials_dir"):
        built(project, credentials_dir=".")


@pytest.mark.parametrize(
    ("keys", "is_compose"),
    [
        ({"files": ["../../compose.yml", "compose.server.yml"]}, True),
        ({"files": ["../../compose.yml", "compose.server.yml"], "dialect": "swarm"}, False),
        ({"files": ["compose.yml"]}, False),
    ],
)
def test_an_application_from_init_stays_a_compose_stack_without_its_dialect(keys, is_compose):
    definition = Definition.of(keys)
    assert (definition.is_compose, bool(definition.backup_all)) == (is_compose, is_compose)
