"""A deploy releases the edited code, and no secret gets into git, an image or the output."""

import uuid

import pytest

from tests.machines import defaults

pytestmark = pytest.mark.machines

# The site reads .env when it starts, and shows what it has read under /environment.
READS = 'os.environ["FROM_FILE"] = (HERE / ".env").read_text()\nsignal.signal('
FAILS = 'ARG NPM_TOKEN\nRUN echo "got $NPM_TOKEN"\nRUN test -n "$NPM_TOKEN" && false\n'


def test_no_planted_secret_is_found_after_a_good_and_a_failed_release(make_site):
    planted = {name: f"made-up-{uuid.uuid4().hex}" for name in ("env", "other", "file", "live")}
    site = make_site(defaults.InitSite)
    site.write(".gitignore", ".env*\n/keys/\n")
    site.write(".env", f"NPM_TOKEN={planted['env']}\nSTRIPE_KEY=for-the-laptop\n")
    site.write(".env.production", f"NPM_TOKEN={planted['other']}\n")
    site.write("keys/signing", planted["file"])
    site.write("marker.txt", "from-the-image")
    code = (site.folder / "server.py").read_text()
    site.write("server.py", code.replace("signal.signal(", READS))
    document = site.document() | {"secrets": {"signing": {"file": "keys/signing"}}}
    document["services"]["web"]["secrets"] = ["signing"]
    site.write_document(document)
    runs = [site.set_up(), site.succeed("env", "set", f"STRIPE_KEY={planted['live']}")]
    site.commit("Set production's key")

    runs.append(site.succeed("deploy"))
    assert f"STRIPE_KEY={planted['live']}" in site.environment()["FROM_FILE"]
    reports = _reports(site)
    runs.append(site.change_nothing("deploy"))
    assert runs[-1].changed == 0

    document["services"]["web"]["build"]["args"]["NPM_TOKEN"] = "${NPM_TOKEN}"
    site.write_document(document)
    site.write("Dockerfile", (site.folder / "Dockerfile").read_text() + FAILS)
    runs.append(site.run("deploy"))
    assert runs[-1].code
    assert "got ********" in runs[-1].output

    site.commit("Add all that git sees")
    texts = {"git": site.git("log", "--all", "--patch", "--text")}
    texts |= {f"output {number}": run.everything for number, run in enumerate(runs)}
    texts |= {f"good {name}": text for name, text in reports.items()} | _reports(site)
    assert "from-the-image" in texts["git"]
    assert {"result.json", "junit.xml"} <= {name.rpartition("/")[2] for name in texts}
    assert [name for name in texts if any(text in texts[name] for text in planted.values())] == []

    patterns = " ".join(f"-e {text}" for text in (*planted.values(), "from-the-image"))
    container = f"$(docker ps -qf name={site.stack}_web)"
    image = site.node.run(f"docker inspect -f '{{{{.Image}}}}' {container}").strip()
    search = f"docker run --rm --network none --entrypoint grep {image} -rl {patterns} /app"
    assert site.node.run(search).split() == ["/app/marker.txt"]
    history = site.node.run(f"docker history --no-trunc {image}; docker image inspect {image}")
    assert not any(text in history for text in planted.values())


def _reports(site):
    files = (path for path in (site.folder / "artifacts").rglob("*") if path.is_file())
    return {str(path): path.read_text(errors="replace") for path in files}


def test_a_plain_stack_releases_its_edits_without_a_tag_and_without_its_dotenv(make_site):
    site = make_site(defaults.PlainSite)
    site.set_up()
    site.write(".dockerignore", ".gitignore\n")
    site.succeed("deploy")
    files = site.node.run(f"docker exec $(docker ps -qf name={site.stack}_web) ls -A /app").split()
    assert "page.txt" in files
    assert ".env" not in files
    assert site.environment()["STRIPE_KEY"] == "made-up-test-key"

    site.write("page.txt", "two")
    site.succeed("deploy")
    assert site.page() == "two"
