"""The bundled stacks pass the audit."""

import shutil
from pathlib import Path

import pytest
import yaml

from ansible_collections.monsterstack.swarm.plugins.module_utils.diagnostics import audit, cis
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine import stack_client
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import (
    inputs,
    jobs,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile import objects
from ansible_collections.monsterstack.swarm.plugins.module_utils.stackfile.definition_data import (
    Definition,
)
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile import plain_stacks
from ansible_collections.monsterstack.swarm.plugins.plugin_utils.stackfile.documents import (
    complete_stack,
)
from ansible_collections.monsterstack.swarm.tests.unit.diagnostics.test_cis import (
    container,
    facts,
    task_of,
)

PROJECT = Path(__file__).resolve().parents[3]
DIGEST = f"@sha256:{'ab' * 32}"

pytestmark = [
    pytest.mark.skipif(not shutil.which("docker"), reason="Docker's client is not installed."),
    pytest.mark.parametrize("stack", ["map", "monitoring", "portainer"]),
]


def released(folder):
    """Return a stack's compose file as a release records it, and the images of its jobs."""
    own = yaml.safe_load((folder / "definition.yml").read_text())["stack_definition"]
    folders = [one for one in own.get("config_folders", ()) if "{{" not in one["folder"]]
    profiles = ["grafana"] if "profiles" in own else []
    read = plain_stacks.read(
        folder, Definition.of({"profiles": profiles, "config_folders": folders}), {}
    )
    document, builds = read.read.document, read.read.builds
    assert read.read.findings == []
    modes = {name: one["deploy"].get("mode") for name, one in document["services"].items()}
    before = [name for name, mode in modes.items() if mode == "replicated-job"]
    definition = inputs.definition_of(document, builds, folder.name, str(folder))
    definition |= {"before": before}
    found = inputs.stack_inputs(folder.name, Definition.of(definition), {}, inputs.Asked())
    images = {name: image + DIGEST for name, image in found.images.items()}
    configs = objects.full_names(folder.name, read.read.configs, "key", None, "config")
    text = complete_stack(document, images, configs=configs, as_text=True)
    return jobs.split(stack_client.normalised(shutil.which("docker"), text)[0], before)


def task(name, body):
    """Return the container that Swarm makes of a service. Only swarmwatch's image names a user."""
    limits = body["deploy"]["resources"]["limits"]
    user = body.get("user") or ("10001" if "swarmwatch" in body["image"] else "")
    is_root = user.partition(":")[0] in ("", "0")
    mounts = [
        {"Type": one["type"], "Source": one.get("source", "")} for one in body.get("volumes", ())
    ]
    return container(
        Config={"User": user, "Image": body["image"], "Labels": task_of(name)},
        HostConfig={
            "CapAdd": [f"CAP_{one}" for one in body.get("cap_add", ())],
            "Memory": limits.get("memory"),
            "NanoCpus": limits.get("cpus"),
            "PidsLimit": limits.get("pids"),
            "ReadonlyRootfs": body.get("read_only"),
        },
        State={"Health": {"Status": "healthy"}} if "healthcheck" in body else {},
        Mounts=mounts[::-1],
        effective_uid=0 if is_root else 1,
        effective_capabilities=is_root and body.get("cap_drop") != ["ALL"],
    )


def test_the_audit_passes_and_needs_each_exception(stack):
    services = released(PROJECT / "stacks" / stack)[0]["services"]
    worker = facts(*(task(f"{stack}_{name}", body) for name, body in services.items()))
    specs = [
        {"Name": f"{stack}_{name}", "Labels": body["deploy"].get("labels", {})}
        for name, body in services.items()
    ]

    def failed(specs):
        manager = facts() | {"services": [{"Spec": spec} for spec in specs]}
        rows = audit.merge({"m1": cis.evaluate(manager), "w1": cis.evaluate(worker)})
        return [problem for row in rows if row["result"] == "fail" for problem in row["problems"]]

    assert failed(specs) == []
    labels = [key for spec in specs for key in spec["Labels"] if key.startswith(cis.LABEL)]
    assert len(failed([])) == len(labels)
