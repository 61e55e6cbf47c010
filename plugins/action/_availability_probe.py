# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""availability_probe: see the module of that name for its documentation."""

import time
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase

from ..module_utils.engine.daemon import detach
from ..module_utils.engine.secure import Ways
from ..module_utils.engine.waiting import attempts
from ..module_utils.model.detail import Detail
from ..module_utils.probe import filtered
from ..module_utils.probe import samples as probe_samples
from ..module_utils.probe import sender as probe
from ..module_utils.probe.files import (
    CONTROLLER,
    HOST,
    REQUIRED_IF,
    SPARE_SECONDS,
    SPEC,
    ProbeError,
    ProbeFolder,
    find_run,
    identity,
    new_run,
)
from ..module_utils.probe.samples import Sample
from ..module_utils.probe.smoke import FROM_A_MANAGER
from ..plugin_utils import _compat
from ..plugin_utils.output import printing, progress
from ..plugin_utils.probe import filtered_ports
from ..plugin_utils.probe.relay import Relay
from ..plugin_utils.runtime.outliving import run_module

# The error for a probe that should run on a host, when the task has only the controller.
NO_MANAGER = (
    "probe_from=manager: no manager of a running swarm responds ({}), so none can send the "
    "requests. Run doctor.yml to find the cause."
)


