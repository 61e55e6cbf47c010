# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plan the steps before a release's services change: jobs, and services that others wait for.

Jobs run once, to completion, and are not compared or rolled back. A finished job is
removed, so that no later update can start it again.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import asdict, dataclass
from typing import Any

from ..model.modes import RUNS_ONCE
from ..model.private_site import without_gate
from ..model.references import familiar, parse_reference
from ..records import history
from ..records.stored import Record
from ..rollout import timing
from ..stackfile import compose, databases, dialect, job_sources, start_order
from ..stackfile.compose_values import ComposeError
from . import deployable, sequence

Document = Mapping[str, Any]

# A migration may take long, and must not be stopped in the middle.
JOB_SECONDS = 3600
# A job keeps these keys of `deploy`; the others apply only to long-running services.
KEPT_OF_DEPLOY = ("labels", "placement", "resources")
# This label marks a job that validates secrets: it runs when a secret that it mounts changes.
CHECKS_SECRETS = "monsterstack.swarm.checks-secrets"
# This label marks a job that only validates. A rollback does not treat it as a migration.
READ_ONLY = "monsterstack.swarm.read-only"
NOT_FOR_JOBS = ("depends_on", "healthcheck", "ports", "restart")
# This top-level key of a release's file maps each job from `depends_on` to its settings' hash,
# and each job that is a command in another service to the hash of that command.
DONE = "x-monsterstack-jobs"


@dataclass(frozen=True)
class Step:
    """Deploy `text`, unless it is empty, and wait up to `seconds` for `services`.

    `made` lists the objects created up to this step, except secrets, and `changed` the running
    services updated so far. The release continues if an `optional` job fails.
    """

    services: list[str]
    job: bool
    seconds: int
    text: str
    made: list[str]
    changed: list[str]
    optional: bool = False
    read_only: bool = False


def with_conditions(given: Document, text: str) -> dict[str, Any]:
    """Restore the extension keys of `text` that Docker's client may have dropped from `given`."""
    extensions = (start_order.KEY, DONE, dialect.KEY, compose.TYPED)
    keys = [key for key in extensions if key in text and key not in given]
    written = compose.load(text) if keys else {}
    return {**given, **{key: written[key] for key in keys if key in written}}


def split(document: Document, before: Sequence[str]) -> tuple[dict[str, Any], dict[str, Any]]:
    """Return (the compose file without its jobs, the jobs by name in running order).

    Jobs are the services of `before`, and those that another one waits for to complete. Raises
    ComposeError for a name that no service has.
    """
    services, order = dict(document["services"]), start_order.Order.of(document)
    awaited = order.awaited(start_order.Condition.COMPLETED)
    jobs: dict[str, Any] = {}
    for name in sequence.job_order(order, before):
        if name not in services:
            known = ", ".join(sorted(services))
            raise ComposeError(
                f"before: {name} is not a service of this release ({known}). One with a profile "
                "is left out unless `profiles` names it."
            )
        jobs[name] = _as_job(services.pop(name) or {}, name in awaited)
    done = {name: _job_hash(document, name) for name in awaited if name not in before}
    for name, source in job_sources.sources(document).items():
        if name in jobs:
            done[name] = history.sha256([source, jobs[name].get("command")])
    return {**document, "services": services, **({DONE: done} if done else {})}, jobs


def _as_job(body: Mapping[str, Any], is_awaited: bool) -> dict[str, Any]:
    """Convert a service to a job. An awaited job keeps its retries and its global mode."""
    deploy = {k: v for k, v in (body.get("deploy") or {}).items() if k in KEPT_OF_DEPLOY}
    deploy |= {"mode": "replicated-job", "restart_policy": {"condition": "none"}}
    if is_awaited:
        service = compose.parse({"services": {"job": body}}).services["job"]
        if service.mode.startswith("global"):
            deploy["mode"] = "global-job"
        if service.restart.condition == "on-failure":
            deploy["restart_policy"] = {
                "condition": "on-failure",
                "delay": f"{service.restart.delay:g}s",
                "max_attempts": service.restart.max_attempts or 0,
            }
    return {
        **{key: value for key, value in body.items() if key not in NOT_FOR_JOBS},
        # The image's health check is for a server, so Swarm would stop the job as unhealthy.
        "healthcheck": {"disable": True},
        "deploy": deploy,
    }


