"""Another controller needs the credentials: as a folder, as new ones, or from the vault."""

import shutil

from tests.machines.team import UPLOADS
from tests.unit import team_manual

REGISTRY = "registry.swarm.internal:5443"


def test_the_first_apply_serves_the_site_and_records_the_host_key(shop):
    assert shop.page() == "edition-1"
    assert "known_hosts" in shop.git("ls-files").split()
    assert " ssh-ed25519 " in shop.read("known_hosts")


def test_a_clone_without_credentials_is_rejected_and_creates_none(shop, tmp_path):
    clone = shop.clone(tmp_path / "shop")
    run = clone.change_nothing("apply", code=2)
    for option in ("credentials_dir", "ansible-vault", "--new-credentials"):
        assert option in run.text, run.output
    assert not (clone.folder / "credentials").exists()


def test_the_manuals_new_credentials_lock_a_former_colleague_out(shop, tmp_path):
    former, login = shop.clone(tmp_path / "shop"), shop.registry_login(REGISTRY)
    shutil.copytree(shop.folder / "credentials", former.folder / "credentials")
    team_manual.follow(team_manual.NEW_CREDENTIALS, shop.folder)
    assert "credentials" in former.change_nothing("apply", code=2).errors
    assert shop.registry_login(REGISTRY) != login
    assert shop.files("/data") == UPLOADS  # with the new CA


def test_after_an_export_a_clone_needs_only_the_vault_password(shop, posts, tmp_path):
    shop.commit("Export the credentials")
    clone = shop.clone(tmp_path / "shop")
    posts.clear()
    assert clone.change_nothing("apply").changed == 0
    # Each controller derives the edge's key from the cluster's.
    written = {file.name for file in clone.folder.glob("credentials/*")} - {"edge.key"}
    assert not [name for name in written if name.endswith(("key", "password"))]
    assert not [body for _path, _headers, body in posts if '"release"' in body]
