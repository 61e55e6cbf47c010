#!/usr/bin/python
# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _private_site
short_description: "[PRIVATE] Print a private site's link, or check the site before it opens"
description: The action decides and prints. The module only reads. Its result has the link's key.
extends_documentation_fragment:
  - monsterstack.swarm.private
  - monsterstack.swarm.calls
  - monsterstack.swarm.engine
"""

EXAMPLES = "\n[]  # only for the roles and playbooks of this collection\n"

from dataclasses import dataclass, field

from ..module_utils.edge import private_links, site_check
from ..module_utils.engine.calls import Calls
from ..module_utils.engine.client import Engine
from ..module_utils.stackfile.gate import Privacy

calls = Calls()


@dataclass(frozen=True)
class Site:
    privacy: Privacy
    links: list[str]
    problems: list[dict[str, str]] = field(default_factory=list)  # findings


@calls.add(supports_check_mode=True)
def link(engine: Engine, *, stack: str) -> Site:
    """Return whether the site is private, and its links, which the action prints."""
    return Site(*private_links.read(engine, stack))


@calls.add(supports_check_mode=True)
def offer(engine: Engine, *, stack: str, is_clean: bool = False) -> Site:  # noqa: ARG001
    """The action prints the link, and offers to open the site if its release `is_clean`."""
    return link(engine, stack=stack)


@calls.add(supports_check_mode=True)
def check(engine: Engine, *, stack: str, ca: str = "", accepts_debug_page: bool = False) -> Site:
    """The action fails unless the site may open. `ca` is trusted besides the manager's own."""
    privacy, links = private_links.read(engine, stack)
    if privacy is not Privacy.PRIVATE:
        return Site(privacy, links)
    findings = site_check.check(engine, stack, ca, accepts_debug_page)
    return Site(privacy, links, [finding.to_json() for finding in findings])


main = calls.serve

if __name__ == "__main__":
    main()
