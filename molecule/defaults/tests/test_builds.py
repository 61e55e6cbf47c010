"""A deploy releases the edited code, and the image has no file of secrets."""

import pytest

from tests.machines import defaults

pytestmark = pytest.mark.machines


def test_a_plain_stack_releases_its_edits_without_a_tag_and_without_its_dotenv(make_site):
    site = make_site(defaults.PlainSite)
    site.set_up()
    site.write(".dockerignore", ".gitignore\n")
    site.succeed("deploy")
    files = site.node.run(f"docker exec $(docker ps -qf name={site.stack}_web) ls -A /app").split()
    assert "page.txt" in files
    assert ".env" not in files
    assert site.environment()["STRIPE_KEY"] == "made-up-test-key"
    assert site.change_nothing("deploy").changed == 0

    site.write("page.txt", "two")
    site.succeed("deploy")
    assert site.page() == "two"
    assert site.change_nothing("deploy").changed == 0


def test_a_failed_build_shows_no_value_of_dotenv_and_git_sees_no_output(make_site):
    token = "made-up-token-4f9a2c71"
    site = make_site(defaults.PlainSite)
    site.write(f"stacks/{site.stack}/.env", f"NPM_TOKEN={token}\n")
    document = site.document()
    document["services"]["web"]["build"]["args"]["NPM_TOKEN"] = "${NPM_TOKEN}"
    site.write_document(document)
    steps = 'ARG NPM_TOKEN\nRUN echo "got $NPM_TOKEN"\nRUN test -n "$NPM_TOKEN" && false\n'
    site.write("Dockerfile", (site.folder / "Dockerfile").read_text() + steps)
    site.set_up()
    run = site.run("deploy")
    assert run.code
    assert "got ********" in run.output
    assert token not in run.output
    artifacts = site.folder / "artifacts"
    reports = {path.name: path.read_bytes() for path in artifacts.rglob("*") if path.is_file()}
    assert {"result.json", "junit.xml", ".gitignore"} <= reports.keys()
    assert [name for name, content in reports.items() if token.encode() in content] == []
