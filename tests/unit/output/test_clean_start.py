"""Ansible's programs print no warning of Python, and the filter for that hides nothing else."""

import datetime
import json
import os
import subprocess
import sys

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.filter._private import certificate_info
from ansible_collections.monsterstack.swarm.plugins.module_utils.edge import certificates
from tests.unit.playing import PROJECT, ansible_playbook

NOW = datetime.datetime(2030, 1, 1, tzinfo=datetime.UTC)
CA = certificates.make_ca("test", NOW)
SERVER = certificates.issue(CA, ["registry.test", "127.0.0.1"], NOW)


@pytest.fixture(autouse=True)
def _without_filters(monkeypatch):
    monkeypatch.delenv("PYTHONWARNINGS", raising=False)


@pytest.mark.parametrize("playbook", ["site.yml", "rolling_update.yml"])
def test_a_playbook_starts_without_a_warning(playbook):
    done = ansible_playbook(playbook, "--list-hosts")
    assert done.returncode == 0, done.stdout
    assert "DeprecationWarning" not in done.stdout


def test_reading_the_registrys_certificate_prints_no_warning_even_without_the_filter(
    tmp_path, monkeypatch
):
    monkeypatch.setenv("PYTHONWARNINGS", "default:DSA is deprecated")
    role = yaml.safe_load((PROJECT / "roles/registry/vars/main.yml").read_text())
    (given,) = (one for one in role.values() if isinstance(one, dict) and "certificate_info" in one)
    task = {"ansible.builtin.debug": {"msg": given["certificate_info"]}}
    play = {"hosts": "localhost", "gather_facts": False, "tasks": [task]}
    play["vars"] = {"__registry_certificate_pem": SERVER.certificate}
    (tmp_path / "play.yml").write_text(json.dumps([play]))
    output = ansible_playbook(tmp_path / "play.yml").stdout
    assert "DNS:registry.test" in output
    assert "errantly" not in output


def test_a_certificates_names_and_expiry_are_those_that_openssl_reads():
    command = ["openssl", "x509", "-noout", "-enddate", "-dateopt", "iso_8601"]
    printed = subprocess.check_output(command, input=SERVER.certificate, text=True)
    expiry = "".join(filter(str.isdigit, printed)) + "Z"
    info = certificate_info(SERVER.certificate + CA.certificate)
    assert info == {"subject_alt_name": ["DNS:registry.test"], "not_after": expiry}
    assert certificate_info(CA.certificate)["subject_alt_name"] == []


@pytest.mark.parametrize(
    ("text", "module", "is_shown"),
    [
        ("DSA is deprecated", "ansible._internal", False),
        ("DSA is deprecated", "ansible_collections.community", False),
        ("DSA is deprecated", "shop", True),
        ("RSA is deprecated", "ansible._internal", True),
    ],
)
def test_only_ansibles_warning_about_dsa_is_hidden_also_under_pipx(text, module, is_shown):
    code = f"import warnings; warnings.warn_explicit({text!r}, UserWarning, 'a', 1, {module!r})"
    done = subprocess.run([sys.executable, "-E", "-c", code], capture_output=True, check=True)
    assert (os.fsencode(text) in done.stderr) is is_shown