class ActionModule(ActionBase):
    """Probes from the controller or fetches a host's samples, and evaluates them locally."""

    _requires_connection = False

    def run(
        self, tmp: str | None = None, task_vars: dict[str, Any] | None = None
    ) -> dict[str, Any]:
        super().run(tmp, task_vars)
        _validation, args = self.validate_argument_spec(argument_spec=SPEC, required_if=REQUIRED_IF)
        groups = (task_vars or {}).get("groups") or {}
        if args["probe"]["asked_from"] == HOST and not self._has_host(task_vars or {}):
            return printing.refuse(self, NO_MANAGER.format(", ".join(groups.get("managers", []))))
        if self._task.check_mode:
            return {"changed": False, "msg": "a probe sends nothing in check mode"}
        try:
            if args["state"] == "scanned":
                ports = filtered_ports.scan_here(args["probe"])
                return {"changed": False, "ports": ports, "closed": filtered.closed(ports)}
            if args["state"] == "started":
                return self._start(args, task_vars or {})
            if args["state"] == "completed":
                return self._complete(args, task_vars or {})
            folder = _own_folder(args)
            if args["state"] == "stopped":
                return self._stop(folder, args)
            return self._watch(folder, args)
        except (ProbeError, ValueError, OSError) as problem:
            raise AnsibleActionFail(f"availability_probe: {problem}") from problem

    def _start(self, args: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        # Build the schedule now, so that invalid options are rejected before anything starts.
        asked = args["probe"]
        nodes = Ways(asked["port"], asked.get("edge")).nodes(asked["addresses"])
        probe.schedule(asked["rate"], asked["duration"], nodes)
        owner = _compat.controller_pid()  # the probe ends with this process
        base = Path(asked["folder"])
        folder = new_run(base, owner) if asked["runs"] else ProbeFolder(base)
        folder.prepare()
        if asked["asked_from"] == CONTROLLER and asked["inside"] and self._has_host(task_vars):
            asked = self._around_filters(asked, folder, task_vars)
            args = {**args, "probe": asked}
        if asked["asked_from"] == CONTROLLER:
            detach(lambda: folder.work(asked, owner), folder.note_failure)
        else:
            result = self._execute_module(module_args=dict(args), task_vars=task_vars)
            if result.get("failed"):
                return dict(result)
            began_at = time.time()
            name = printing.machine(self, task_vars)

            def ask(more: Mapping[str, Any]) -> dict[str, Any]:
                return run_module(self, {**args, **more}, task_vars)

            def relay() -> None:
                _compat.detach_display()
                Relay(folder, name, asked["lease"], ask).work(owner, result, began_at)

            detach(relay, folder.note_failure)
        head = folder.begun()
        progress.count_requests(folder.samples_file)
        return {"changed": False, "pid": head["pid"], "started": head["started"]}

    def _has_host(self, task_vars: Mapping[str, Any]) -> bool:
        here = self._task.delegate_to or task_vars.get("inventory_hostname")
        return here in (task_vars.get("groups") or {}).get("all", [here])

    def _around_filters(
        self, asked: Mapping[str, Any], folder: ProbeFolder, task_vars: dict[str, Any]
    ) -> dict[str, Any]:
        """Drop the filtered targets; probe from the host if the controller reaches none."""
        outside, found = filtered_ports.find(self, asked, task_vars)
        if not found.targets:
            return dict(asked)
        filtered_ports.name_once(found, asked["port"], printing.machine(self, task_vars))
        folder.filtered_file.write_text("\n".join(found.targets) + "\n", encoding="utf-8")
        if len(filtered.closed(outside)) < len(outside):
            return filtered.narrowed(asked, (one for one in outside if one not in found.targets))
        pairs = filtered.inside_targets(outside, asked["addresses"], asked["inside"])
        there = (inner for outer, inner in pairs.items() if outer not in found.unchecked)
        return {**filtered.narrowed(asked, there), "asked_from": HOST}

    def _complete(self, args: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        begun = self._start({**args, "state": "started"}, task_vars)
        if begun.get("failed"):
            return begun
        return self._stop(_own_folder(args), {**args, "print_report": True}, wait=True)

    def _watch(self, folder: ProbeFolder, args: Mapping[str, Any]) -> dict[str, Any]:
        head, _samples = folder.read()
        since = time.time() - head["started"]
        # A host's samples arrive with a delay.
        late = args["probe"]["lease"] / 6 if _on_host(head) else 0.0
        why = ""
        for _last in attempts(args["timeout"] + late, 0.2):
            _head, samples = folder.read()
            recent = [sample for sample in samples if sample.at >= since]
            word, why = probe_samples.verdict(
                recent, args["version"], args["seconds"], args["max_failures"]
            )
            why += _advice(head, samples)
            if word != "waiting":
                return {"changed": False, "verdict": word, "why": why}
        why = (
            f"{why}, in {args['timeout']:.0f} s, so it cannot pass: its responses must "
            f"have X-Version: {args['version']} for {args['seconds']:g} s"
        )
        return {"changed": False, "verdict": "waiting", "why": why}

    def _stop(
        self, folder: ProbeFolder, args: Mapping[str, Any], wait: bool = False
    ) -> dict[str, Any]:
        """Stop the probe, or `wait` until its duration is over, and return the report."""
        asked = args["probe"]
        spare = asked["request_timeout"] + SPARE_SECONDS
        head = folder.begun()
        if _on_host(head):  # fetching a host's samples may take several attempts
            spare = 2 * spare + asked["lease"]
        problem = folder.wait(asked["duration"] + spare) if wait else folder.stop(spare)
        progress.count_requests(None)
        report = folder.report(asked["title"])
        lines = [
            *probe_samples.lines(report),
            f"  report: {folder.report_file}, {folder.picture_file}",
        ]
        if _on_host(head):
            lines.append(f"  requested from {report['asked_from']}")
        _head, samples = folder.read()
        if advice := _advice(head, samples):
            lines.append(advice.removeprefix(". "))
        if problem:
            # A partial report must not be mistaken for a complete one.
            who = report["asked_from"]
            lines.insert(0, f"The probe from {who} did not cover the whole time: {problem}.")
        if problem or (report["failed"] and args["fail_on_loss"]):
            return printing.refuse(self, lines, report=report)
        if args["print_report"]:
            has_news = report["failed"] or advice
            printing.say(self._display, lines if has_news else [lines[0], *map(Detail, lines[1:])])
        return {"changed": False, "report": report, "lines": lines}


def _own_folder(args: Mapping[str, Any]) -> ProbeFolder:
    """Return the folder of this run's probe, never that of a concurrent or earlier run. Raises
    ProbeError."""
    base = Path(args["probe"]["folder"])
    folder = find_run(base, identity(_compat.controller_pid()))
    if folder is None:
        raise ProbeError(f"{base}: no probe was started by this run.")
    return folder


def _on_host(head: Mapping[str, Any]) -> bool:
    """Whether a host sends the requests: by the task's option, or because of filtered ports."""
    return bool(head["asked_from"] != CONTROLLER)


def _advice(head: Mapping[str, Any], samples: list[Sample]) -> str:
    """Return advice if the controller got no response at all, else an empty string."""
    if not _on_host(head) and probe_samples.is_unheard(samples):
        return (
            ". The controller got no response. Either no node serves the endpoint: run "
            "playbooks/doctor.yml to find the cause. Or the controller reaches the nodes only "
            f"through a bastion: then {FROM_A_MANAGER}"
        )
    return ""
