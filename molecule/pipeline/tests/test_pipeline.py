"""From an empty directory to a stack behind HTTPS that GitLab's pipeline releases.

The project is written by init.yml from the built and installed archive. gitlab-ci-local runs its
jobs in clean copies of the commit, against a registry with token login. The tests build on each
other. From the first release of the main branch on, the worker is off.
"""

import base64
import json
import os
import secrets
import shutil
import socket
import ssl
import threading
import time
from contextlib import contextmanager
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler, HTTPServer
from xml.etree import ElementTree

import pytest
import yaml

from tests.machines import shop
from tests.machines.cluster import ARTIFACTS, PROJECT, Run, cluster, note, run_here, until
from tests.unit import real_registry
from tests.unit.receiver import receiver

pytestmark = pytest.mark.machines

DOMAIN = "shop.example.com"
PREVIEW = "shop-mr-7"
DEPLOY_TOKEN = "gldt-reads-and-lasts"
HEALTHY = "docker ps -q --filter name=shop_web --filter health=healthy"


class GitLabApi(BaseHTTPRequestHandler):
    """Knows merge request 7, which is open."""

    def do_GET(self):
        self.send_response(200 if self.path.endswith("/merge_requests/7") else 404)
        self.end_headers()
        self.wfile.write(b'{"state": "opened"}')


@contextmanager
def gitlab_api():
    with HTTPServer(("127.0.0.1", 0), GitLabApi) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()


class Project:
    """The user's repository, and the services around it."""

    def __init__(self, folder, registry, accounts, hook, posts):
        self.folder, self.root = folder, folder / "shop"
        self.registry, self.accounts, self.posts = registry, accounts, posts
        self.hook = hook
        self.key = cluster().machines.run_dir / "ssh/id_ed25519"
        clean = {k: v for k, v in os.environ.items() if not k.startswith(("ANSIBLE_", "CI_"))}
        self.environment = {**clean, "NO_COLOR": "1", "HOOK": hook}

    def run(self, *command, cwd=None, ok=True, **variables):
        """A command on the developer's computer."""
        installed = {"ANSIBLE_COLLECTIONS_PATH": str(self.folder / "installed")}
        environment, began = {**self.environment, **installed, **variables}, time.monotonic()
        done = run_here(command, cwd or self.root, environment, 1200)
        log(command, done.stdout)
        assert not ok or done.returncode == 0, done.stdout
        return Run(done.returncode, done.stdout, round(time.monotonic() - began, 1))

    def playbook(self, name, *words, **more):
        return self.run("ansible-playbook", f"monsterstack.swarm.{name}", *words, **more)

    def edit(self, name, old, new):
        text = (self.root / name).read_text()
        assert old in text
        (self.root / name).write_text(text.replace(old, new))

    def commit(self, message):
        """Commits everything; returns the tag that the pipeline will use."""
        who = ("-c", "user.name=test", "-c", "user.email=test@example.com")
        self.run("git", "add", "--all")
        self.run("git", *who, "commit", "--quiet", "--allow-empty", "-m", message)
        return self.tag()

    def tag(self):
        return self.run("git", "rev-parse", "HEAD").output[:8]

    @contextmanager
    def job_token(self):
        """Valid only while the jobs run, as GitLab's is."""
        token = f"glcbt-{secrets.token_hex(12)}"
        self.accounts.users["gitlab-ci-token"] = (token, {"pull", "push"})
        try:
            yield token
        finally:
            del self.accounts.users["gitlab-ci-token"]

    def approve(self, number, *jobs):
        """The pipeline that a maintainer starts on main to preview merge request 7."""
        commit = self.run("git", "rev-parse", "refs/merge-requests/7/head").output.strip()
        return self.pipeline(number, *jobs, inputs={"preview": "7", "commit": commit})

    def pipeline(self, number, *jobs, inputs=None, **variables):
        """The whole pipeline of the current commit, or some of its jobs."""
        shutil.rmtree(self.root / ".gitlab-ci-local", ignore_errors=True)
        with self.job_token() as token, gitlab_api() as api:
            given = {
                "CI_PIPELINE_IID": number,
                "CI_DEFAULT_BRANCH": "main",
                "CI_API_V4_URL": api,
                "CI_JOB_TOKEN": token,
                "CI_REPOSITORY_URL": self.root,
                "CI_REGISTRY_USER": "gitlab-ci-token",
                "CI_REGISTRY_PASSWORD": token,
                "SSH_PRIVATE_KEY": self.key,
                "VAULT_PASSWORD": (self.root / ".vault-password").read_text().strip(),
                **variables,
            }
            command = [PROJECT / "molecule/pipeline/gitlab-ci-local", *jobs]
            command += ["--force-shell-executor", "--shell-isolation", "--no-artifacts-to-source"]
            command += ["--concurrency=1", f"--home={self.folder}"]
            command += [f"--input={key}={json.dumps(one)}" for key, one in (inputs or {}).items()]
            # Through the environment, so that the log of commands holds none of them.
            passed = {f"GCL_VARIABLE_{name}": str(value) for name, value in given.items()}
            began = time.monotonic()
            done = run_here(command, self.root, {**self.environment, **passed}, 1500)
        log(command, done.stdout)
        self.assert_no_secret(done.stdout, token)
        return Run(done.returncode, done.stdout, round(time.monotonic() - began, 1))

    def artifact(self, job, name):
        return (self.root / ".gitlab-ci-local/artifacts" / job / "artifacts" / name).read_text()

    def result(self, job, playbook="rolling_update"):
        return json.loads(self.artifact(job, f"{playbook}/result.json"))

    def assert_no_secret(self, output, token):
        """Neither in the jobs' log, which gitlab-ci-local does not mask, nor in their artifacts."""
        files = [self.root / ".vault-password", self.key]
        files += [
            file
            for file in (self.root / "credentials").glob("[!.]*")
            if not file.name.startswith("cluster_") and file.suffix != ".pem"
        ]
        values = {file.name: max(file.read_text().splitlines(), key=len) for file in files}
        assert {"secret_key", "edge_ca.key"} <= set(values)
        values |= {"job token": token, "deploy token": DEPLOY_TOKEN, "webhook": "/hook-secret"}
        kept = (self.root / ".gitlab-ci-local/artifacts").rglob("*")
        text = output + "".join(file.read_text(errors="replace") for file in kept if file.is_file())
        assert [name for name, value in values.items() if value in text] == []

    def page(self, host=DOMAIN):
        """(status, body) over HTTPS, verified against the project's CA."""
        context = ssl.create_default_context(cafile=self.root / "credentials/edge_ca.pem")
        address = (cluster().managers[0].address, 443)
        with socket.create_connection(address, 20) as plain:
            connection = HTTPConnection(host)
            with context.wrap_socket(plain, server_hostname=host) as connection.sock:
                connection.request("GET", "/")
                response = connection.getresponse()
                return response.status, response.read().decode().strip()

    def notified(self):
        """The webhook's events since the last call."""
        events = [json.loads(body) for _path, _headers, body in self.posts]
        self.posts.clear()
        return events


