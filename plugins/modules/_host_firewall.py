#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _host_firewall
short_description: "[PRIVATE] Load a node's firewall, and take it back unless a new login succeeds"
description:
  - Loads the rules with nftables, whole or not at all, while a timer of systemd on the host is set
    that puts the earlier rules back.
  - An action plugin of the same name then closes the connection and logs in anew. Only that new
    login stops the timer and writes the file from which the rules are loaded at boot.
  - Without a new login the host goes back to the rules that it had. The task waits for that, and
    fails.
  - Needs root, C(nft) and systemd.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from dataclasses import dataclass
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.engine import commands
from ..module_utils.engine.calls import Calls
from ..module_utils.engine.signatures import CallError
from ..module_utils.hosts.firewall import REMOVAL, REVERT_SECONDS, TABLE

# The unit that loads the rules at boot reads them there.
KEPT = Path("/etc/monsterstack-swarm-firewall.nft")
RUN = Path("/run/monsterstack-swarm-firewall")
# These files vanish at a reboot, which loads the confirmed rules.
NEXT = RUN / "next.nft"
PREVIOUS = RUN / "previous.nft"
REVERTED = RUN / "reverted.nft"
REVERT = "monsterstack-swarm-firewall-revert"

calls = Calls()


@dataclass(frozen=True)
class Loaded:
    changed: bool
    diff: dict[str, str]


@dataclass(frozen=True)
class Outcome:
    changed: bool
    reverted: bool


def text_of(path: Path) -> str | None:
    return path.read_text(encoding="utf-8") if path.exists() else None


def run_program(module: AnsibleModule, *words: str) -> None:
    """Run a program that must succeed."""
    rc, out, err = commands.run([module.get_bin_path(words[0], True), *words[1:]])
    if rc:
        raise CallError(f"{' '.join(words)}: {(err or out).strip()}")


def disarm(module: AnsibleModule) -> None:
    """Stop the timer. There may be none, and a service that failed keeps its name until reset."""
    systemctl = module.get_bin_path("systemctl", True)
    commands.run([systemctl, "stop", f"{REVERT}.timer"])
    commands.run([systemctl, "reset-failed", f"{REVERT}.service"])


def arm(module: AnsibleModule, rules: str) -> None:
    """Set the timer, then load the rules."""
    nft = module.get_bin_path("nft", True)
    loaded = commands.run([nft, "list", "table", *TABLE.split()])[0] == 0
    RUN.mkdir(mode=0o700, exist_ok=True)
    disarm(module)
    # Never revert to an interrupted run's unconfirmed rules: keep the rules from before that run.
    if not (NEXT.exists() and PREVIOUS.exists()):
        PREVIOUS.write_text((text_of(KEPT) if loaded else None) or REMOVAL, encoding="utf-8")
    NEXT.write_text(rules, encoding="utf-8")
    for path in (NEXT, PREVIOUS):
        path.chmod(0o600)
    REVERTED.unlink(missing_ok=True)
    run_program(module, "nft", "--check", "--file", str(NEXT))
    run_program(
        module,
        *("systemd-run", f"--on-active={REVERT_SECONDS}s", f"--unit={REVERT}"),
        *("--timer-property=AccuracySec=100ms", "--collect", "/bin/sh", "-c"),
        # Rename first, so that a login during the revert cannot confirm these rules.
        f"mv {NEXT} {REVERTED} && {nft} --file {PREVIOUS} && rm {PREVIOUS}",
    )
    run_program(module, "nft", "--file", str(NEXT))


@calls.add(supports_check_mode=True)
def load(module: AnsibleModule, *, rules: str) -> Loaded:
    """`rules` is the file for nftables. It makes and deletes its table before it fills it."""
    before = text_of(KEPT)
    nft = module.get_bin_path("nft")  # in a dry run it may not be installed yet
    loaded = bool(nft) and commands.run([nft, "list", "table", *TABLE.split()])[0] == 0
    changed = before != rules or not loaded or NEXT.exists()
    if changed and not module.check_mode:
        arm(module, rules)
    diff = {"before": before or "", "after": rules, "before_header": str(KEPT)}
    return Loaded(changed, {**diff, "after_header": str(KEPT)})


@calls.add()
def confirm(module: AnsibleModule, *, rules: str) -> Outcome:
    """Keep the rules, unless they were already reverted."""
    disarm(module)
    if text_of(NEXT) != rules:
        return Outcome(changed=True, reverted=True)
    module.atomic_move(str(NEXT), str(KEPT), keep_dest_attrs=False)
    PREVIOUS.unlink(missing_ok=True)
    return Outcome(changed=True, reverted=False)


@calls.add(supports_check_mode=True)
def read_outcome() -> Outcome:
    return Outcome(changed=False, reverted=not NEXT.exists())


main = calls.serve

if __name__ == "__main__":
    main()
