"""One server gets a shop, a blog from another repository, and staging."""

import re
import shutil
import uuid

import pytest

from tests.machines.cluster import cluster, until
from tests.machines.growth import CA, HOME, VARIABLES, Shop, mirror

pytestmark = pytest.mark.machines

STAGING = "shop-staging"
WIKI = """\
services:
  web:
    image: ${PYTHON_IMAGE}
    command: sh -c 'cd /tmp && echo $$TITLE >index.html && exec python -m http.server 8000'
    environment:
      TITLE: ${TITLE}
    ports: ["8000:8000"]
"""


@pytest.fixture
def staging(shop):
    return Shop(shop.folder, "staging.shop.test")


def container(service):
    return cluster().service(service)["TaskTemplate"]["ContainerSpec"]


def variables(service):
    return dict(entry.split("=", 1) for entry in container(service)["Env"])


def stacks():
    return set(cluster().managers[0].run("docker stack ls --format {{.Name}}").split())


def test_init_and_apply_bring_the_shop_online(shop):
    # The credentials of an earlier run are of use only while its cluster exists.
    node = cluster().managers[0]
    if node.docker("info --format json")["Swarm"]["LocalNodeState"] == "inactive":
        shutil.rmtree(HOME, ignore_errors=True)
        shop.create()
        assert "[env-built]" not in shop.init(node).everything
    shop.succeed("apply")
    shutil.copy(next(shop.folder.glob("credentials/**/edge_ca.pem")), CA)
    shop.succeed("export-credentials")
    shop.commit("Deploy to a server")
    order = shop.store()
    until(lambda: shop.orders()[order], 60, "the worker's receipt")


def test_add_makes_the_blog_a_project_once(shop, blog):
    blog.create()
    command = ("add", "../blog", blog.domain)
    shop.change_nothing(*command, "--dry-run")
    assert blog.git("status", "--porcelain", "--ignored") == "!! .env\n"
    shop.change_nothing(*command)
    blog.succeed("export-credentials")
    blog.commit("Deploy to the shop's cluster")
    assert shop.change_nothing(*command).changed == 0
    assert not blog.git("status", "--porcelain")


def test_the_blog_deploys_with_its_certificate_beside_the_shop(shop, blog):
    tasks = cluster().stack_tasks("shop")
    predicted = blog.change_nothing("deploy", "--dry-run")
    assert bool(blog.succeed("deploy").changed) == bool(predicted.changed)
    blog.browser().set_up()
    for site in (shop, blog):
        site.store()
        site.assert_intact()
    assert cluster().stack_tasks("shop") == tasks


def test_second_runs_change_nothing_and_keep_both_certificates(shop, blog):
    for site, command in ((shop, "apply"), (blog, "deploy")):
        assert site.change_nothing(command, "--dry-run").changed == 0
        assert site.change_nothing(command).changed == 0
    shop.assert_intact()
    blog.assert_intact()


def test_the_blogs_apply_is_rejected(blog):
    assert "[project-owner]" in blog.change_nothing("apply", code=2).errors


def test_a_taken_host_name_is_rejected(shop, blog, tmp_path):
    clone = blog.clone(tmp_path / "blog")
    clone.edit(f"{VARIABLES}/cluster.yml", f'domain: "{blog.domain}"', f"domain: {shop.domain}")
    assert "[project-host]" in clone.change_nothing("deploy", code=2).errors


def test_a_taken_stack_name_is_rejected(shop, tmp_path):
    other = Shop(tmp_path / "blog", "other.test")
    other.create()
    shop.succeed("add", str(other.folder), other.domain)
    assert "[project-owner]" in other.change_nothing("deploy", code=2).errors


def test_a_clone_of_the_shop_finds_nothing_to_change(shop, tmp_path):
    clone = shop.clone(tmp_path / "colleague")
    clone.change_nothing("deploy")
    clone.change_nothing("apply")


def test_a_colleague_deploys_the_blog_from_a_clone(blog, tmp_path):
    clone, edition = blog.clone(tmp_path / "colleague"), f"edition-{uuid.uuid4().hex}"
    database = cluster().service("blog_db")["TaskTemplate"]
    text = (clone.folder / "docker-compose.yml").read_text()
    clone.write("docker-compose.yml", re.sub(r"edition-\w+", edition, text))
    clone.commit("Publish a new edition")
    clone.succeed("deploy")
    blog.git("pull", "--ff-only", str(clone.folder))
    assert blog.browser().read() == (edition, blog.acknowledged())
    assert cluster().service("blog_db")["TaskTemplate"] == database


def test_staging_gets_its_own_values_and_data(shop, staging):
    shop.change_nothing("add-staging", staging.domain, "--dry-run")
    shop.succeed("add-staging", staging.domain)
    assert shop.change_nothing("add-staging", staging.domain).changed == 0
    shop.write("page.txt", "edition-2\n")
    shop.succeed("deploy", "--stack", STAGING)
    assert (staging.page(), shop.page()) == ("edition-2", "edition-1")
    own, production = variables(f"{STAGING}_web"), variables("shop_web")
    for name in ("SECRET_KEY", "DATABASE_URL", "ALLOWED_HOSTS"):
        assert own[name] not in ("", production[name])
    listing = f"docker exec $(docker ps -qf name={STAGING}_web) ls -A"
    assert ".env" not in cluster().managers[0].run(listing).split()
    staging.store()
    assert not staging.stored() & shop.stored()


def test_production_releases_the_images_that_staging_runs(shop, undo):
    values, database = variables("shop_web"), cluster().service("shop_db")["TaskTemplate"]
    undo(shop.write, "page.txt", "edition-2\n")
    shop.write("page.txt", "untested\n")
    command = ("deploy", "--stack", "shop", "--images-from", STAGING)
    predicted = shop.change_nothing(*command, "--dry-run")
    assert bool(shop.succeed(*command).changed) == bool(predicted.changed)
    assert shop.page() == "edition-2"
    assert re.search(r"^\* .*: commit ", shop.succeed("releases", "--stack", "shop").output, re.M)
    for service in ("web", "worker"):
        assert container(f"shop_{service}")["Image"] == container(f"{STAGING}_{service}")["Image"]
    assert variables("shop_web") == values
    assert cluster().service("shop_db")["TaskTemplate"] == database
    assert shop.change_nothing(*command).changed == 0
    assert shop.change_nothing("apply").changed == 0
    shop.assert_intact()


def test_a_directory_of_the_project_becomes_another_stack(shop):
    shop.write("wiki/compose.yml", WIKI)
    shop.write("wiki/.env", f"PYTHON_IMAGE={mirror()}/debian-python:3.13\nTITLE=Wiki\n")
    shop.succeed("add", "wiki", "wiki.test")
    assert shop.change_nothing("add", "wiki", "wiki.test").changed == 0
    shop.succeed("deploy", "--stack", "wiki")
    assert Shop(domain="wiki.test").page() == "Wiki"


def test_both_sites_outlive_staging_and_the_wiki(shop, blog):
    for stack in sorted({STAGING, "wiki"} & stacks()):
        shop.succeed("teardown", stack, "--volumes", "--yes")
    shop.git("add", "--all")
    shop.git("reset", "--hard")
    shutil.rmtree(shop.folder / "wiki", ignore_errors=True)
    shop.write("page.txt", "edition-2\n")
    shop.commit("Publish the second edition")
    shop.succeed("apply")
    assert not {STAGING, "wiki"} & stacks()
    assert shop.page() == "edition-2"
    shop.assert_intact()
    blog.assert_intact()
