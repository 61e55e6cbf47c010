# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Ask for confirmation in the middle of a run."""

from __future__ import annotations

from ansible.errors import AnsiblePromptInterrupt, AnsiblePromptNoninteractive
from ansible.utils.display import Display

from .subcommands import Invocation


def is_declined(display: Display, question: str = "Continue?") -> bool:
    """Ask in a terminal, and return whether the answer is anything but yes.

    Nothing is asked without a terminal or with the command's --yes, and the run goes on.
    """
    invocation = Invocation.current()
    if invocation and invocation.yes:
        return False
    try:
        answer = display.prompt_until(f"{question} [y/N]")
    except AnsiblePromptNoninteractive:
        return False
    except AnsiblePromptInterrupt:
        return True
    display.display("")  # Ansible does not echo the Enter key
    return answer.strip().lower() not in (b"y", b"yes")
