"""`run --release`: the task that a record gives, compared with what Docker's client makes of it."""

import json
import shutil
import socketserver
import subprocess
import tempfile
import threading
from http.server import BaseHTTPRequestHandler

import click
import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import stack_client
from ansible_collections.monsterstack.swarm.plugins.module_utils.model import passwords
from ansible_collections.monsterstack.swarm.plugins.module_utils.records.job_runs import BODIES
from monsterstack.live import one_off, task_template
from monsterstack.live.recorded import History

NO_OBJECTS = {"secrets": [], "configs": []}
PLACEHOLDER, PASSWORD = passwords.placeholder("main"), "ab" * 24


def record(number, verdict="converged", job=None, web=None, **more):
    """A release of web and of the job migrate, with these variables."""
    image = f"app:{number}"
    compose = {"services": {"web": {"image": image, "environment": web or job or {}}}}
    if job is not None:
        compose[BODIES] = {"migrate": {"image": image, "environment": job}}
    known = {"images": {"web": image}, "job_images": {"migrate": image}, "compose": compose}
    return {"number": number, "verdict": verdict, **known, **more}


def container(records, live, name="migrate", number=2, objects=None):
    spec = {"ContainerSpec": {"Env": [f"{key}={value}" for key, value in live.items()]}}
    history = History("shop", records[::-1], {"web": {"Spec": {"TaskTemplate": spec}}})
    return history.task(name, number, objects or NO_OBJECTS)["ContainerSpec"]


OLD, NEW = {"URL": "old"}, {"URL": "new"}
FIRST, FAILED = record(1, job=OLD), record(2, "failed", OLD)
# Each row: the releases, web's variables today, and those of release 2's job.
VALUES = {
    "unchanged": ([FIRST, FAILED], OLD, ["URL=old"]),
    "a variable that only it had": (
        [FIRST, record(2, "failed", OLD | {"KEY": "k"})],
        OLD,
        ["KEY=k", "URL=old"],
    ),
    "a value that only it had": ([FIRST, record(2, "failed", NEW)], OLD, ["URL=new"]),
    "a release of values since": ([FIRST, FAILED, record(3, web=NEW)], NEW, ["URL=new"]),
    "the same for a job that it added": ([record(1, web=OLD), FAILED], NEW, ["URL=new"]),
    "a deploy since": ([FIRST, FAILED, record(3, job=NEW, web=OLD)], OLD, ["URL=new"]),
    "the job has another login": (
        [record(1, job=OLD, web=NEW), record(2, "failed", OLD, NEW)],
        NEW,
        ["URL=old"],
    ),
    "a password of the stack postgres": (
        [record(n, job={"PW": PLACEHOLDER}, web={"URL": f"u:{PLACEHOLDER}@db"}) for n in (1, 2)],
        {"URL": f"u:{PASSWORD}@db"},
        [f"PW={PASSWORD}"],
    ),
    "recorded by an earlier version": ([FIRST, record(2, "failed", web=OLD)], OLD, ["URL=old"]),
}


@pytest.mark.parametrize(("records", "live", "variables"), VALUES.values(), ids=VALUES)
def test_a_job_gets_its_releases_image_and_values_that_work_today(records, live, variables):
    task = container(records, live)
    assert (task["Image"], task["Env"]) == ("app:2", variables)


def test_a_service_gets_the_image_of_a_failed_release():
    task = container([FIRST, FAILED], NEW, "web")
    assert (task["Image"], task["Env"]) == ("app:2", ["URL=new"])


def test_without_a_number_a_job_never_gets_a_failed_releases_image():
    values_only = record(3, images=FIRST["images"], job_images=FAILED["job_images"])
    assert container([FIRST, FAILED, values_only], OLD, number=None)["Image"] == "app:1"


def test_a_job_gets_todays_secret_and_its_own_config():
    records = [record(1, job={}), record(2, "failed", {})]
    for one in records:
        for section in ("secrets", "configs"):
            one["compose"][section] = {"a": {"external": True, "name": f"a{one['number']}"}}
            one["compose"][BODIES]["migrate"][section] = [{"source": "a"}]
    stored = [{"ID": name, "Spec": {"Name": name}} for name in ("a1", "a2")]
    task = container(records, {}, objects=dict.fromkeys(NO_OBJECTS, stored))
    assert (task["Secrets"][0]["SecretID"], task["Configs"][0]["ConfigID"]) == ("a1", "a2")
    with pytest.raises(click.ClickException, match="secret a of release 2 has been removed"):
        container(records, {})


