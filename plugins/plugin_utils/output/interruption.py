# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Name the releases that a run leaves without a verdict, and the commands that finish them."""

import atexit
import os
import shlex
import signal
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from types import FrameType
from typing import Any

from ...module_utils.model.codec import decode
from ...module_utils.release.plan import ReleasePlan
from .advice import as_typed
from .subcommands import FURTHER_RUN_VARIABLE, subcommands

STDERR = 2


@dataclass
class _Release:
    plan: ReleasePlan
    restores: int  # the recorded release that it deploys, or 0
    has_begun: bool = False  # Swarm may have got a part of it
    is_rolling_back: bool = False

    @property
    def name(self) -> str:
        return f"{self.plan.tag} of the stack {self.plan.stack}"

    @property
    def good(self) -> int | None:
        return self.plan.current.number if self.plan.current else None


@dataclass
class OpenReleases:
    """Follows each host's release. `typed` has the extra variables of the run of `playbook`."""

    playbook: str
    typed: Mapping[str, Any]
    _by_host: dict[str, _Release] = field(default_factory=dict)

    def note_start(self, host: str, module: str) -> None:
        if module in ("docker_stack", "_release_act", "_release_step") and host in self._by_host:
            self._by_host[host].has_begun = True

    def note_result(
        self, host: str, module: str, args: Mapping[str, Any], result: Mapping[str, Any]
    ) -> None:
        if module in ("_release_begin", "_release_plan") and result.get("work", {}).get("deploys"):
            restores = result["request"]["config"]["recorded"]
            self._by_host[host] = _Release(decode(ReleasePlan, result["work"]), restores)
        elif module == "_release_finish" and "outcome" in result and host in self._by_host:
            if result.get("rolls_back") and args.get("after") != "rollback":
                self._by_host[host].is_rolling_back = True
            elif result.get("next", "") in ("", "failure"):
                del self._by_host[host]

    def take_lines(self) -> list[str]:
        """Return the lines about the open releases, and forget those."""
        releases, self._by_host = self._by_host.values(), {}
        begun = [release for release in releases if release.has_begun]
        lines = self._unjudged([release for release in begun if not release.is_rolling_back])
        for release in begun:
            if release.is_rolling_back:
                lines += [
                    f"Release {release.name} has failed, and its rollback was interrupted.",
                    f"To finish the rollback, run: {_rollback(release.plan.stack, release.good)}",
                ]
        return list(map(as_typed, lines))

    def print_when_interrupted(self) -> None:
        """Print the lines after Ctrl-C and SIGTERM, which reach no method of a callback."""
        pid, ansibles_handler = os.getpid(), signal.getsignal(signal.SIGTERM)

        def write() -> None:
            # The tasks' processes inherit the handler. Ansible's display may be locked.
            if os.getpid() == pid and (lines := self.take_lines()):
                with suppress(OSError):
                    os.write(STDERR, "".join(f"{line}\n" for line in lines).encode())

        def terminate(number: int, _frame: FrameType | None) -> None:
            write()
            signal.signal(number, ansibles_handler)
            signal.raise_signal(number)

        atexit.register(write)
        signal.signal(signal.SIGTERM, terminate)

    def _unjudged(self, releases: list[_Release]) -> list[str]:
        """Return one message for all releases, because site.yml runs several at a time."""
        if not releases:
            return []
        names = list(dict.fromkeys(release.name for release in releases))
        text = f"Release {names[0]} was interrupted before its verdict."
        if others := " and release ".join(names[1:]):
            text += f" So {'was' if len(names) == 2 else 'were'} release {others}."
        lines = [f"{text} Swarm continues the update, and nothing checks it or rolls it back."]
        lines += [f"To finish it, run: {self._repetition(release)}" for release in releases]
        lines += [
            f"To return to the last good release, run: {_rollback(one.plan.stack, one.good)}"
            for one in releases
            if one.good and not one.restores
        ]
        return list(dict.fromkeys(lines))

    def _repetition(self, release: _Release) -> str:
        """Return the run's command. Unknown variables are left out, as they may be passwords."""
        plan = release.plan
        if FURTHER_RUN_VARIABLE in os.environ:
            return "the same command again"
        if self.playbook == "rollback.yml":
            return _rollback(plan.stack, release.restores)
        playbook = {"deploy.yml": "rolling_update.yml"}.get(self.playbook, self.playbook)
        if playbook == "restore.yml":
            return "ansible-playbook site.yml"
        if playbook not in subcommands():
            return "the same command again"
        known = {*subcommands()[playbook].variables, *plan.verify.services}
        words = [
            f"-e {name}={shlex.quote(_text(value))}"
            for name, value in self.typed.items()
            if name in known
        ]
        folder = "" if playbook in ("site.yml", "rolling_update.yml") else "playbooks/"
        return " ".join([f"ansible-playbook {folder}{playbook}", *words])


def _rollback(stack: str, number: int | None) -> str:
    return f"ansible-playbook playbooks/rollback.yml -e stack={stack} -e release={number}"


def _text(value: Any) -> str:
    if isinstance(value, bool):
        return str(value).lower()
    return ",".join(map(str, value)) if isinstance(value, list) else str(value)
