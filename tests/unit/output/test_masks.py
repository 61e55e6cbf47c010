"""A secret that is also an ordinary word is masked as a value, and nowhere in a sentence."""

import re

import pytest

from ansible_collections.monsterstack.swarm.plugins.plugin_utils.output import masks, public_values

VARIABLES = {
    "stacks": [{"name": "bakery", "domain": "bakery.test", "env": {"PIN": "walrus"}}],
    "groups": {"all": ["alpha"]},
    "stack": "bakery",
    "service": "web",
    "bakery_env_files": {"secrets/db_user.txt": "bakery\n"},
    "login": "postgres",
}


def printed(text):
    """Return a text whose secret is in «», after the masks have decided about each occurrence."""
    secret = re.search("«(.*?)»", text)[1]
    known, plain = masks.Masks(), re.sub("[«»]", "", text)
    known.learn(VARIABLES)
    return re.sub(
        re.escape(secret), lambda m: "#" if known.hides(plain, *m.span()) else m[0], plain
    )


@pytest.mark.parametrize(
    "text",
    [
        "Scheduled «backups» are not set up. Run add_backups.yml, which writes 00-backups.yml",
        "The signature does «no»t match",
        "DB_PASSWORD: «no» such file",
        "The stack «bakery» is live. Run `monsterstack env import --stack bakery`, -e stack=bakery",
        "/srv/«bakery»/compose.yml:3: service bakery: see https://bakery.test",
        'Write FLASK_DEBUG: "«0»" under services.web.environment',
        "secrets/db_password.txt:«1»: S3_V1, ok=1 changed=1, release 1",
        "run `m«on»sterstack env import` on alpha",
        "The engine has no snapsh«otter»",
        "«alpha» is unreachable",
        "Did you mean «auto»_pull? The tag is auto-1234",
        "The stack «postgres» has the image postgres:17 at postgres://db",
        "Put a new registry password «into» the inventory",
        "-e service=«web»",
    ],
)
def test_a_sentence_stays_whole(text):
    assert printed(text) == re.sub("[«»]", "", text)


@pytest.mark.parametrize(
    "text",
    [
        "«postgres»\n",
        "POSTGRES_PASSWORD=«postgres» is wrong",
        "AWS_ACCESS_KEY_ID=«backups»",
        "volume_backup_secret_key: «no»",
        "vault_mine: «bakery» (from the vault)",
        "login: «postgres»",
        "secrets/db_user.txt: «bakery»",
        '{"password": "«bakery»", "a": 1}',
        r'"{\"apiKey\":\"«bakery»\"}"',
        "mysql://app:«bakery»@db/app",
        "mysql -p«bakery» app",
        "redis-server --requirepass «bakery»",
        "curl -u admin:«bakery» localhost",
        "ALTER ROLE app PASSWORD '«bakery»'",
        "the password is «bakery».",
        "cannot use «walrus» or xwalrusx",
        "cannot use «otter»",
        "cannot use a«Zk3j9s8d7f6g5h4»b",
    ],
)
def test_a_value_is_masked(text):
    assert printed(text) == re.sub("«.*?»|walrus", "#", text)


def test_a_name_that_a_task_has_read_stays_whole():
    assert printed("service «oven-door» is new") == "service # is new"
    masks.note_names(["oven-door"])
    assert printed("service «oven-door» is new") == "service oven-door is new"


def test_a_setting_that_equals_a_secret_keeps_its_mask():
    given = {"registry_user": "same", "registry_port": 5000, "shop_env_files": {"a.txt": "same\n"}}
    assert public_values.find(given) == {"5000"}
