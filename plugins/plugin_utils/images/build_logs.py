# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Mask a build's log like a task's. BuildKit expands the arguments in the titles of its steps."""

import base64
import re
from collections.abc import Collection, Iterable

from ...module_utils.images.supply_order import Order
from ...module_utils.model.redaction import masked_lines

_LACKS_GIT = re.compile(r"not a git repository|setuptools.scm was unable|\.git\b.*not found", re.I)
SEND_GIT = "The build had no .git folder. To send it, add the line `!.git` to .dockerignore."


def masked_log(log: str, order: Order) -> str:
    """Return a builder's log without the order's build arguments, secrets and passwords."""
    arguments = [plan["args"] for plan in order.plans]
    arguments += [build["bake"]["target"].get("args", {}) for build in order.builds]
    variables = [f"{name}={value}" for args in arguments for name, value in args.items()]
    files = [text for attached in order.attachments.values() for text in attached.files.values()]
    secrets = [base64.b64decode(text).decode("utf-8", "replace") for text in files]
    secrets += [login.get("password", "") for login in (*order.logins, order.push_login)]
    return masked_lines([log], variables, secrets)[0]


def remedies(log: str, contexts: Iterable[Collection[str]]) -> list[str]:
    """Return the advice for a failed build. `contexts` have the paths that were sent."""
    is_left_out = any(".git" not in paths for paths in contexts)
    return [SEND_GIT] if is_left_out and _LACKS_GIT.search(log) else []
