"""GitLab's pipeline previews, releases and rolls back, with the cluster's and a hosted registry."""

import base64
import json

import pytest

from tests.machines.cluster import until
from tests.machines.gitlab import DEPLOY_TOKEN, REQUEST, serving
from tests.machines.growth import VARIABLES
from tests.machines.team import UPLOADS

PREVIEW = f"shop-mr-{REQUEST}"
REPOSITORY = "acme/shop/shop/web"


@pytest.fixture(scope="module")
def gitlab(shop):
    with serving(shop) as started:
        yield started


@pytest.fixture
def notified(posts):
    """Returns the webhook's messages about this test's releases."""
    posts.clear()
    return lambda: [one for *_, body in posts if "release" in (one := json.loads(body))]


def tag(shop, commit="HEAD"):
    return shop.git("rev-parse", commit)[:8]


def test_an_approved_merge_request_gets_a_plan_and_a_preview(shop, gitlab, notified):
    tasks, preview = shop.tasks(), shop.instance(f"{PREVIEW}.preview.{shop.domain}")
    shop.git("switch", "--force-create", "feature")
    shop.publish("edition-7")
    shop.git("update-ref", f"refs/merge-requests/{REQUEST}/head", "HEAD")
    shop.git("switch", "main")
    run = gitlab.approve(8)
    assert run.code == 0, run.output
    assert f"{PREVIEW}: the request is opened" in run.output  # so prune-previews has left it
    plan = gitlab.result("plan")
    assert (plan["dry_run"], plan["changed"]) == (True, True)
    assert (preview.page(), preview.files("/data")) == ("edition-7", {})
    own = preview.environment()
    assert own["SECRET_KEY"] not in ("", shop.environment()["SECRET_KEY"])
    assert not own.get("STRIPE_KEY")
    assert shop.tasks() == tasks
    assert [event["release"]["stack"] for event in notified()] == [PREVIEW]


def test_the_stop_job_removes_the_preview_and_only_its_data(shop, gitlab):
    mine = f"-q --filter label=com.docker.stack.namespace={PREVIEW}"
    kinds = ("service", "secret", "config", "volume")
    listing = "; ".join(f"docker {kind} ls {mine}" for kind in kinds)
    assert shop.node.run(listing)
    run = gitlab.approve(8, "stop-preview")
    assert run.code == 0, run.output
    assert (shop.node.run(listing), shop.files("/data")) == ("", UPLOADS)


def test_the_change_to_a_hosted_registry_restarts_no_task(shop, gitlab):
    file = f"{VARIABLES}/registry.yml"
    settings = shop.read(file).replace("# registry_", "registry_")
    shop.write(file, settings.replace("host: registry.gitlab.com", f"host: {gitlab.registry}"))
    shop.write_vault(vault_registry_token=DEPLOY_TOKEN)
    shop.commit("Use GitLab's registry")
    tasks = shop.tasks()
    assert DEPLOY_TOKEN not in shop.succeed("apply").everything
    assert shop.tasks() == tasks


def test_a_wrong_password_for_the_registry_changes_nothing(shop, gitlab):
    run = shop.change_nothing("deploy", "--tag", "new", "-e", "registry_password=not-this", code=2)
    assert gitlab.registry in run.errors


def test_a_good_commit_is_built_released_and_announced(shop, gitlab, notified):
    shop.publish("edition-3")
    run = gitlab.pipeline(10)
    assert run.code == 0, run.output
    assert (shop.page(), shop.files("/data")) == ("edition-3", UPLOADS)
    for job, playbook in (("build", "site"), ("prune-previews", "status")):
        assert gitlab.result(job, playbook)["succeeded"]
    (release,) = gitlab.result("release")["releases"]
    assert (release["tag"], release["verdict"]) == (tag(shop), "converged")
    assert shop.image().startswith(f"{gitlab.registry}/{REPOSITORY}:{tag(shop)}@")
    tests, failures = gitlab.junit("release")
    assert (tests > 0, failures) == (True, 0)
    assert [(event["release"], event["succeeded"]) for event in notified()] == [(release, True)]


def test_the_job_token_pushed_and_the_deploy_token_pulls(shop, gitlab):
    assert (
        base64.b64decode(shop.registry_login(gitlab.registry)).decode() == f"deploy:{DEPLOY_TOKEN}"
    )
    assert "glcbt-" not in shop.node.run("journalctl --no-pager -q")
    # The job's token has expired. Without the image, the node pulls with the service's login.
    gitlab.accounts.asked.clear()
    shop.node.run(
        "docker service scale --detach shop_web=0;"
        " while docker ps -q -f name=shop_web | grep -q .; do sleep 1; done;"
        " docker ps -aq -f name=shop_web | xargs -r docker rm -f;"
        f" docker images -q {gitlab.registry}/{REPOSITORY} | sort -u | xargs docker rmi -f"
        " && docker service scale --detach shop_web=1"
    )
    until(lambda: shop.page() == "edition-3", 180, "the new task")
    assert set(gitlab.accounts.asked) == {("deploy", f"repository:{REPOSITORY}:pull")}


def test_a_retried_job_changes_nothing(shop, gitlab, notified):
    tasks = shop.tasks()
    run = gitlab.pipeline(10, "release")
    assert run.code == 0, run.output
    assert gitlab.result("release")["changed"] is False
    assert (shop.tasks(), notified()) == (tasks, [])


def test_a_bad_commit_fails_the_job_and_is_rolled_back(shop, gitlab, notified, undo):
    undo(shop.git, "switch", "main")
    shop.git("switch", "--force-create", "bad")
    shop.write("status.txt", "500")
    shop.publish("edition-4")
    run = gitlab.pipeline(11, "build", "release")
    assert run.code != 0
    (release,) = gitlab.result("release")["releases"]
    assert (release["tag"], release["verdict"]) == (tag(shop), "failed")
    put_back = release["put_back"]
    assert (put_back["tag"], put_back["verdict"]) == (tag(shop, "main"), "converged")
    assert (shop.page(), shop.files("/data")) == ("edition-3", UPLOADS)
    assert gitlab.junit("release")[1] > 0
    assert [event["succeeded"] for event in notified()] == [False]


def test_an_older_pipeline_cannot_overwrite_a_newer_release(shop, gitlab, undo):
    """The bad commit, whose image exists, runs as pipeline 9."""
    undo(shop.git, "switch", "main")
    shop.git("switch", "bad")
    tasks = shop.tasks()
    assert gitlab.pipeline(9, "release").code != 0
    result = gitlab.result("release")
    assert (result["succeeded"], result["releases"]) == (False, [])
    assert "pipeline 9 is older than pipeline 10" in " ".join(result["errors"])
    assert shop.tasks() == tasks


def test_the_manual_job_rolls_back_to_an_image_of_the_clusters_registry(shop, gitlab):
    run = gitlab.pipeline(10, "rollback")
    assert run.code == 0, run.output
    (release,) = gitlab.result("rollback", "rollback")["releases"]
    assert release["verdict"] == "converged"
    assert (shop.page(), shop.files("/data")) == ("edition-2", UPLOADS)
