"""A colleague takes new secrets and a new edition through staging."""

import subprocess

import pytest

from tests.machines.dry_runs import dry_run
from tests.machines.growth import VARIABLES
from tests.machines.site import SETTINGS
from tests.machines.team import SECRET_KEY, UPLOADS, Shop

STAGING = "shop-staging"
KEYS = {"shop": "rotated-key of 'production' $1", STAGING: "rotated-key of staging\nin two lines"}


@pytest.fixture
def staging(shop):
    return shop.instance("shop-staging.test")


@pytest.fixture
def colleague(shop):
    clone = Shop("colleague", shop.domain)
    return clone if clone.folder.exists() else shop.clone(clone.folder)


def test_staging_gets_its_own_values_and_data(shop, staging):
    shop.git("tag", "--force", "without-staging")
    assert dry_run(shop.change_nothing, "add-staging", "shop-staging.test").changed
    shop.succeed("add-staging", staging.domain, "--public")
    assert shop.change_nothing("add-staging", staging.domain, "--public").changed == 0
    shop.commit("Add staging")
    shop.succeed("deploy", "--stack", STAGING)
    own = staging.environment()
    assert own["SECRET_KEY"] not in ("", SECRET_KEY)
    assert not own.get("STRIPE_KEY")
    assert shop.environment()["SECRET_KEY"] == SECRET_KEY
    assert not {".env", ".vault-password", "credentials"} & set(
        staging.inside("web", "ls -A").split()
    )
    staging.upload("/data/b.txt", "staging's")
    assert (staging.files("/data"), shop.files("/data")) == ({"b.txt": "staging's"}, UPLOADS)


def test_a_colleague_releases_a_new_secret_and_edition_to_staging_only(shop, staging, colleague):
    for stack, key in KEYS.items():
        colleague.succeed("env", "set", f"SECRET_KEY={key}", "--stack", stack)
    colleague.publish("edition-2")
    run = colleague.succeed("deploy", "--stack", STAGING)
    assert "rotated-key" not in run.everything
    assert (staging.page(), staging.environment()["SECRET_KEY"]) == ("edition-2", KEYS[STAGING])
    assert (shop.page(), shop.environment()["SECRET_KEY"]) == ("edition-1", SECRET_KEY)


def test_production_gets_stagings_image_and_its_own_secret(shop, staging, colleague, undo):
    undo(colleague.git, "restore", "--source=HEAD", "--staged", "--worktree", "page.txt")
    colleague.write("page.txt", "untested\n")
    assert dry_run(colleague.run, "deploy", "--stack", "shop", "--images-from", STAGING).changed
    run = colleague.succeed("deploy", "--stack", "shop", "--images-from", STAGING)
    assert "rotated-key" not in run.everything
    assert (shop.page(), shop.image()) == ("edition-2", staging.image())
    assert (shop.environment()["SECRET_KEY"], shop.files("/data")) == (KEYS["shop"], UPLOADS)
    files = [file for file in colleague.folder.rglob("*") if file.is_file()]
    assert not [file for file in files if b"rotated-key" in file.read_bytes()]
    shop.git("pull", "--ff-only", str(colleague.folder))


def test_without_a_build_a_tag_must_be_in_the_registry(shop):
    words = ("deploy", "--stack", STAGING, "--tag", "absent", "-e", "images_mode=pull")
    assert "no tag absent" in shop.change_nothing(*words, code=2).errors


def test_an_image_is_loaded_from_an_archive_once(shop, staging, tmp_path):
    archive, running = tmp_path / "images.tar", staging.image()
    name = running.partition("@")[0].rpartition(":")[0] + ":loaded"
    shop.node.run(f"docker tag {running} {name}")
    with archive.open("wb") as stream:
        subprocess.run([*shop.node.ssh, f"sudo docker save {name}"], stdout=stream, check=True)
    shop.node.run(f"docker rmi {name}")
    load = f"{{images_mode: load, images_archives: ['{archive}']}}"
    shop.succeed("deploy", "--stack", STAGING, "--tag", "loaded", "-e", load)
    assert staging.image().startswith(f"{name}@")
    assert staging.page() == "edition-2"
    assert (
        shop.change_nothing("deploy", "--stack", STAGING, "--tag", "loaded", "-e", load).changed
        == 0
    )


def test_production_outlives_staging(shop):
    tasks = shop.tasks()
    shop.succeed("teardown", STAGING, "--volumes", "--yes")
    shop.git("restore", "--source=without-staging", SETTINGS)
    shop.git("rm", "--ignore-unmatch", f"{VARIABLES}/00-env-{STAGING}.yml")
    shop.commit("Remove staging")
    # Production's image keeps the name under which staging has built it.
    assert STAGING not in shop.node.run("docker service ls --format {{.Name}}; docker volume ls -q")
    assert (shop.tasks(), shop.files("/data")) == (tasks, UPLOADS)