def _as_service(job: Mapping[str, Any]) -> dict[str, Any]:
    """Return a job as a labelled ordinary service, because Swarm's job modes can repeat it."""
    deploy = job["deploy"]
    labels = {**(deploy.get("labels") or {}), RUNS_ONCE: "true"}
    return {
        **job,
        "deploy": {**deploy, "mode": deploy["mode"].removesuffix("-job"), "labels": labels},
    }


def _job_hash(document: Document, name: str) -> str:
    """The hash of what a job does. A job's digest is looked up in every run, so it is left out."""
    body, definitions = history.configurations(document)[name]
    body = databases.without_sysctls(body)
    image = parse_reference(str((document["services"][name] or {}).get("image") or ""))
    what = {k: v for k, v in body.items() if k not in (*NOT_FOR_JOBS, "deploy", "networks")}
    return history.sha256([familiar(image.name), image.tag, what, definitions["configs"]])


def _has_done(record: Record, document: Document) -> bool:
    """Whether a release had the jobs of a document's DONE, as jobs or still as services."""
    stored = record["compose"]
    served = set(record.get("images", ())) & set(stored["services"])
    return all(
        wanted == (_job_hash(stored, name) if name in served else stored.get(DONE, {}).get(name))
        for name, wanted in document.get(DONE, {}).items()
    )


def is_new(document: Document, jobs: Mapping[str, Any], records: Iterable[Record]) -> bool:
    """Whether no good release had these images and this configuration; `jobs` are split's.

    Replicas and secret values are ignored, so scaling, rotating a secret and rolling back are not
    new releases. The secrets of a job with the label CHECKS_SECRETS are the exception. A job
    outside `before` is compared too, because it may have its own image or scripts.

    A release that came after the running code is new again, because its jobs may have been undone.
    """
    checked = {
        secret["source"] if isinstance(secret, Mapping) else secret
        for job in jobs.values()
        if _has_label(job, CHECKS_SECRETS)
        for secret in job.get("secrets") or ()
    }
    mine = _content(document, jobs, checked)
    good = [one for one in records if one["verdict"] == "converged" and one["compose"]]
    contents = [_content(one["compose"], jobs, checked) for one in good]  # newest first
    return not any(
        content == mine
        and (content == contents[0] or contents[0] not in contents[index:])
        and _has_done(good[index], document)
        for index, content in enumerate(contents)
    )


def _content(
    document: Document, names: Collection[str], checked: Collection[str]
) -> dict[str, tuple[Any, str]]:
    # A secret's name is made from its value.
    secrets = {k: v if k in checked else None for k, v in (document.get("secrets") or {}).items()}
    hashes = history.config_hashes({**without_gate(document), "secrets": secrets})
    # Jobs are left out, because an earlier record may still list them as services.
    return {
        name: (body.get("image"), hashes[name])
        for name, body in document["services"].items()
        if name not in names
    }


def work_of(
    entries: Mapping[str, Mapping[str, Any]],
    released: Collection[str],
    ill: Collection[str] = (),
    held: Collection[str] = (),
    blocked: bool = False,
) -> sequence.Work:
    """The Work of a plan's `entries`; `released` are the services of the last good release."""
    # Running does not count as released: a first attempt may have left a database that fails.
    kept = {name: one for name, one in entries.items() if one["action"] != "removed"}
    new = frozenset(n for n, one in kept.items() if n not in released or one["action"] == "new")
    outside_spec = {"replicas", "ended"}
    changed = frozenset(n for n, one in kept.items() if set(one["reasons"]) - outside_spec) - new
    return sequence.Work(new, changed, frozenset(ill) - new - changed, frozenset(held), blocked)


def steps(
    stack: str,
    given: Document,
    jobs: Mapping[str, Any],
    run: bool,
    work: sequence.Work,
    pace: Document | None = None,
    nodes: int = 1,
) -> list[dict[str, Any]]:
    """Return the Steps that run in order before the deployment.

    `given` is the whole compose file, `jobs` are split's, and `run` says whether they are due.
    `pace` is timing.pace's.
    """
    order, paced = start_order.Order.of(given), (pace or {}).get("services", {})
    is_first = work.new >= given["services"].keys() - jobs.keys()
    found: list[dict[str, Any]] = []
    begun: dict[str, Any] = {}
    for stage in sequence.stages(given, list(jobs), run, work):
        for names, starts in _new_before_global(stage, given, work):
            bodies = {
                name: _as_service(jobs[name]) if name in jobs else given["services"][name]
                for name in starts
            }
            begun |= bodies
            made = [f"service {stack}_{name}" for name in sorted(work.new & begun.keys())]
            made += _networks(stack, given, begun.values()) if is_first else []
            overlay = {"services": {name: paced[name] for name in starts if name in paced}}
            text = deployable.handed_over({**given, "services": bodies}, overlay) if bodies else ""
            entries = {n: {"action": "changed" if n in work.changed else "new"} for n in names}
            seconds = timing.seconds_needed(given, entries, overlay, nodes)
            changed = sorted(work.changed & begun.keys())
            optional = stage.job and order.is_optional(names[0])
            seconds = JOB_SECONDS if stage.job else seconds
            read_only = stage.job and _has_label(jobs[names[0]], READ_ONLY)
            step = Step(names, stage.job, seconds, text, made, changed, optional, read_only)
            found.append(asdict(step))
    return found


