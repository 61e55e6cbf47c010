# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Give a stack's databases new passwords in the vault, and release them in a further run."""

from collections.abc import Mapping
from functools import partial

from ansible.errors import AnsibleError

from ...module_utils.engine.signatures import CallError
from ...module_utils.model.check_names import rejections
from ..env import password_rotation, stack_vault
from ..output import printing
from ..preflight import stale_clone
from ..preflight.context import Context
from ..release.database_passwords import CHANGE
from ..release.further_run import FurtherRun
from ..runtime.controller_calls import Controller
from .env_files import Editor


def rotate(controller: Controller, *, service: str = "") -> Mapping[str, object]:
    """Store the passwords before the server gets them, so that no interruption loses one.

    Without `service`, all databases get new ones.
    """
    context = Context.of(controller)
    stack, show = context.run.stack, partial(printing.say, controller.display)
    if not context.values["__stack_running"].get("current"):
        text = f"{stack} has no good release. Set its first passwords with `env set`."
        raise CallError(text)
    # The release would be rejected only after the vault has changed.
    if stale := list(filter(None, stale_clone.findings(controller.display, context, True))):
        raise CallError(*rejections(stale_clone.CHECK, stale))
    try:
        editor = Editor(controller, controller.templar, controller.variables)
        with stack_vault.locked(editor.vault.stored.root):
            change, accounts = password_rotation.plan(editor.stack.values, service)
            names = ", ".join(f"{account.user} of {account.service}" for account in accounts)
            if controller.check_mode:
                text = f"Would give {names} a new password, and release the values of {stack}."
                return {**show(text), "changed": True}
            lines = editor.write(change.texts)
    except AnsibleError as problem:
        raise CallError(problem.message) from None
    except (OSError, ValueError) as problem:
        raise CallError(str(problem)) from None
    commit = f"Commit and push {editor.vault.stored.key(editor.vault.path)}."
    resume = f"{CHANGE.format(stack)} -e values_only=true"
    show(
        [
            *lines,
            f"The vault has a new password for {names}. After an interruption, run: {resume}",
        ]
    )
    for warning in change.warnings:
        controller.display.warning(warning)
    asked = {"stack": stack, "values_only": "true", "change_password": "true"}
    quoted = partial(show, quoted=True)
    if FurtherRun("rolling_update", context.values, asked, own=["service"]).succeeds(quoted):
        return {**show(commit), "changed": True}
    text = f"The release has failed, and the vault keeps the new password. {commit}"
    raise CallError(text, f"Fix the cause above, and run: {resume}")


CALLS = (rotate,)
