"""What Docker accepts in a stack file reaches Swarm in a form that works, or is named."""

import base64
import json
from types import SimpleNamespace

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.model.lint_rules import RULES
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import staging
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import (
    conversion,
    objects,
)
from ansible_collections.monsterstack.swarm.plugins.modules import _stack_adoption, _stack_secrets
from tests.unit.playing import needs_client
from tests.unit.stackfile.test_conversion import config

FILES = {
    "store.p12": b"\x30\x82\xff\x00",
    "c.txt": b"{{ .Service.Name }}\n",
    "token.txt": b"made-up",
    "quotes.env": b"A='s3cret'\nB=\"x\nC",
    "utf16.env": "A=1".encode("utf-16"),
}


def read(body, **sections):
    document = {"services": {"web": {"image": "nginx", **body}}, **sections}
    stack = conversion.read({"f": json.dumps(document)}, {"KEY": "k"}, FILES.__getitem__)
    assert all(RULES[one.rule].level == one.level for one in stack.remarks)
    return stack


def deployed(stack):
    return conversion.completed(stack.document, {}, {}, {}, {})


def stored(stack):
    """What a release sends to the engine, by short name."""
    sent = []
    engine = SimpleNamespace(get=lambda _path: [], post=lambda _path, body: sent.append(body))
    contents = json.loads(json.dumps({"secrets": stack.secrets, "configs": stack.configs}))
    _stack_secrets.create(engine, False, stack="shop", key="k", secrets=contents["secrets"])
    names = objects.full_names("shop", contents["configs"], "k", kind="config")
    staging.create_objects(engine, "shop", "config", names, contents["configs"])
    return {objects.short_name("shop", body["Name"]): body for body in sent}


@pytest.mark.parametrize("section", ["secrets", "configs"])
def test_binary_files_and_templates_are_stored_as_by_docker(section):
    given = {"store": {"file": "store.p12"}, "c": {"file": "c.txt", "template_driver": "golang"}}
    stack = read({section: list(given)}, **{section: given})
    assert not stack.findings
    sent = stored(stack)
    assert base64.b64decode(sent["store"]["Data"]) == FILES["store.p12"]
    assert "Templating" not in sent["store"]
    assert base64.b64decode(sent["c"]["Data"]) == FILES["c.txt"]
    assert sent["c"]["Templating"] == {"Name": "golang"}
    adopted = {name: _stack_adoption.content_of({"Spec": body}) for name, body in sent.items()}
    assert adopted == getattr(stack, section)


def test_a_template_driver_changes_the_object_name():
    contents = (objects.content_of(b"a"), objects.content_of(b"a", "golang"))
    assert len({objects.full_name("shop", "c", "k", one) for one in contents}) == 2


BUILD = {
    "platforms": ["linux/arm64"],
    "ssh": ["default"],
    "secrets": ["token", {"source": "key", "target": "id"}],
    "labels": ["a=1"],
    "extra_hosts": ["db:10.0.0.1", "v6=::1"],
    "no_cache": "false",
}
SECRETS = {"token": {"file": "token.txt"}, "key": {"environment": "KEY"}}


def test_a_build_keeps_its_keys_and_its_secrets_stay_out_of_the_swarm():
    stack = read({"build": BUILD, "secrets": ["key"]}, secrets=SECRETS)
    assert not stack.findings + stack.remarks
    assert stack.builds["web"] == {
        "context": ".",
        "dockerfile": "Dockerfile",
        "target": "",
        "args": {},
        "platforms": ["linux/arm64"],
        "ssh": ["default"],
        "labels": {"a": "1"},
        "extra_hosts": {"db": "10.0.0.1", "v6": "::1"},
        "secrets": [
            {"id": "token", "source": "token", "file": "token.txt"},
            {"id": "id", "source": "key"},
        ],
    }
    assert stack.build_secrets == {"token": "made-up", "key": "k"}
    assert list(stack.secrets) == list(stack.document["secrets"]) == ["key"]


REJECTED = {
    "an undefined build secret": ({"build": {"secrets": ["a"]}}, {}, "services.web.build.secrets"),
    "an external build secret": (
        {"build": {"secrets": ["a"]}},
        {"secrets": {"a": {"external": True}}},
        "services.web.build.secrets",
    ),
    "a driver": ({}, {"configs": {"a": {"content": "a", "template_driver": "j2"}}}, "configs.a"),
    "UTF-16": (
        {"env_file": [{"path": "utf16.env", "required": False}]},
        {},
        "services.web.env_file",
    ),
}


@pytest.mark.parametrize(("body", "sections", "where"), REJECTED.values(), ids=REJECTED)
def test_an_unusable_build_secret_template_driver_or_env_file_is_rejected(body, sections, where):
    assert [one.where for one in read(body, **sections).findings] == [f"f: {where}"]


TWICE = {
    "labels": ({"deploy": {"labels": ["a=1", "a=1"]}}, {"deploy": {"labels": ["a=1"]}}),
    "the last label counts": ({"labels": ["a=1", "a=2", "a=1"]}, {"labels": ["a=2", "a=1"]}),
    "the first server counts": ({"dns": ["::1", "::2", "::1"]}, {"dns": ["::1", "::2"]}),
    "ports": ({"ports": ["80:80", "80:80"]}, {"ports": ["80:80"]}),
    "networks": ({"networks": ["a", "a"]}, {"networks": ["a"]}),
    "mounts": ({"volumes": ["/a:/a", "/a:/a"]}, {"volumes": ["/a:/a"]}),
    "aliases": (
        {"networks": {"a": {"aliases": ["x", "x"]}}},
        {"networks": {"a": {"aliases": ["x"]}}},
    ),
}


