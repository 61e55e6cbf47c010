# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compose's keys that Swarm lacks, with the effect of each, and those that move under `deploy`."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from ..model.findings import Finding
from ..model.ignored import restricts
from ..stackfile.compose_values import ComposeError
from ..stackfile.schema import as_list
from ..stackfile.values import MOVED
from .service import DIFFERS, DROPPED, UNSUPPORTED, Draft, is_on, items, remark, section


@dataclass(frozen=True)
class Loss:
    """The effect of leaving a key out. The values in `usual` are what Swarm does anyway."""

    rule: str
    effect: str
    usual: tuple[str, ...] = ()


_NO_DEVICE = Loss(UNSUPPORTED, "the container cannot open the device")
_NO_HOOK = Loss(UNSUPPORTED, "the hook never runs")
_CPU = Loss(DIFFERS, "the container shares all CPUs equally, up to its limit")
_MEMORY = Loss(DIFFERS, "the engine's defaults for swap and for a lack of memory apply")
_MAC = Loss(DIFFERS, "each task gets a new MAC address")
_ADDRESS = Loss(DROPPED, "each task gets any free address, so clients must use the service's name")
_INTERFACE = Loss(DIFFERS, "the engine chooses the interfaces and the default route")
_POOL = Loss(DIFFERS, "Swarm assigns the addresses of the whole subnet")
# A path leads through mappings and lists; `*` stands for any name.
OF_SERVICES = {
    "privileged": Loss(UNSUPPORTED, "the container gets no devices, and only what cap_add names"),
    "devices": _NO_DEVICE,
    "device_cgroup_rules": _NO_DEVICE,
    "gpus": _NO_DEVICE,
    "deploy.resources.reservations.devices": _NO_DEVICE,
    "pid": Loss(UNSUPPORTED, "the container sees only its own processes"),
    "runtime": Loss(UNSUPPORTED, "the engine's default runtime runs the container", ("runc",)),
    "pre_start": _NO_HOOK,
    "post_start": _NO_HOOK,
    "pre_stop": _NO_HOOK,
    "provider": Loss(UNSUPPORTED, "nothing provides the service"),
    "models": Loss(UNSUPPORTED, "no model runs"),
    "use_api_socket": Loss(UNSUPPORTED, "the container gets neither the socket nor a login"),
    "ipc": Loss(DROPPED, "the container shares no memory with others", ("private", "shareable")),
    "uts": Loss(DROPPED, "the container has a host name of its own"),
    "cgroup": Loss(DROPPED, "the engine chooses the cgroup namespace", ("private",)),
    "cgroup_parent": Loss(DIFFERS, "the limits of that cgroup do not apply"),
    "userns_mode": Loss(DROPPED, "the engine's user namespace applies"),
    "security_opt": Loss(DROPPED, "the default seccomp, AppArmor and SELinux profiles apply"),
    "group_add": Loss(DROPPED, "the process has only the groups of its `user`"),
    "domainname": Loss(DROPPED, "the container has only the domain in its `hostname`"),
    "dns_opt": Loss(DROPPED, "the resolver has the engine's options"),
    "external_links": Loss(DROPPED, "only services in a common network can be reached by name"),
    "storage_opt": Loss(DROPPED, "the container's file system has no size limit"),
    "mac_address": _MAC,
    "networks.*.mac_address": _MAC,
    "networks.*.ipv4_address": _ADDRESS,
    "networks.*.ipv6_address": _ADDRESS,
    "networks.*.link_local_ips": _ADDRESS,
    "volumes.bind.recursive": Loss(DROPPED, "mounts below the folder are included", ("enabled",)),
    "build.no_cache_filter": Loss(DROPPED, "these stages may come from the build cache"),
    **{f"networks.*.{key}": _INTERFACE for key in ("interface_name", "priority", "gw_priority")},
    **dict.fromkeys(("cpu_count", "cpu_percent", "cpu_shares", "cpuset"), _CPU),
    **dict.fromkeys(("cpu_rt_period", "cpu_rt_runtime"), _CPU),
    **dict.fromkeys(("mem_swappiness", "memswap_limit", "oom_kill_disable"), _MEMORY),
    "blkio_config": Loss(DIFFERS, "disk access is not throttled"),
    "annotations": Loss(DIFFERS, "the runtime gets no annotations"),
    "volumes.volume.labels": Loss(DIFFERS, "the volume has only the labels of its definition"),
    **dict.fromkeys(
        ("pull_policy", "pull_refresh_after"),
        Loss(
            DIFFERS,
            "images come from a registry, and a tag keeps its digest until `pull=true`",
            ("missing", "if_not_present", "build"),
        ),
    ),
}
OF_NETWORKS = {
    "enable_ipv6": Loss(DIFFERS, "the network has only IPv4"),
    "ipam.options": _POOL,
    **{f"ipam.config.{key}": _POOL for key in ("gateway", "ip_range", "aux_addresses")},
}
# Swarm compares a constraint with the kernel's name for the processor.
_PROCESSORS = {"amd64": "x86_64", "arm64": "aarch64", "arm": "armv7l", "386": "x86_64"}