def log(command, output):
    ARTIFACTS.mkdir(exist_ok=True)
    with (ARTIFACTS / "pipeline.log").open("a") as file:
        file.write(f"$ {' '.join(map(str, command))}\n{output}\n")


@pytest.fixture(scope="module")
def project():
    # Beside the scenario's credentials, so that it lasts as long as the machine does.
    folder = cluster().credentials / "project"
    (folder / "registry").mkdir(parents=True, exist_ok=True)
    accounts = real_registry.Accounts({"deploy": (DEPLOY_TOKEN, {"pull"})})
    programs, host = real_registry.unpack(folder / "programs"), str(cluster().machines.host_address)
    with (
        real_registry.registry(programs, folder / "registry", accounts, host, 5050) as started,
        receiver() as (url, posts),
    ):
        address, certificate = started
        trusted = f"/etc/docker/certs.d/{address}"
        for node in cluster().nodes:
            node.run(f"mkdir -p {trusted} && echo '{certificate.read_text()}' >{trusted}/ca.crt")
        yield Project(folder, address, accounts, url, posts)


def tasks():
    return cluster().stack_tasks("shop")


def test_init_and_one_command_give_a_stack_behind_https(project):
    lab, node, folder = cluster().machines, cluster().managers[0], project.folder
    project.run("ansible-galaxy", "collection", "build", "--force", PROJECT, cwd=folder)
    archive = next(folder.glob("*.tar.gz"))
    project.run("ansible-galaxy", "collection", "install", "-f", "--no-deps", archive, cwd=folder)
    project.playbook("init", "-e", "dir=shop", "-e", "public=true", cwd=folder)

    project.edit("inventory/hosts.yml", "192.0.2.11", node.address)
    worker = f"w1: {{ansible_host: {cluster().workers[0].address}}}"
    project.edit("inventory/hosts.yml", "# w1: ", f"{worker}\n    # w2: ")
    project.edit("inventory/group_vars/all/cluster.yml", "user: root", "user: ops")
    mirror = f"{lab.gateway}:{lab.mirror_port}"
    python = f"{mirror}/debian-python:3.13"
    project.edit("compose.yml", "docker.io/library/python:3.14-slim", python)
    hook = "{{ lookup('env', 'HOOK') }}"
    settings = {
        "ansible_ssh_private_key_file": str(project.key),
        "docker_engine_insecure_registries": [mirror],
        "registry_image": f"{mirror}/debian-registry:2.8",
        "edge_env": {
            "PROXY_IMAGE": f"{mirror}/traefik:3.7",
            "SOCKET_IMAGE": f"{mirror}/debian-haproxy:3.0",
            "PYTHON_IMAGE": python,
        },
        "probe_rate": 5,  # TLS at the default rate saturates a busy one-CPU machine
        "notifications": [{"webhook": f"{hook}/hook-secret"}],
    }
    (project.root / "inventory/group_vars/all/lab.yml").write_text(yaml.safe_dump(settings))

    run = project.playbook("site")
    note("pipeline", "first site.yml", seconds=run.seconds)
    until(lambda: project.page()[0] == 200, 30, "the page")
    assert project.page()[1].startswith("Hello from shop, version ")
    project.run("ssh-keygen", "-f", "known_hosts", "-F", node.address)
    assert {event["release"]["stack"] for event in project.notified()} == {"shop", "edge"}