def _has_label(job: Mapping[str, Any], label: str) -> bool:
    return (job["deploy"].get("labels") or {}).get(label) == "true"


def _new_before_global(
    stage: sequence.Stage, given: Document, work: sequence.Work
) -> list[tuple[list[str], list[str]]]:
    """Return a stage as (services to await, services to deploy), split as new_first explains."""
    names, starts = list(stage.services), list(stage.starts)
    new = [name for name in starts if name in work.new]
    if not (new and any(name in work.changed and _is_global(given, name) for name in starts)):
        return [(names, starts)]
    return [(new, new), ([n for n in names if n not in new], [n for n in starts if n not in new])]


def _is_global(document: Document, name: str) -> bool:
    return bool((document["services"][name].get("deploy") or {}).get("mode") == "global")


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

    With `blocked`, running services must first free a port or a network that new services may need,
    so the new services are deployed with the others.
    """
    services = document["services"]
    begun = {name for step in planned for name in step["services"]}
    new = {
        name: services[name]
        for name, item in entries.items()
        if item["action"] == "new" and name not in begun
    }
    changes = any(
        item["action"] == "changed" and name not in begun and _is_global(document, name)
        for name, item in entries.items()
    )
    if not new or not changes or blocked:
        return list(planned)
    made = planned[-1]["made"] if planned else []
    step = Step(
        services=sorted(new),
        job=False,
        seconds=timing.seconds_needed(document, {item: entries[item] for item in new}),
        text=compose.dump(deployable.redeployable({**document, "services": new})),
        made=list(dict.fromkeys([*made, *(f"service {stack}_{name}" for name in sorted(new))])),
        changed=planned[-1].get("changed", []) if planned else [],
    )
    return [*planned, asdict(step)]


def _networks(stack: str, document: Document, services: Iterable[Mapping[str, Any]]) -> list[str]:
    """Return the networks that deploying these services creates, by their names in Swarm."""
    known = document.get("networks") or {}
    names = {name for body in services for name in body.get("networks") or ("default",)}
    own = {name: known.get(name) or {} for name in names}
    return sorted(
        f"network {body.get('name') or f'{stack}_{name}'}"
        for name, body in own.items()
        if not body.get("external")
    )


def unrecorded(running: Mapping[str, Any], document: Document, good: Record | None) -> list[str]:
    """Jobs that an interrupted release left: neither the file nor the last good release has them.
    They must not be stopped half-way."""
    known = {*document["services"], *(good or {}).get("images", ())}
    return [n for n, one in running.items() if one["mode"].endswith("job") and n not in known]


def lines(planned: Iterable[Mapping[str, Any]]) -> list[str]:
    """Return one line of the plan for each job."""
    names = [step["services"][0] for step in planned if step["job"]]
    return [f"{name}: runs once, before the services change" for name in names]


def order_lines(
    document: Document,
    planned: Sequence[Mapping[str, Any]],
    entries: Mapping[str, Mapping[str, Any]],
) -> list[str]:
    """Return the start order's lines for a file that has one. `entries` are the plan's."""
    if start_order.KEY not in document and dialect.KEY not in document:
        return []
    early = {name for step in planned for name in step["services"]}
    rest = [n for n, one in entries.items() if one["action"] in ("new", "changed")]
    groups = [*(step["services"] for step in planned), [n for n in rest if n not in early]]
    order = " -> ".join(", ".join(group) for group in groups if group)
    return [
        *([f"Start order: {order}"] if planned else []),
        *(
            f"{name}: is a job from now on, because another service waits for it to complete"
            for name in sorted(start_order.jobs_of(document))
            if entries.get(name, {}).get("action") == "removed"
        ),
    ]