@pytest.mark.parametrize(
    ("records", "name", "words"),
    [
        ([FIRST], "migrate", "no release 2. Recorded releases: 1."),
        ([FIRST, FAILED], "migrat", "Did you mean migrate?"),
        ([record(1), record(2)], "migrate", "Name web, which has its image."),
        ([record(2, job={"PW": PLACEHOLDER})], "migrate", "password of the database main"),
    ],
)
def test_a_task_that_cannot_be_made_is_rejected(records, name, words):
    with pytest.raises(click.ClickException, match=words):
        container(records, {}, name)


STACK_FILE = """
services:
  migrate:
    image: app:2
    entrypoint: /start --wait "for db"
    environment: {A: "$$HOME", B: "1"}
    user: "1000:50"
    working_dir: /srv
    hostname: box
    init: true
    read_only: true
    stop_signal: SIGINT
    stop_grace_period: 1m30s
    cap_add: [CAP_NET_RAW]
    cap_drop: [ALL]
    sysctls: {net.core.somaxconn: 512}
    ulimits: {nofile: {soft: 10, hard: 20}, nproc: 5}
    dns: 192.0.2.53
    dns_search: [shop.test]
    extra_hosts: ["one:192.0.2.1", "two:2001:db8::1"]
    networks: [back, shared]
    secrets: [key, {source: key, target: copy, uid: "7", mode: 0400}]
    configs: [{source: sql, target: /sql/1.sql}]
    volumes:
      - data:/data:nocopy
      - nfs:/nfs:ro
      - theirs:/theirs
      - /srv/files:/files:ro
      - /scratch
      - {type: tmpfs, target: /tmp, tmpfs: {size: 1000}}
    deploy:
      placement: {constraints: [node.labels.data == true]}
      resources: {limits: {cpus: "0.5", memory: 64M}}
networks: {back: , shared: {external: true, name: edge}}
secrets: {key: {external: true, name: stored}}
configs: {sql: {external: true, name: stored}}
volumes:
  data:
  nfs: {driver: local, driver_opts: {type: nfs, device: ":/x"}, labels: {a: b}}
  theirs: {external: true}
"""
STORED = {"ID": "id", "Spec": {"Name": "stored"}}


class Engine(BaseHTTPRequestHandler):
    """Accepts one `docker stack deploy`, and keeps the service's Spec."""

    def do_GET(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        path = "/" + self.path.partition("?")[0].split("/", 2)[-1]
        if path == "/services/create":
            self.server.spec = json.loads(body)
        responses = {
            "/info": {"Swarm": {"ControlAvailable": True}},
            "/networks/edge": {"Scope": "swarm"},
            **dict.fromkeys(("/secrets", "/configs"), (STORED,)),
            **dict.fromkeys(("/networks", "/services"), ()),
        }
        self.wfile.write(b"HTTP/1.0 200 -\r\nApi-Version: 1.47\r\n\r\n")
        self.wfile.write(json.dumps(responses.get(path, {})).encode())

    def do_POST(self):
        self.do_GET()

    def do_HEAD(self):
        self.wfile.write(b"HTTP/1.0 200 -\r\nApi-Version: 1.47\r\n\r\n")


def essence(value):
    """Drop the empty values, which the engine ignores, and the order of lists."""
    if isinstance(value, dict):
        return {key: kept for key, inner in value.items() if (kept := essence(inner))}
    if isinstance(value, list):
        return sorted(map(essence, value), key=lambda one: json.dumps(one, sort_keys=True))
    return value


@pytest.mark.skipif(not shutil.which("docker"), reason="Docker's client is not installed.")
def test_a_recorded_job_becomes_the_task_that_dockers_client_creates():
    with (
        tempfile.TemporaryDirectory() as folder,  # a socket's path must be short
        socketserver.UnixStreamServer(f"{folder}/engine", Engine) as server,
    ):
        threading.Thread(target=server.serve_forever, args=[0.01]).start()
        command = (
            f"docker -H unix://{folder}/engine stack deploy -d --resolve-image never -c - shop"
        )
        try:
            subprocess.run(command.split(), input=STACK_FILE, text=True, check=True, timeout=60)
        finally:
            server.shutdown()
    document = stack_client.normalised(shutil.which("docker"), STACK_FILE)[0]
    objects = {"secrets": {"key": STORED}, "configs": {"sql": STORED}}
    template = task_template.template("shop", document, document["services"]["migrate"], objects)
    ours, theirs = (
        essence(one_off.job_spec(spec, ["ls"], None)["TaskTemplate"])
        for spec in ({"Name": "shop_migrate", "TaskTemplate": template}, server.spec)
    )
    assert ours == theirs
