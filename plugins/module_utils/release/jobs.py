# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What is done before the services of a release change: jobs, and new services in one case.

Jobs run once, to their end. They are no part of what is compared, recorded and put back: a finished
job is removed, so nothing that Swarm is told later can start it again. (Swarm starts a job anew
with each update, also with one that changes nothing: swarmkit, manager/controlapi/service.go.)
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Any

from ansible_collections.monsterstack.swarm.plugins.module_utils.model import compose
from ansible_collections.monsterstack.swarm.plugins.module_utils.model.compose import ComposeError
from ansible_collections.monsterstack.swarm.plugins.module_utils.release import (
    deployable,
    history,
    timing,
)

Document = Mapping[str, Any]

# A migration may take long, and must not be stopped in the middle.
JOB_SECONDS = 3600
# What a job has of its service; the rest is for what runs on.
KEPT_OF_DEPLOY = ("labels", "placement", "resources")
# Label of a job that validates secrets: a new value of one that it mounts is a reason to run it.
CHECKS_SECRETS = "monsterstack.swarm.checks-secrets"
NOT_FOR_JOBS = ("depends_on", "healthcheck", "ports", "restart")


def split(document: Document, names: Iterable[str]) -> tuple[dict[str, Any], dict[str, Any]]:
    """(the compose file without these services, these services as jobs of Swarm by name).

    Raises ComposeError for a name that no service has.
    """
    services = dict(document["services"])
    jobs: dict[str, Any] = {}
    for name in names:
        if name not in services:
            known = ", ".join(sorted(services))
            raise ComposeError(
                f"before: {name} is not a service of this release ({known}). One with a profile "
                "is left out unless `profiles` names it."
            )
        jobs[name] = _as_job(services.pop(name) or {})
    return {**document, "services": services}, jobs


def _as_job(body: Mapping[str, Any]) -> dict[str, Any]:
    deploy = {k: v for k, v in (body.get("deploy") or {}).items() if k in KEPT_OF_DEPLOY}
    return {
        **{key: value for key, value in body.items() if key not in NOT_FOR_JOBS},
        # The image's own check is for a server: Swarm would stop a job that does not answer.
        "healthcheck": {"disable": True},
        "deploy": {
            **deploy,
            "mode": "replicated-job",
            "restart_policy": {"condition": "none"},
        },
    }


def is_new(document: Document, jobs: Mapping[str, Any], records: Iterable[history.Record]) -> bool:
    """Whether no good release had these images and this configuration; `jobs` are split's.

    Replicas and values of secrets are no difference: whoever scales, rotates a secret or goes back
    makes no new release. The secrets of a job with the label CHECKS_SECRETS are the exception.
    """
    checked = {
        secret["source"] if isinstance(secret, Mapping) else secret
        for job in jobs.values()
        if (job["deploy"].get("labels") or {}).get(CHECKS_SECRETS) == "true"
        for secret in job.get("secrets") or ()
    }
    mine = _content(document, jobs, checked)
    good = (one["compose"] for one in records if one["verdict"] == "converged" and one["compose"])
    return all(_content(one, jobs, checked) != mine for one in good)


def _content(
    document: Document, names: Collection[str], checked: Collection[str]
) -> dict[str, tuple[Any, str]]:
    # A secret's name is made from its value.
    secrets = {k: v if k in checked else None for k, v in (document.get("secrets") or {}).items()}
    hashes = history.config_hashes({**document, "secrets": secrets})
    # A job was a service until somebody named it.
    return {
        name: (body.get("image"), hashes[name])
        for name, body in document["services"].items()
        if name not in names
    }