def test_a_fresh_clone_needs_only_the_vault_password(project):
    assert project.playbook("export_credentials").changed == 1
    project.run("git", "init", "--quiet", "--initial-branch=main")
    project.commit("Create the project")
    clone = project.folder / "clone"
    project.run("git", "clone", "--quiet", project.root, clone)
    assert not (clone / "credentials").exists()
    shutil.copy(project.root / ".vault-password", clone)
    assert project.playbook("site", cwd=clone).changed == 0
    assert project.notified() == []


def test_an_approved_merge_request_gets_a_plan_and_a_preview(project):
    """With the cluster's own registry, as a new project has it."""
    before, live = tasks(), project.page()
    project.run("git", "switch", "--force-create", "feature")
    project.edit("app/server.py", "Hello", "Greetings")
    tag = project.commit("Greet the visitors")
    project.run("git", "update-ref", "refs/merge-requests/7/head", "HEAD")
    project.run("git", "switch", "main")
    run = project.approve(8)
    assert run.code == 0, run.output
    assert f"{PREVIEW}: the request is opened" in run.output  # so prune-previews has left it
    plan = project.result("plan")
    assert (plan["dry_run"], plan["changed"]) == (True, True)
    assert project.page(f"{PREVIEW}.preview.{DOMAIN}") == (
        200,
        f"Greetings from shop, version {tag}",
    )
    assert (tasks(), project.page()) == (before, live)
    assert [event["release"]["stack"] for event in project.notified()] == [PREVIEW]
    note("pipeline", "merge request", seconds=run.seconds)


def test_the_stop_job_removes_the_preview(project):
    node, mine = cluster().managers[0], f"-q --filter label=com.docker.stack.namespace={PREVIEW}"
    listing = "; ".join(f"docker {kind} ls {mine}" for kind in ("service", "secret", "config"))
    assert node.run(listing)
    run = project.approve(8, "stop-preview")
    assert run.code == 0, run.output
    assert node.run(listing) == ""
    assert project.page()[0] == 200


def test_the_cluster_changes_to_a_hosted_registry(project):
    file = "inventory/group_vars/all/registry.yml"
    project.edit(file, "# registry_", "registry_")
    project.edit(file, "host: registry.gitlab.com", f"host: {project.registry}")
    vault = project.root / "inventory/group_vars/all/vault.yml"
    vault.write_text(f"vault_registry_token: {DEPLOY_TOKEN}\n")
    project.run("ansible-vault", "encrypt", vault)
    project.edit(
        "inventory/group_vars/all/lab.yml",
        "notifications:\n",
        "notifications:\n- slack: \"{{ lookup('env', 'DOWN') }}\"\n",
    )
    before = tasks()
    project.playbook("site")
    assert tasks() == before


def test_the_worker_loses_power(project):
    (worker,), manager = cluster().workers, cluster().managers[0]
    shop.power_off(worker)
    shop.wait_until_down(worker)
    until(lambda: len(manager.run(HEALTHY).split()) == 2, 180, "both tasks on the manager")
    assert project.page()[0] == 200


