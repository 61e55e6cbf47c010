"""The registry's users: one line, the same everywhere."""

import random
import string

import bcrypt
import pytest
from ansible.errors import AnsibleFilterError

from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile.secret_values import (
    htpasswd,
    looks_generated,
    registry_htpasswd,
)


def test_the_htpasswd_line_is_the_same_with_every_bcrypt_version() -> None:
    # Made with bcrypt 5.0 and again with 4.0: what one controller wrote another must not change.
    line = "swarm:$2b$10$EZHWTsF/SKoBRN9GrXqhpOpEW0f.x7zkiky97jXvm9.kt9KtRHZqy\n"
    assert htpasswd("swarm", "secret", "seed") == line


def test_the_hash_matches_only_the_right_password() -> None:
    stored = htpasswd("swarm", "secret", "seed").strip().partition(":")[2].encode()
    assert bcrypt.checkpw(b"secret", stored)
    assert not bcrypt.checkpw(b"Secret", stored)


def test_another_seed_gives_another_hash() -> None:
    assert htpasswd("swarm", "secret", "seed") != htpasswd("swarm", "secret", "seeds")


def test_a_password_over_72_bytes_is_rejected() -> None:
    with pytest.raises(AnsibleFilterError, match="72 bytes"):
        htpasswd("swarm", "x" * 73, "seed")


PASSWORDS = {
    "generated": ("q7LkV2xBn9RtM4cZe8WdH3sYa6PfJ1uG", "04"),
    "short": ("q7LkV2xBn9Rt", "10"),
    "words of that length": ("CorrectHorseBatteryStapleJan2027", "10"),
    "the MD5 of a word": ("5f4dcc3b5aa765d61d8327deb882cf99", "10"),
    "a keyboard's rows": ("1q2w3e4r5t6y7u8i9o0pasdfghjklzxc", "10"),
    "a repeated pattern": ("Aa1Bb2Cc" * 4, "10"),
}


@pytest.mark.parametrize(("password", "cost"), PASSWORDS.values(), ids=PASSWORDS)
def test_only_a_generated_registry_password_gets_the_lowest_cost(password, cost) -> None:
    line = registry_htpasswd("swarm", password, "seed").strip()
    assert line.startswith(f"swarm:$2b${cost}$")
    assert bcrypt.checkpw(password.encode(), line.partition(":")[2].encode())
    assert htpasswd("swarm", password, "seed").startswith("swarm:$2b$10$")


def test_nearly_all_generated_passwords_are_recognised() -> None:
    generator, characters = random.Random(1), string.ascii_letters + string.digits
    passwords = ("".join(generator.choices(characters, k=32)) for _try in range(10_000))
    assert sum(map(looks_generated, passwords)) > 9950
