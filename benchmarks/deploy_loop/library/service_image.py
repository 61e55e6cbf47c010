#!/usr/bin/python
"""The stand-in's module: gives a service a pushed image by its digest, through the engine's API."""

from __future__ import annotations

import copy
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.client import (
    ENGINE_OPTIONS,
    Engine,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.specs import update

START_INTERVAL = 250_000_000  # nanoseconds


def main() -> None:
    text = {"type": "str", "required": True}
    module = AnsibleModule(argument_spec={"service": text, "image": text, **ENGINE_OPTIONS})
    engine, image = Engine(module.params["docker_host"]), module.params["image"]
    digests = dict(name.split("@") for name in engine.get(f"/images/{image}/json")["RepoDigests"])
    digest = digests[image.rpartition(":")[0]]

    def with_image(current: dict[str, Any]) -> dict[str, Any]:
        spec = copy.deepcopy(current)
        container = spec["TaskTemplate"]["ContainerSpec"]
        container["Image"] = f"{image}@{digest}"
        container["Healthcheck"]["StartInterval"] = START_INTERVAL
        return spec

    update(engine, f"/services/{module.params['service']}", with_image)
    module.exit_json(changed=True)


if __name__ == "__main__":
    main()