def drop(body: dict[str, Any], where: str, losses: Mapping[str, Loss]) -> Iterator[Finding]:
    """Remove the keys that Swarm lacks, and yield a finding for each that had an effect."""
    for path, loss in losses.items():
        values = list(_popped(body, path.split(".")))
        if any(_matters(value, loss) for value in values):
            key = path.replace(".*", "")
            yield remark(loss.rule, where, f"Swarm has no {key}: {loss.effect}")


def _matters(value: Any, loss: Loss) -> bool:
    return (is_on(value) or str(value) == "0") and value not in loss.usual


def _popped(value: Any, path: list[str]) -> Iterator[Any]:
    key, *rest = path
    for body in (entry for entry in as_list(value) if isinstance(entry, dict)):
        if rest:
            yield from _popped(list(body.values()) if key == "*" else body.get(key), rest)
        elif key in body:
            yield body.pop(key)


def _report_build(draft: Draft) -> None:
    """Name an image that Compose would pull. One without a namespace only names the build."""
    if not draft.body.get("build"):
        return
    image, policy = str(draft.body.get("image") or ""), draft.body.pop("pull_policy", None)
    if "/" in image and policy not in ("build", "never"):
        text = f"is built from its sources, although Compose would first try to pull {image}"
        remedy = (
            "To run the published image, give the service `build: !reset null` in an override "
            "file. To confirm the build, give it `pull_policy: build`."
        )
        draft.report("compose-built", text, remedy)


def translate_keys(draft: Draft) -> None:
    """Move limits and `platform` under `deploy`, and drop what Swarm lacks. Raises ComposeError."""
    body = draft.body
    _report_build(draft)
    options = items(body, "security_opt")
    body["security_opt"] = [entry for entry in options if "no-new-privileges" not in str(entry)]
    if restricts(options):
        del body["security_opt"]
        text = "Swarm has no security_opt, so the container would be less restricted than written"
        draft.report("ignored-security-opt", text, "Take it out, or run this outside of Swarm.")
    elif body["security_opt"] != options:
        text = "Swarm has no security_opt: setuid programs work, unless the engine forbids them"
        draft.report(DIFFERS, text)
    draft.remarks += drop(body, f"service {draft.name}", OF_SERVICES)
    try:
        share = int(body.pop("cpu_quota", 0) or 0) / (int(body.pop("cpu_period", 0) or 0) or 100000)
    except (TypeError, ValueError):
        raise ComposeError("cpu_quota and cpu_period take microseconds") from None
    if share > 0:
        body.setdefault("cpus", f"{share:.3f}")
    for key, (*path, last) in MOVED.items():
        if (value := body.pop(key, None)) not in (None, -1, "-1"):
            section(body, *path).setdefault(last, value)
    if processor := str(body.pop("platform", None) or "").partition("/")[2].partition("/")[0]:
        rule = f"node.platform.arch == {_PROCESSORS.get(processor, processor)}"
        placement = section(body, "deploy", "placement")
        placement["constraints"] = [*items(placement, "constraints"), rule]
        draft.changed(f"platform is the constraint {rule}")