@pytest.mark.parametrize(("given", "taken"), TWICE.values(), ids=TWICE)
def test_a_repeated_entry_is_dropped_and_in_a_template_rejected(given, taken):
    document = deployed(read(given))
    assert document["services"]["web"] == {"image": "nginx", **taken}
    assert not list(conversion.mistakes(document, "f"))
    assert len(list(conversion.mistakes({"services": {"web": given}}, "f"))) == 1


@needs_client
def test_the_docker_client_accepts_the_deduplicated_entries(tmp_path):
    bodies = [read(given).document["services"]["web"] for given, _taken in TWICE.values()]
    services = {f"s{number}": body for number, body in enumerate(bodies)}
    assert config(tmp_path, {"services": services}).keys() == services.keys()


def test_a_command_may_repeat_a_word():
    assert read({"command": ["-v", "-v"]}).document["services"]["web"]["command"] == ["-v", "-v"]


WARNED = {
    "ipv4_address": ({"networks": {"a": {"ipv4_address": "10.77.0.50"}}}, "ignored-key"),
    "ipv6_address": ({"networks": {"a": {"ipv6_address": "fd00::1"}}}, "ignored-key"),
    "cgroupns_mode": ({"cgroupns_mode": "host"}, "ignored-key"),
    "tmpfs.mode": ({"volumes": [{"type": "tmpfs", "tmpfs": {"mode": 448}}]}, "ignored-key"),
    "option z": ({"volumes": ["/a:/a:ro,Z"]}, "ignored-key"),
    "build.tags": ({"build": {"tags": ["a"]}}, "build-ignored"),
}


@pytest.mark.parametrize("named", WARNED)
def test_a_setting_without_effect_gets_a_warning(named):
    body, rule = WARNED[named]
    stack = read(body)
    (remark,) = stack.remarks
    assert (stack.findings, remark.rule) == ([], rule)
    assert named in remark.problem
    assert "s3cret" not in str(remark)


def test_a_bridge_that_is_used_becomes_an_overlay():
    bridge = {"driver": "bridge", "driver_opts": {"com.docker.network.bridge.name": "br0"}}
    stack = read({}, networks={"default": bridge, "unused": bridge})
    assert stack.document["networks"] == {"default": {"driver": "overlay"}, "unused": bridge}
    assert [one.rule for one in stack.remarks] == ["network-bridge"]


# Engine 26.1 takes TEMPLATES as they are, and rejects TEXTS and MISSPELT.
TEMPLATES = [
    "{{.Node.Hostname}}",
    "a-{{ .Task.Slot }}-{{- .Node.Platform.OS -}}",
    '{{index .Service.Labels "a}}b"}}',
    '{{if eq .Task.Slot "1"}}a{{else}}b{{end}}',
    "{{with .Node}}{{.ID}}{{end}}",
    "{{range $k, $v := .Service.Labels}}{{$k}}{{end}}",
    '{{.Task.Name | printf "%.3s" | len}}',
    "{{(.Node).ID}}{{/* a note */}}",
    '{{"{{"}}.Name}}',
    "{{`{{.Name}}`}}",
    '{"a": {"b": 1}}',
]
TEXTS = [
    "s3cret{{x+y",
    "{{s3cret}}",
    "{{.Container.Name}}",
    "{{ $s3cret }}",
    "{{}}",
    "{{{s3cret}}}",
    "{{end}}",
    "{{if 1}}",
    "{{len}}",
    "{{1a}}",
]
MISSPELT = ["s3cret{{.Node.Hostnme}}", "{{.Node.Labels.zone}}", "{{.Task.Slot}"]


@pytest.mark.parametrize("value", TEMPLATES + TEXTS)
def test_environment_braces_are_escaped_unless_they_form_a_valid_template(value):
    document = deployed(read({"environment": {"SALT": value.replace("$", "$$")}}))
    sent = value if value in TEMPLATES else value.replace("{{", '{{"{{"}}')
    assert document["services"]["web"]["environment"] == {"SALT": sent}
    assert not list(conversion.mistakes(document, "f"))


BRACES = {
    **{one: ({"environment": {"SALT": one}}, "environment.SALT") for one in MISSPELT},
    "a host name": ({"hostname": "s3cret{{"}, "hostname"),
    "a target": ({"volumes": ["/a:/a", "/b:/s3cret{{"]}, "volumes, entry 2"),
    "a volume's password": ({"volumes": ["smb:/a"]}, "volumes, entry 1"),
}


@pytest.mark.parametrize(("body", "where"), BRACES.values(), ids=BRACES)
def test_other_braces_are_rejected_without_the_value(body, where):
    stack = read(body, volumes={"smb": {"driver_opts": {"o": "password=s3cret{{"}}})
    (found,) = conversion.mistakes(deployed(stack), "f")
    assert found.where == f"f.services.web.{where}"
    assert "s3cret" not in str(found)
