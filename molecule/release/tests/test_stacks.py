"""Plain stack files come up as they are, alone or several by one run."""

import json
import os
import re
import shutil

import pytest

from tests.machines.cluster import PROJECT, cluster, run_here
from tests.machines.storage import Stack, image, service

pytestmark = [pytest.mark.machines, pytest.mark.scenario("stacks")]
sampled = pytest.mark.sampled(1, "operations")


def write(stack, **document):
    (stack.folder / "docker-stack.yml").write_text(json.dumps(document))


def environment(name):
    container = cluster().service(name)["TaskTemplate"]["ContainerSpec"]
    return dict(one.split("=", 1) for one in container["Env"])


def pages(port):
    """What a client gets through each node."""
    return {node.get("/", port)[2] for node in cluster().nodes}


def test_one_run_applies_several_stacks_and_one_that_fails_stops_no_other(
    make_stack, undo, tmp_path
):
    blog, before = make_stack("blog"), cluster().stack_tasks("bystander")
    undo(Stack(tmp_path / "instance", "blog-two").remove)
    web = service(
        image="${IMAGE}",
        command=["python3", "-m", "http.server", "8000", "-d", "/srv"],
        ports=["${PORT}:8000"],
        configs=[{"source": "page", "target": "/srv/index.html"}],
    )
    # With a job, each stack is released at its own speed.
    services = {"web": web, "migrate": {"image": image(), "command": ["python3", "-c", "pass"]}}
    write(blog, services=services, configs={"page": {"file": "page.html"}})
    (blog.folder / "definition.yml").write_text("stack_definition: {before: [migrate]}")
    (blog.folder / ".env").write_text(f"IMAGE={image()}\nPORT=8091\n")

    def play(playbook, env, **more):
        second = {"name": "blog-two", "from": "blog", "env": {"PORT": 8092, **env}}
        given = {"stacks": ["bystander", "blog", second], "stacks_dir": str(blog.folder.parent)}
        return cluster().playbook(playbook, "-e", json.dumps(given | more))

    (blog.folder / "page.html").write_text("first")
    run = play("site.yml", {})
    assert run.code == 0, run.output
    verdicts = {one["stack"]: one["verdict"] for one in run.result["releases"]}
    assert (verdicts["blog"], verdicts["blog-two"]) == ("converged", "converged")
    assert pages(8091) == pages(8092) == {b"first"}

    (blog.folder / "page.html").write_text("second")
    run = play("site.yml", {"IMAGE": image().replace(":3.13", ":gone")})
    assert (run.code != 0, run.result["succeeded"]) == (True, False), run.output
    assert (pages(8091), pages(8092)) == ({b"second"}, {b"first"})

    tasks = cluster().stack_tasks("blog")
    run = play("playbooks/teardown.yml", {}, stack="blog-two", confirm="blog-two")
    assert run.code == 0, run.output
    assert not cluster().stack_tasks("blog-two")
    assert (cluster().stack_tasks("blog"), cluster().stack_tasks("bystander")) == (tasks, before)


@sampled
def test_a_stack_file_with_its_files_comes_up_as_it_is(make_stack):
    shop, before = make_stack("shop"), cluster().stack_tasks("bystander")
    shutil.copytree(PROJECT / "molecule/release/stacks/shop", shop.folder, dirs_exist_ok=True)
    values = (shop.folder / ".env").read_text()
    (shop.folder / ".env").write_text("")
    rejected = shop.run("site.yml")
    assert rejected.code != 0, rejected.output
    assert "docker-stack.yml:18" in rejected.errors
    assert "GREETING" in rejected.errors
    # The controller validates the files in the name of the first node.
    passed = {host: counts["ok"] for host, counts in rejected.recap.items() if host != "localhost"}
    assert passed == {"m1": 0}, "no host was contacted"

    registry, _slash, python = image().partition("/")
    (shop.folder / ".env").write_text(f"{values}REGISTRY={registry}\nPYTHON={python}\n")
    shop.succeed()
    assert pages(8080) == {b"<title>shop</title> first page\n"}
    web = environment("shop_web")
    assert (web["GREETING"], web["PRICE"], web["PLAIN"]) == ("good day", "5$", "as it is")
    assert web["NODE"] == "{{.Node.Hostname}}", "the template is Docker's"
    for name in ("web", "worker", "agent"):
        used = cluster().service(f"shop_{name}")["TaskTemplate"]["ContainerSpec"]["Image"]
        assert "@sha256:" in used, f"{name} is not pinned to a digest"
    node, container = cluster().containers("shop_web")[0]
    assert node.run(f"docker exec {container} cat /run/secrets/token") == "a token for the tests\n"
    assert {node.get("/hostname", 9101)[0] for node in cluster().nodes} == {200}
    assert cluster().stack_tasks("bystander") == before
    assert shop.succeed().changed == 0


@sampled
def test_a_tag_and_a_scale_stay_until_the_files_change(make_stack):
    stack = make_stack("tagged")
    write(stack, services={"web": service(environment={"VERSION": "${TAG:-none}"})})
    stack.succeed("rolling_update.yml", tag="2.0")
    stack.succeed("playbooks/scale.yml", web=2)
    assert stack.succeed().changed == 0
    assert (environment("tagged_web")["VERSION"], len(cluster().tasks("tagged_web"))) == ("2.0", 2)
    (stack.folder / ".env").write_text("TAG=3.0\n")
    stack.succeed()
    assert environment("tagged_web")["VERSION"] == "3.0"


@sampled
def test_what_the_swarm_lacks_is_created_as_advised(make_stack, undo):
    stack, manager = make_stack("lacking"), cluster().managers[0]
    write(
        stack,
        services={"web": service(configs=["rules"], secrets=["key"])},
        configs={"rules": {"external": True}},
        secrets={"key": {"external": True}},
    )
    rejected = stack.run("site.yml")
    assert rejected.code != 0, rejected.output
    undo(manager.run, "docker service rm lacking_web; docker config rm rules; docker secret rm key")
    for kind, name in (("config", "rules"), ("secret", "key")):
        assert f"docker {kind} create {name} FILE" in rejected.errors
        manager.run(f"echo anything | docker {kind} create {name} -")
    stack.succeed()
    assert stack.inside("cat", "/rules", "/run/secrets/key") == "anything\n" * 2


@sampled
def test_an_installed_collection_needs_no_settings(tiny, tmp_path):
    """By its name, from an empty directory, with Ansible's own settings."""
    tiny.up()
    elsewhere, collections = tmp_path / "elsewhere", tmp_path / "collections"
    elsewhere.mkdir()
    variables = {k: v for k, v in os.environ.items() if not k.startswith("ANSIBLE_")}
    variables |= {"ANSIBLE_COLLECTIONS_PATH": str(collections), "NO_COLOR": "1"}

    def run(*command):
        done = run_here(command, elsewhere, variables, timeout=900)
        assert done.returncode == 0, done.stdout
        return done.stdout

    galaxy = ("ansible-galaxy", "collection")
    run(*galaxy, "build", "--output-path", tmp_path, PROJECT)
    run(*galaxy, "install", "--offline", "--no-deps", "-p", collections, *tmp_path.glob("*.tar.gz"))
    playbook = ("ansible-playbook", "-i", cluster().inventory, *tiny.words())
    said = run(*playbook, "monsterstack.swarm.site")
    assert set(re.findall(r"changed=(\d+)", said)) == {"0"}, said
    run(*playbook, "monsterstack.swarm.rolling_update", "-e", "tag=2")
    tiny.responds_as("2")
