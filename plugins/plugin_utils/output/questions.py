# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Ask questions in the middle of a run."""

from collections.abc import Collection

from ansible.errors import AnsiblePromptInterrupt, AnsiblePromptNoninteractive
from ansible.utils.display import Display

from .subcommands import Invocation

YES = ("y", "yes")


def choose(display: Display, question: str, answers: Collection[str]) -> str | None:
    """Return the one of the lower-case `answers` that the user types, or else None.

    Nothing is asked without a terminal or with the command's --yes, so neither gives consent.
    """
    answer = _ask(display, question)
    return answer if answer in answers else None


def is_confirmed(display: Display, question: str) -> bool:
    """Return whether the user agrees, in a terminal, to a danger that the run has found."""
    return _ask(display, f"{question} [y/N]") in YES


def is_declined(display: Display, question: str = "Continue?") -> bool:
    """Return whether the user takes back the command that they have typed.

    The command itself is the consent, so the run goes on if nothing is asked.
    """
    return _ask(display, f"{question} [y/N]") not in (None, *YES)


def yes_or_no(display: Display, question: str) -> bool | None:
    """Return the choice between two ways to go on, or None. Raises KeyboardInterrupt."""
    for _try in range(3):
        answer = _read(display, f"{question} [y/N]")
        if answer in (None, *YES, "", "n", "no"):
            return None if answer is None else answer in YES
    return None


def _ask(display: Display, question: str) -> str | None:
    """Return the answer in lower case, which is empty after Ctrl-C; None if nothing is asked."""
    try:
        return _read(display, question)
    except KeyboardInterrupt:
        return ""


def _read(display: Display, question: str) -> str | None:
    invocation = Invocation.current()
    if invocation and invocation.yes:
        return None
    try:
        answer = display.prompt_until(question)
    except AnsiblePromptNoninteractive:
        return None
    except AnsiblePromptInterrupt:
        raise KeyboardInterrupt from None
    display.display("")  # Ansible does not echo the Enter key
    return str(answer.decode(errors="replace").strip().lower())
