"""Production has its own values, and no secret gets into git, an image, a report or the output."""

import shlex

import pytest

from tests.machines.one_server import SHORT_WATCH
from tests.machines.team import Project

PLANTED = {name: f"made-up-{name}-6f1b93c0d27e" for name in ("env", "other", "file", "live")}
LAPTOP = f"NPM_TOKEN={PLANTED['env']}\nSTRIPE_KEY=for-the-laptop\nSKIP_LOGIN=1\n"
TYPED = {"LOGIN": 'k7$Rt9 #"it\'s" \\n', "TITLE": '"007"', "POSTCODE": "01234"}
# The site reads .env when it starts, and shows what it has read under /environment.
READS = 'os.environ["FROM_FILE"] = (HERE / ".env").read_text()\nsignal.signal('
FAILS = 'ARG NPM_TOKEN\nRUN echo "got $NPM_TOKEN"\nRUN test -n "$NPM_TOKEN" && false\n'


@pytest.fixture
def site():
    return Project("payments")


def assert_no_leak(site):
    """Search this test's output, the reports, and all that git sees."""
    site.commit("Add all that git sees")
    texts = site.reports() | {"git": site.git("log", "--all", "--patch", "--text")}
    texts |= {f"run {number}": f"{run.output} {run.result}" for number, run in enumerate(site.runs)}
    assert "from-the-image" in texts["git"]
    assert {"result.json", "junit.xml"} <= {name.rpartition("/")[2] for name in texts}
    assert [name for name in texts if any(text in texts[name] for text in PLANTED.values())] == []


def test_a_first_release_gets_productions_value_and_shows_no_secret(shop, site):
    site.create()
    site.write(".gitignore", ".env*\n/keys/\n")
    site.write(".env", LAPTOP)
    site.write(".env.production", f"NPM_TOKEN={PLANTED['other']}\n")
    site.write("keys/signing", PLANTED["file"])
    site.write("marker.txt", "from-the-image")
    site.edit("server.py", "signal.signal(", READS)
    site.add_services(web={"secrets": ["signing"], "deploy": SHORT_WATCH})
    site.write_document(site.document() | {"secrets": {"signing": {"file": "keys/signing"}}})
    shop.succeed("add", str(site.folder), site.domain, "--public")
    site.succeed("env", "set", f"STRIPE_KEY={PLANTED['live']}")
    site.commit("Set production's key")
    site.succeed("deploy")
    assert f"STRIPE_KEY={PLANTED['live']}" in site.environment()["FROM_FILE"]
    assert_no_leak(site)


def test_the_image_has_no_secret(site):
    patterns = " ".join(f"-e {text}" for text in (*PLANTED.values(), "from-the-image"))
    (container,) = site.containers()
    image = site.node.run(f"docker inspect -f '{{{{.Image}}}}' {container}").strip()
    search = f"docker run --rm --network none --entrypoint grep {image} -rl {patterns} /app"
    assert site.node.run(search).split() == ["/app/marker.txt"]
    history = site.node.run(f"docker history --no-trunc {image}; docker image inspect {image}")
    assert not any(text in history for text in PLANTED.values())


def test_the_servers_journal_has_no_secret_and_no_sources(site):
    """Ansible logs a module's arguments, and those of a build and a release are private."""
    logged = site.node.run("journalctl --grep=^Invoked")
    assert "docker_login" in logged
    private = ("_images_supply", "_release_begin", "_release_act", *PLANTED.values())
    assert [text for text in private if text in logged] == []


def test_a_failed_build_shows_its_log_without_the_secret(site, undo):
    for name in ("Dockerfile", site.file):
        undo(site.write, name, site.read(name))
    build = site.build()
    build["args"]["NPM_TOKEN"] = "${NPM_TOKEN}"
    site.add_services(web={"build": build})
    site.write("Dockerfile", site.read("Dockerfile") + FAILS)
    tasks, run = site.tasks(), site.run("deploy")
    assert (run.code, "got ********" in run.output) == (2, True), run.output
    assert site.tasks() == tasks
    assert_no_leak(site)


def test_the_most_verbose_output_has_no_secret(site):
    site.publish("edition-2")
    for command in ("deploy", "rollback", "releases", "status", "restart"):
        site.succeed(command, "-vvvv")
    assert_no_leak(site)


def test_the_printed_command_releases_the_typed_values_and_nothing_else(site):
    """The working tree has the code that was rolled back, and an unfinished edit."""
    site.add_services(web={"environment": {"UNFINISHED": "1"}})
    site.succeed("env", "unset", "SKIP_LOGIN")
    run = site.succeed("env", "set", *(f"{name}={text}" for name, text in TYPED.items()))
    site.succeed(*shlex.split(run.output.rpartition("run: monsterstack ")[2].splitlines()[0]))
    environment = site.environment()
    assert TYPED.items() <= environment.items()
    assert not {"SKIP_LOGIN", "UNFINISHED"} & environment.keys()
    assert (site.page(), site.read(".env")) == ("edition-1", LAPTOP)


def test_an_edit_of_the_laptops_values_is_not_released_unasked(site):
    site.write(".env", f"{LAPTOP}NEW=1\n")
    assert "[env-vault]" in site.change_nothing("deploy", "--force", code=2).output
    site.write(".env", LAPTOP)
    site.remove()
