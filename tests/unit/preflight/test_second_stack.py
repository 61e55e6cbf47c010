"""Validation of a user's own stack, in an inventory that configures several stacks."""

import datetime
import json
from pathlib import Path
from typing import Any

import pytest
from ansible.errors import AnsibleError, AnsibleOptionsError
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template

from ansible_collections.monsterstack.swarm.plugins.module_utils.edge import certificates
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.conditions import (
    check_route_names,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.definition_keys import (
    check_definition,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.preflight.refusals import (
    Asked,
    Stack,
    refusals,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import inputs
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition_data import (
    Definition,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.schema import mistakes
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.preflight import validation
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.release.stack_inputs import (
    describe,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile.plain_stacks import (
    files_of,
)
from tests.unit.playing import PROJECT, ansible_playbook
from tests.unit.preflight.test_refusals import refused_first, run
from tests.unit.reading import definition_file, errors_of


def second_stack(tmp_path: Path, more: str = "") -> list[str]:
    """Write a stack without ports, probe or smoke test, and return the options that select it."""
    folder = tmp_path / "stacks" / "shop"
    folder.mkdir(parents=True)
    (folder / "definition.yml").write_text(
        "stack_definition:\n  tag: '1'\n  images: {cache: docker.io/library/redis:8.0}\n" + more
    )
    (folder / "compose.yml.j2").write_text(
        "services:\n  cache:\n    image: {{ image.cache }}\n    deploy: {replicas: 1}\n"
    )
    return ["-e", "stack=shop", "-e", f"stacks_dir={folder.parent}"]


def plain_stack(
    tmp_path: Path, text: str, name: str = "shop", file: str = "docker-stack.yml"
) -> Path:
    """Write a stack that has only a stack file, and return its folder."""
    folder = tmp_path / "stacks" / name
    folder.mkdir(parents=True)
    (folder / file).write_text(text)
    return folder


@pytest.mark.extended
def test_an_inventory_may_set_variables_of_other_stacks(tmp_path: Path) -> None:
    """Variables of a stack that the run does not release are accepted, unlike a probe without a
    port."""
    said = {"monsterstack_settings": {"port": 80}, "shop_images": {}, "monsterstack_setings": {}}
    done = run(tmp_path, "site.yml", *second_stack(tmp_path, "  probe: {path: /}\n"), **said)
    refused_first(done, ["monsterstack_setings: nothing here has such a variable"])
    refused_first(done, ["neither settings.port nor a route of the edge to send requests to"])
    assert "shop_images:" not in done.stdout
    assert "monsterstack_settings:" not in done.stdout


@pytest.mark.parametrize(
    ("content", "place", "remedy"),
    [
        ({"force": True}, "force", "Take it out"),
        ({"volumes": True}, "volumes", "under stack_definition"),
        ({"pins": {}}, "pins", "under stack_definition"),
        ({"stack_defintion": {}}, "stack_defintion", "stack_definition?"),
        ({"stack_definition": {"pin": {}}}, "stack_definition.pin", "pins?"),
        ({"stack_definition": {"backups": []}}, "stack_definition.backups", "backup?"),
    ],
    ids=["force", "volumes", "misplaced", "misspelt root", "misspelt pins", "misspelt backup"],
)
def test_an_unknown_key_of_a_definition_is_an_error(content, place, remedy):
    (finding,) = check_definition("definition.yml", {"stack_definition": {}, **content})
    assert (finding.level, finding.where) == ("error", f"definition.yml: {place}")
    assert remedy in finding.remedy


def test_a_definition_with_another_top_level_key_is_rejected(tmp_path: Path) -> None:
    """A key beside stack_definition would act like an extra variable."""
    done = run(tmp_path, "site.yml", *second_stack(tmp_path, "force: true\n"))
    assert done.returncode != 0
    assert "Gather facts" not in done.stdout
    said = " ".join(done.stdout.split())
    assert said.count("/shop/definition.yml: force: a stack's file") == 1, done.stdout


@pytest.mark.extended
def test_an_undefined_value_in_a_template_is_reported_with_its_line(tmp_path: Path) -> None:
    """The error names the stack and line, unlike Ansible's "Finalization of task args failed"."""
    words = second_stack(tmp_path)
    template = tmp_path / "stacks/shop/compose.yml.j2"
    template.write_text("services:\n  cache:\n    image: {{ settings.nix }}\n")
    done = run(tmp_path, "site.yml", *words)
    said = "line 3 of its template: object of type 'dict' has no attribute 'nix'"
    refused_first(done, [f"compose file of shop: {said}. Correct it."])
    assert "Finalization" not in done.stdout


def test_a_syntax_error_in_a_template_names_its_line(tmp_path: Path) -> None:
    template = tmp_path / "compose.yml.j2"
    template.write_text("services:\n  cache:\n    image: {{ image.cache }\n")
    with pytest.raises(AnsibleError) as raised:
        Templar(DataLoader(), {}).template(trust_as_template(template.read_text()))
    said = validation._template_error(raised.value, str(template))
    assert said == "line 3 of its template: unexpected '}'"


def test_an_unknown_stack_is_rejected_with_the_available_names(tmp_path: Path) -> None:
    second_stack(tmp_path)
    with pytest.raises(AnsibleOptionsError) as raised:
        definition_file(tmp_path / "stacks/shopp")
    assert f"stack: there is no stack shopp in {tmp_path}/stacks; it has shop. " in str(
        raised.value
    )


def test_an_empty_stacks_dir_in_the_inventory_is_rejected(tmp_path: Path) -> None:
    with pytest.raises(AnsibleOptionsError, match="stacks_dir: it was given without a value"):
        definition_file(tmp_path / "stacks/shop", stacks_dir="")


# Each row: the files beside compose.yml.j2, and pieces of the error.
MISNAMED = {
    "no YAML": (
        {"definition.yml": "stack_definition:\n  tag: '1'\n  images: {cache: redis}\n  pins: [\n"},
        ["/shop/definition.yml, line 5: ", "Correct it"],
    ),
    "the earlier name, with a mistake": (
        {"stack.yml": "stack_definition:\n  before: [x\n  tag: '1'"},
        ["/shop/stack.yml, ", "Correct it."],
    ),
    "the earlier name": (
        {"stack.yml": "stack_definition: {tag: '1'}"},
        ["/shop/stack.yml would not be read. Rename it to definition.yml."],
    ),
    "another ending": (
        {"definition.yaml": "stack_definition: {tag: '1'}"},
        ["/shop/definition.yaml would not be read. Rename it to definition.yml if"],
    ),
    "a misspelt name": (
        {"defintion.yml": "---\nstack_definition: {tag: '1'}"},
        ["/shop/defintion.yml would not be read. Rename it to definition.yml if"],
    ),
    "one that was put aside": (
        {"definition.old.yml": "stack_definition: {tag: '1'}"},
        ["/shop/definition.old.yml would not be read.", "else move it out of that folder."],
    ),
    "both names": (
        dict.fromkeys(("definition.yml", "stack.yml"), "stack_definition: {tag: '1'}"),
        ["/shop has definition.yml and stack.yml", "delete stack.yml"],
    ),
    "a stack file of Docker's beside it": (
        {"definition.yml": "stack_definition: {tga: '1'}", "stack.yml": "services: {}"},
        ["/shop/definition.yml: stack_definition.tga: nothing here reads this key"],
    ),
    "one that only Docker can read": (
        {"definition.yml": "stack_definition: {tga: '1'}", "stack.yml": "services: !reset {"},
        ["/shop/definition.yml: stack_definition.tga: nothing here reads this key"],
    ),
}


@pytest.mark.parametrize(("files", "pieces"), MISNAMED.values(), ids=MISNAMED)
def test_an_invalid_or_misnamed_definition_is_rejected_with_its_path(tmp_path, files, pieces):
    folder = tmp_path / "stacks/shop"
    folder.mkdir(parents=True)
    for name, text in {"compose.yml.j2": "services: {}", **files}.items():
        (folder / name).write_text(text)
    with pytest.raises(AnsibleOptionsError) as raised:
        definition_file(folder)
    for piece in pieces:
        assert str(raised.value).count(piece) == 1


def test_a_stack_file_of_dockers_is_not_read_as_a_definition(tmp_path: Path) -> None:
    folder = plain_stack(tmp_path, "services: {}", file="stack.yml")
    (said,) = errors_of(folder)
    assert "/shop/stack.yml: the compose file has no services." in said


# Each row: the files beside compose.yml.j2 (an empty text removes one), and what a run prints once.
NAMES: dict[str, tuple[dict[str, str], list[str]]] = {
    "a stack file whose services are commented out": (
        {
            "definition.yml": "stack_definition: {settings: {web: {replicas: 2}}}",
            "stack.yml": "services:",
            "compose.yml.j2": "",
        },
        ["/shop/stack.yml: the compose file has no services."],
    ),
}


@pytest.mark.extended
@pytest.mark.parametrize(("files", "pieces"), NAMES.values(), ids=NAMES)
def test_stack_yml_is_read_as_a_legacy_definition_or_as_a_stack_file(
    tmp_path: Path, files: dict[str, str], pieces: list[str]
) -> None:
    words = second_stack(tmp_path)
    folder = tmp_path / "stacks/shop"
    (folder / "definition.yml").unlink()
    for name, text in files.items():
        (folder / name).write_text(text) if text else (folder / name).unlink()
    done = run(tmp_path, "site.yml", *words, monsterstack_setings={})
    said = " ".join(done.stdout.split())
    for piece in pieces:
        assert said.count(piece) == 1, done.stdout


def test_a_definition_in_another_encoding_is_no_stack_file(tmp_path: Path) -> None:
    (tmp_path / "stack.yml").write_text("# café\nstack_definition: {tag: '1'}", "latin-1")
    (tmp_path / "compose.yml").write_text("services: {}")
    assert files_of(tmp_path) == ["compose.yml"]


@pytest.mark.parametrize("inherited", [False, True], ids=["typed", "of the inventory"])
def test_relative_folders_are_resolved_from_the_working_directory(
    tmp_path: Path, inherited: bool
) -> None:
    """For the file of variables, the template and the checks alike, wherever the playbook lies."""
    second_stack(tmp_path)
    given = {"stacks_dir": "stacks", "credentials_dir": "kept", "backup_dir": "b"}
    inventory = tmp_path / "inventory" / "hosts.json"
    inventory.parent.mkdir()
    hosts = {"m1": {"ansible_host": "192.0.2.1", **(given if inherited else {})}}
    inventory.write_text(json.dumps({"managers": {"hosts": hosts}}))
    folders = "__inputs.folder | dirname, __inputs.template, credentials_folder"
    shown = f"{{{{ [{folders}, __run.folders.backups, __backup_keys.key_file] }}}}"
    play = {
        "hosts": "managers",
        "gather_facts": False,
        "vars_files": [str(PROJECT / "playbooks/vars/common.yml")],
        "tasks": [{"ansible.builtin.debug": {"msg": f"at {shown}"}}],
    }
    (tmp_path / "elsewhere").mkdir()
    (tmp_path / "elsewhere/play.yml").write_text(json.dumps([play]))
    words = [] if inherited else ["-e", json.dumps(given)]
    done = ansible_playbook(
        "-i", inventory, tmp_path / "elsewhere/play.yml", "-e", "stack=shop", *words, cwd=tmp_path
    )
    assert done.returncode == 0, done.stdout
    for name in ("stacks", "stacks/shop/compose.yml.j2", "kept", "b", "kept/backup_key"):
        assert f"'{tmp_path}/{name}'" in " ".join(done.stdout.split()).replace("''", "'"), (
            done.stdout
        )


@pytest.mark.extended
def test_invalid_inventory_values_are_rejected_by_variable_name(tmp_path: Path) -> None:
    """The error names the variable; Ansible's own would name the task that needed it."""
    given = {"monsterstack_settings": {"port": "{{ nope }}"}, "monsterstack_secrets": None}
    done = run(tmp_path, "site.yml", **given)
    refused_first(done, ["monsterstack_settings: it cannot be evaluated: 'nope' is undefined."])
    assert "monsterstack_secrets: it is not a dictionary." in done.stdout


@pytest.mark.extended
def test_all_errors_of_a_plain_stack_file_are_reported_at_once(tmp_path: Path) -> None:
    """All errors of a stack file are reported at once, before facts are gathered."""
    text = (
        "services:\n  web:\n    image: shop/web:${WEB}\n    platfrom: x\n    env_file: gone.env\n"
    )
    folder = plain_stack(tmp_path, text, "my-shop")
    words = ["-e", "stack=my-shop", "-e", f"stacks_dir={folder.parent}"]
    done = run(tmp_path, "site.yml", *words)
    refused_first(done, ["docker-stack.yml:3: the variable WEB has no value"])
    for said in ("services.web.platfrom: a stack file", "gone.env cannot be read"):
        assert said in done.stdout
    (folder / "gone.env").write_text("A=1\n")
    (folder / "docker-stack.yml").write_text("services: {web: {image: 'shop/web:${WEB}'}}\n")
    done = run(tmp_path, "site.yml", *words, my_shop_env={"WEB": "1.0"})
    assert "Gather facts" in done.stdout, done.stdout


def test_an_env_that_cannot_be_evaluated_is_the_only_error(tmp_path: Path) -> None:
    folder = plain_stack(tmp_path, "services: {web: {image: 'shop/web:${WEB}'}}\n", "my-shop")
    (said,) = errors_of(
        folder, my_shop_env={"WEB": "1.0", "OTHER": trust_as_template("{{ nope }}")}
    )
    assert said.startswith("my_shop_env: it cannot be evaluated: 'nope' is undefined.")


ONE_TAGGED = "services: {web: {image: 'shop/web:${TAG:-1.0}'}, db: {image: 'redis:8'}}\n"
BOTH_TAGGED = "services: {web: {image: 'shop/web:${TAG}'}, worker: {image: 'shop/worker:${TAG}'}}\n"


@pytest.mark.extended
def test_only_a_service_whose_image_uses_the_tag_variable_can_get_a_tag(tmp_path: Path) -> None:
    """`services` may name a service whose image uses ${TAG}, like one that is built."""
    folder = plain_stack(tmp_path, ONE_TAGGED)
    words = ["-e", "stack=shop", "-e", f"stacks_dir={folder.parent}", "-e", "tag=2.0"]
    refused_first(
        run(tmp_path, "rolling_update.yml", *words, "-e", "services=db"),
        ["services=db: a tag can be given to web, not to db"],
    )


@pytest.mark.parametrize(
    ("text", "expected"),
    [(ONE_TAGGED, []), (BOTH_TAGGED, ["services=web: worker would get the tag too"])],
    ids=["its own variable", "a shared variable"],
)
def test_no_service_gets_a_tag_without_being_named(tmp_path, text, expected):
    folder = plain_stack(tmp_path, text)
    stack = {"name": "shop", "folder": str(folder)}
    found = describe(Templar(DataLoader(), {}), stack, Definition(), inputs.Asked(tag="2.0"), {})
    described = Stack("shop", str(folder), found.definition, tagged=found.tagged)
    said = refusals("rolling_update", Asked({"tag": "2.0", "services": "web"}, described))
    assert [line.partition(",")[0] for line in said] == expected
    assert errors_of(folder, {"tag": "2.0", "services": ["web"]}) == []


def test_an_unknown_stack_file_key_is_rejected_in_a_template_too() -> None:
    document = {"services": {"cache": {"image": "redis:8.0", "deploy": {"replcas": 1}}}}
    (finding,) = mistakes(document, "compose file of shop")
    assert "services.cache.deploy.replcas: a stack file for Swarm has no such key" in str(finding)
    assert "Did you mean replicas?" in finding.remedy


@pytest.mark.extended
def test_invalid_edge_settings_are_rejected_before_facts_are_gathered(tmp_path: Path) -> None:
    """A wildcard certificate needs a DNS-01 challenge, which is checked before facts."""
    route = "  routes: [{host: '*.example.com', service: cache, port: 6379}]\n"
    words = second_stack(tmp_path, route)
    given: dict[str, Any] = {
        "stacks": ["shop", {"name": "edge", "env": {"ACME_EMAIL": "ops@example.com"}}],
        "virtual_address": "192.0.2.10",
    }
    done = run(tmp_path, "site.yml", *words, **given)
    refused_first(
        done, ["edge_env: Let's Encrypt gives a certificate for *.example.com only through"]
    )
    assert "virtual_address: 192.0.2.10 has no prefix length" in done.stdout
    given = {
        "stacks": ["shop", "edge"],
        "edge_env": {"ACME_EMAIL": "ops@example.com", "ACME_DNS_HOOK": "/x"},
    }
    done = run(tmp_path, "site.yml", *words, **given)
    assert "Gather facts" in done.stdout, done.stdout


@pytest.mark.parametrize(
    "dns", [{"ACME_DNS_HOOK": "/x"}, {"ACME_DNS_PROVIDER": "hetzner"}], ids=str
)
def test_a_wildcard_is_accepted_with_a_dns_challenge(dns):
    env, now = {"ACME_EMAIL": "ops@example.com", **dns}, datetime.datetime.now(datetime.UTC)
    assert list(check_route_names({}, env, ["*.example.com"], now, deploys=True)) == []
    assert errors_of(PROJECT / "stacks/edge", stacks=["shop", "edge"], edge_env=env) == []


# Each row: a variable for secrets, and a value of a shape that it cannot have.
ASTRAY = {
    "edge_certificates": {"certificate": "x", "key": "WELLHIDDEN"},
    "edge_ca_key": ["WELLHIDDEN"],
    "registries": {"address": "a", "username": "b", "password": "WELLHIDDEN"},
    "shop_secrets": ["WELLHIDDEN"],
    "registry_key": {"a": "WELLHIDDEN"},
    "registry_password": ["WELLHIDDEN"],
    "secret_key": ["WELLHIDDEN"],
}


@pytest.mark.parametrize(("name", "value"), ASTRAY.items(), ids=ASTRAY)
def test_a_secret_of_the_wrong_type_is_rejected_without_being_printed(
    tmp_path: Path, name: str, value: object
) -> None:
    """Ansible's own type error prints the option's value, which may be a private key."""
    words = second_stack(tmp_path)
    done = run(tmp_path, "site.yml", *words, stacks=["shop", "edge"], **{name: value})
    assert "WELLHIDDEN" not in done.stdout, done.stdout
    assert "Gather facts" not in done.stdout, done.stdout


def test_a_ca_key_that_does_not_match_its_certificate_is_rejected(tmp_path: Path) -> None:
    """A key that does not match its certificate is rejected before any host changes."""
    now = datetime.datetime.now(datetime.UTC)
    one, other = (certificates.make_ca(name, now) for name in "ab")
    pair = {"edge_ca_key": one.key, "edge_ca_certificate": other.certificate}
    words = second_stack(tmp_path)
    done = run(tmp_path, "site.yml", *words, stacks=["shop", "edge"], **pair)
    refused_first(done, ["edge_ca_certificate: the key belongs to another certificate."])
    assert "PRIVATE KEY" not in done.stdout
