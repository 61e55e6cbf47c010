"""GitLab around a project: a runner, the API for merge requests, and a registry with token login.

gitlab-ci-local runs each job in a clean copy of the commit. artifacts/pipeline-jobs.log has the
jobs' output.
"""

import json
import os
import secrets
import shutil
import threading
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, HTTPServer
from xml.etree import ElementTree

from tests.machines.cluster import ARTIFACTS, PROJECT, Run, cluster, run_here
from tests.machines.team import HOOK_PATH, SECRET_KEY
from tests.unit import real_registry

DEPLOY_TOKEN = "gldt-reads-and-lasts"
REQUEST = "7"  # the only merge request, which is open


class Api(BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200 if self.path.endswith(f"/merge_requests/{REQUEST}") else 404)
        self.end_headers()
        self.wfile.write(b'{"state": "opened"}')


class GitLab:
    def __init__(self, project, api, registry, accounts):
        self.project, self.api, self.registry, self.accounts = project, api, registry, accounts
        self._key = cluster().machines.run_dir / "ssh/id_ed25519"
        self._work = project.folder / ".gitlab-ci-local"

    def approve(self, number, *jobs):
        """Run the pipeline that a maintainer starts on main to preview the merge request."""
        commit = self.project.git("rev-parse", f"refs/merge-requests/{REQUEST}/head").strip()
        return self.pipeline(number, *jobs, inputs={"preview": REQUEST, "commit": commit})

    def pipeline(self, number, *jobs, inputs=None):
        """Run the present commit's pipeline as that of main, or some of its jobs."""
        shutil.rmtree(self._work, ignore_errors=True)
        command = [PROJECT / "molecule/pipeline/gitlab-ci-local", *jobs]
        command += ["--force-shell-executor", "--shell-isolation", "--no-artifacts-to-source"]
        command += ["--concurrency=1", f"--home={self.project.folder.parent}"]
        command += [f"--input={key}={json.dumps(one)}" for key, one in (inputs or {}).items()]
        with self._job_token() as token:
            given = {
                "CI_PIPELINE_IID": number,
                "CI_DEFAULT_BRANCH": "main",
                "CI_COMMIT_BRANCH": "main",
                "CI_API_V4_URL": self.api,
                "CI_JOB_TOKEN": token,
                "CI_REPOSITORY_URL": self.project.folder,
                "CI_REGISTRY_USER": "gitlab-ci-token",
                "CI_REGISTRY_PASSWORD": token,
                "SSH_PRIVATE_KEY": self._key,
                "VAULT_PASSWORD": self.project.read(".vault-password").strip(),
            }
            variables = {
                k: v for k, v in os.environ.items() if not k.startswith(("ANSIBLE_", "CI_"))
            }
            variables |= {f"GCL_VARIABLE_{name}": str(value) for name, value in given.items()}
            done = run_here(command, self.project.folder, variables | {"NO_COLOR": "1"}, 1500)
        ARTIFACTS.mkdir(exist_ok=True)
        with (ARTIFACTS / "pipeline-jobs.log").open("a") as log:
            log.write(f"$ {' '.join(map(str, command))}\n{done.stdout}\n")
        self._assert_no_secret(done.stdout, token)
        return Run(done.returncode, done.stdout)

    def result(self, job, playbook="rolling_update"):
        return json.loads(self._artifact(job, f"{playbook}/result.json"))

    def junit(self, job):
        """Return the numbers of tests and failures that GitLab would show."""
        report = ElementTree.fromstring(self._artifact(job, "rolling_update/junit.xml"))
        return int(report.get("tests")), int(report.get("failures"))

    def _artifact(self, job, name):
        return (self._work / "artifacts" / job / "artifacts" / name).read_text()

    @contextmanager
    def _job_token(self):
        """The token is valid only while the jobs run."""
        token = f"glcbt-{secrets.token_hex(12)}"
        self.accounts.users["gitlab-ci-token"] = (token, {"pull", "push"})
        try:
            yield token
        finally:
            del self.accounts.users["gitlab-ci-token"]

    def _assert_no_secret(self, output, token):
        """Search the jobs' log, which gitlab-ci-local does not mask, and their artifacts."""
        files = [self.project.folder / ".vault-password", self._key]
        files += [
            file
            for file in (self.project.folder / "credentials").glob("[!.]*")
            if file.is_file() and not file.name.startswith("cluster_") and file.suffix != ".pem"
        ]
        values = {file.name: max(file.read_text().splitlines(), key=len) for file in files}
        assert {"secret_key", "edge_ca.key"} <= set(values)
        values |= {"job token": token, "deploy token": DEPLOY_TOKEN, "webhook": HOOK_PATH}
        values |= {"first key": SECRET_KEY, "rotated key": "rotated-key"}
        kept = (self._work / "artifacts").rglob("*")
        text = output + "".join(file.read_text(errors="replace") for file in kept if file.is_file())
        assert [name for name, value in values.items() if value in text] == []


@contextmanager
def serving(project):
    """Yield a GitLab whose registry the node trusts. Its images stay beside the project."""
    home, host = project.folder.parent, str(cluster().machines.host_address)
    (home / "registry").mkdir(exist_ok=True)
    accounts = real_registry.Accounts({"deploy": (DEPLOY_TOKEN, {"pull"})})
    programs = real_registry.unpack(home / "programs")
    with (
        real_registry.registry(programs, home / "registry", accounts, host, 5050) as started,
        HTTPServer(("127.0.0.1", 0), Api) as api,
    ):
        address, certificate = started
        trusted = f"/etc/docker/certs.d/{address}"
        project.node.run(
            f"mkdir -p {trusted} && echo '{certificate.read_text()}' >{trusted}/ca.crt"
        )
        threading.Thread(target=api.serve_forever, daemon=True).start()
        try:
            yield GitLab(project, f"http://127.0.0.1:{api.server_port}", address, accounts)
        finally:
            api.shutdown()
