"""The command monsterstack reaches tasks on several nodes, also with guarded access."""

import json
import os
import secrets

import pytest
from ansible.parsing.vault import VaultLib, VaultSecret

from lab import login
from tests.machines import shop
from tests.machines.cluster import cluster
from tests.unit.cli.test_terminal import in_terminal

pytestmark = [pytest.mark.machines, pytest.mark.read_only]

USER = "clitest"


def secret():
    return cluster().secret("password", "shop").read_text().strip()


def test_a_one_off_task_has_the_secret_and_the_network_and_is_removed():
    program = (
        "import sys, urllib.request; page = urllib.request.urlopen('http://store:8000', None, 30); "
        "print(page.status, open('/run/secrets/password').read().strip()); sys.exit(3)"
    )
    done = shop.command("run", "shop", "web", "--", "python3", "-c", program)
    assert (done.returncode, done.stdout) == (3, f"200 {secret()}\n"), done.stderr
    assert not cluster().managers[0].run("docker service ls -qf label=monsterstack.swarm.run")


@pytest.fixture
def password(undo):
    """Give the first manager a user who must come through the second, and needs this for sudo."""
    (node, bastion), password = cluster().managers[:2], secrets.token_hex()
    key = login.key(cluster().machines).with_suffix(".pub").read_text().strip()
    undo(node.run, f"rm -f /etc/sudoers.d/{USER}; userdel -rf {USER}")
    node.run(
        f"set -e; useradd -m {USER}; echo {USER}:{password} | chpasswd; mkdir ~{USER}/.ssh;"
        f" echo 'from=\"{bastion.address}\" {key}' >~{USER}/.ssh/authorized_keys;"
        f" echo '{USER} ALL=(ALL) ALL' >/etc/sudoers.d/{USER}"
    )
    return password


def test_exec_passes_a_bastion_and_never_shows_a_sudo_or_vault_password(password, tmp_path):
    def read_secret(option, answer):
        words = ["exec", "web", option, "--", "cat", "/run/secrets/password"]
        with in_terminal(words, cwd=tmp_path / "group_vars", env=variables) as terminal:
            terminal.expect("password.*: ")
            terminal.type(f"{answer}\r")
            code = terminal.wait()
        print(terminal.text.replace(secret(), "SECRET"))
        assert answer not in terminal.text
        return code, secret() in terminal.text

    (node, bastion), key = cluster().managers[:2], login.key(cluster().machines)
    variables = {name: text for name, text in os.environ.items() if not name.startswith("ANSIBLE_")}
    host = {
        "ansible_host": node.address,
        "ansible_user": USER,
        "ansible_ssh_common_args": f"-F ssh_config -o ProxyJump=ops@{bastion.address}",
        "stacks": ["shop"],
    }
    (tmp_path / "group_vars").mkdir()
    (tmp_path / "ansible.cfg").write_text("[defaults]\ninventory = hosts.yml\n")
    (tmp_path / "hosts.yml").write_text(json.dumps({"managers": {"hosts": {node.name: host}}}))
    (tmp_path / "ssh_config").write_text(
        f"IdentitiesOnly yes\nIdentityFile {key}\nUserKnownHostsFile {key.parent}/known_hosts\n"
    )
    assert read_secret("-K", "mistyped") == (255, False)
    assert read_secret("-K", password) == (0, True)
    vault = VaultLib().encrypt(f"ansible_become_password: '{password}'", VaultSecret(b"sesame"))
    (tmp_path / "group_vars/all.yml").write_bytes(vault)
    assert read_secret("-J", "sesame") == (0, True)