def test_a_good_commit_is_built_and_released_while_the_worker_is_off(project):
    project.edit("app/server.py", "Hello", "Welcome")
    tag = project.commit("Welcome the visitors")
    with socket.socket() as down:  # bound, but not listening
        down.bind(("127.0.0.1", 0))
        run = project.pipeline(10, DOWN=f"http://127.0.0.1:{down.getsockname()[1]}/hook-secret")
    assert run.code == 0, run.output
    assert project.page() == (200, f"Welcome from shop, version {tag}")
    result = project.result("release")
    for one in (project.result("build", "site"), result):
        assert (one["succeeded"], one["unreachable"]) == (True, ["w1"])
    status = project.result("prune-previews", "status")  # status.yml connects only to managers
    assert (status["succeeded"], status["unreachable"]) == (True, [])
    (release,), (probe,) = result["releases"], result["probes"]
    assert (release["tag"], release["verdict"]) == (tag, "converged")
    assert release["services"]["web"]["image"].startswith(f"{project.registry}/acme/shop/shop/web:")
    report = ElementTree.fromstring(project.artifact("release", "rolling_update/junit.xml"))
    assert (report.get("tests"), report.get("failures")) == ("5", "0")
    assert [case.get("name") for case in report.iterfind(".//testcase[skipped]")] == ["node w1"]
    (event,) = project.notified()
    assert (event["release"], event["succeeded"], event["unreachable"]) == (release, True, ["w1"])
    assert "slack at 127.0.0.1 was not notified" in run.text
    lost = {key: probe[key] for key in ("requests", "failed")}
    note("pipeline", "good commit", seconds=run.seconds, **lost)


def test_the_job_token_pushed_and_the_deploy_token_pulls(project):
    node = cluster().managers[0]
    stored = json.loads(node.run("cat /root/.docker/config.json"))["auths"][project.registry]
    assert base64.b64decode(stored["auth"]).decode() == f"deploy:{DEPLOY_TOKEN}"
    assert "glcbt-" not in node.run("journalctl --no-pager -q")
    # The job's token has expired. Without the image, the node pulls with the service's login.
    project.accounts.asked.clear()
    node.run(
        "docker service scale --detach shop_web=0;"
        " while docker ps -q -f name=shop_web | grep -q .; do sleep 1; done;"
        " docker ps -aq -f name=shop_web | xargs -r docker rm -f;"
        f" docker images -q {project.registry}/acme/shop/shop/web | sort -u | xargs docker rmi -f"
        " && docker service scale --detach shop_web=2"
    )
    until(lambda: len(node.run(HEALTHY).split()) == 2, 180, "the new tasks")
    assert set(project.accounts.asked) == {("deploy", "repository:acme/shop/shop/web:pull")}


def test_a_retried_job_changes_nothing(project):
    before = tasks()
    run = project.pipeline(10, "release")
    assert run.code == 0, run.output
    assert project.result("release")["changed"] is False
    assert (tasks(), project.notified()) == (before, [])


def test_a_bad_commit_fails_the_job_and_is_rolled_back(project):
    good = project.tag()
    project.run("git", "switch", "--force-create", "bad")
    project.edit("app/server.py", "server.serve_forever()", "raise SystemExit('no database')")
    bad = project.commit("Break the server")
    run = project.pipeline(11, "build", "release", CI_COMMIT_BRANCH="main")
    assert run.code != 0
    (release,) = project.result("release")["releases"]
    assert (release["tag"], release["verdict"]) == (bad, "rolled_back")
    assert (release["put_back"]["tag"], release["put_back"]["verdict"]) == (good, "converged")
    assert project.page() == (200, f"Welcome from shop, version {good}")
    report = ElementTree.fromstring(project.artifact("release", "rolling_update/junit.xml"))
    assert report.get("failures") == "3"
    assert [event["succeeded"] for event in project.notified()] == [False]
    note("pipeline", "bad commit", seconds=run.seconds)


def test_an_older_pipeline_cannot_overwrite_a_newer_release(project):
    """The last test's commit, whose image exists, as pipeline 9."""
    before, live = tasks(), project.page()
    run = project.pipeline(9, "release", CI_COMMIT_BRANCH="main")
    project.run("git", "switch", "main")
    assert run.code != 0
    result = project.result("release")
    assert (result["succeeded"], result["releases"]) == (False, [])
    assert "pipeline 9 is older than pipeline 10" in " ".join(result["errors"])
    assert (tasks(), project.page()) == (before, live)


def test_the_manual_job_rolls_back(project):
    run = project.pipeline(10, "rollback")
    assert run.code == 0, run.output
    (release,) = project.result("rollback", "rollback")["releases"]
    assert release["verdict"] == "converged"
    assert project.page() == (200, f"Hello from shop, version {release['tag']}")