def steps(
    stack: str,
    document: Document,
    given: Document,
    jobs: Mapping[str, Any],
    released: Collection[str],
) -> list[dict[str, Any]]:
    """What is done one after the other before a release: [{services, job, seconds, text, made}].

    `document` is the compose file without the jobs, `given` the whole one, and `released` are the
    services of the last good release. Before each job come those that it needs beside them.
    `text` is the compose file of the step, `seconds` how long it may take, and `made` names what is
    new in Swarm by then, but for secrets.
    """
    found: list[dict[str, Any]] = []
    there = set(released)

    def add(services: Mapping[str, Any], job: bool, seconds: int) -> None:
        text = compose.dump(deployable.redeployable({**document, "services": dict(services)}))
        begun = [document["services"][one] for one in sorted(there - set(released))]
        made = [f"service {stack}_{one}" for one in sorted(there - set(released))]
        if not released:
            made += _networks(stack, document, [*begun, *services.values()])
        step = {"services": sorted(services), "job": job, "seconds": seconds}
        found.append({**step, "text": text, "made": made})

    for name, job in jobs.items():
        needs = [one for one in needed(name, document, given, bool(released)) if one not in there]
        there |= set(needs)
        if needs:
            seconds = timing.seconds_needed(document, {one: {"action": "new"} for one in needs})
            add({one: document["services"][one] for one in needs}, False, seconds)
        add({name: job}, True, JOB_SECONDS)
    return found


def new_first(
    stack: str,
    document: Document,
    entries: Mapping[str, Mapping[str, Any]],
    planned: Sequence[dict[str, Any]] = (),
    blocked: bool = False,
) -> list[dict[str, Any]]:
    """`planned`, and one step more for new services of a release that also changes a global one.

    `planned` are the steps for the jobs, `entries` are the plan's. As soon as the first task
    of a network is given to a node, Swarm looks at that node again, and replaces the outdated tasks
    of global services there at once, whatever their update_config says (swarmkit,
    manager/orchestrator/global/global.go, reconcileServicesOneNode). Seen: a new service beside
    another version of the proxy, and the proxies of all three nodes stopped within a second.

    `blocked`: running services must first give up a port or a network. New services may need it,
    so they come with the others.
    """
    services = document["services"]
    begun = {name for step in planned for name in step["services"]}
    new = {
        name: services[name]
        for name, one in entries.items()
        if one["action"] == "new" and name not in begun
    }
    changes = any(
        one["action"] == "changed" and (services[name].get("deploy") or {}).get("mode") == "global"
        for name, one in entries.items()
    )
    if not new or not changes or blocked:
        return list(planned)
    made = planned[-1]["made"] if planned else []
    step = {
        "services": sorted(new),
        "job": False,
        "seconds": timing.seconds_needed(document, {one: entries[one] for one in new}),
        "text": compose.dump(deployable.redeployable({**document, "services": new})),
        "made": [*made, *(f"service {stack}_{name}" for name in sorted(new))],
    }
    return [*planned, step]


def _networks(stack: str, document: Document, services: Iterable[Mapping[str, Any]]) -> list[str]:
    """Those that these services bring, by their names in Swarm."""
    known = document.get("networks") or {}
    names = {name for body in services for name in body.get("networks") or ("default",)}
    own = {name: known.get(name) or {} for name in names}
    return sorted(
        f"network {body.get('name') or f'{stack}_{name}'}"
        for name, body in own.items()
        if not body.get("external")
    )


def needed(name: str, document: Document, given: Document, later: bool) -> list[str]:
    """The services that a job needs: those of its `depends_on`, and theirs.

    Where the file says nothing, a first release (not `later`) takes all that have another
    image: the database is among them, and what waits for the job's own work is not.
    """
    everything = given["services"]
    asked = list(everything[name].get("depends_on") or [])
    if not asked and not later:
        image = everything[name].get("image")
        asked = [one for one, body in document["services"].items() if body.get("image") != image]
    found: list[str] = []
    while asked:
        one = asked.pop()
        if one in document["services"] and one not in found:
            found.append(one)
            asked += everything[one].get("depends_on") or []
    return sorted(found)


def unrecorded(
    running: Mapping[str, Any], document: Document, good: history.Record | None
) -> list[str]:
    """Jobs that an interrupted release left: neither the file nor the last good release has them.
    They must not be stopped half-way."""
    known = {*document["services"], *(good or {}).get("images", ())}
    return [n for n, one in running.items() if one["mode"].endswith("job") and n not in known]


def lines(planned: Iterable[Mapping[str, Any]]) -> list[str]:
    """The steps for people, one line per job."""
    names = [step["services"][0] for step in planned if step["job"]]
    return [f"{name}: runs once, before the services change" for name in names]
