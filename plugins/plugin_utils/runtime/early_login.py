# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Log in to the nodes while preflight reads the stack, so that the first module finds SSH open.

The login is Ansible's own ssh command, and only one that has reached its node before. It asks
nothing: Ansible's first call repeats a login that needs an answer, and prompts then.
"""

import fcntl
import hashlib
import os
import subprocess
from collections.abc import Iterable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from ansible import constants
from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase

from .. import _compat
from ..controller_cache import cache_folder

# ssh takes an option's first value. A node that has gone down must not delay the run twice.
STRICTER = ("-oBatchMode=yes", "-oStrictHostKeyChecking=yes", "-oConnectTimeout=2")
# The ssh of a bastion gets no options, but it inherits these.
NO_PROMPT = {
    "SSH_ASKPASS": str(Path(__file__).with_name("no-prompt")),
    "SSH_ASKPASS_REQUIRE": "force",
}


def _login_file(node: str) -> Path:
    """Return the run's file that names a node's mark of success. The login holds its lock."""
    return Path(constants.DEFAULT_LOCAL_TMP, f"monsterstack-login-{node.replace('/', '-')}")


def start(action: ActionBase, nodes: Iterable[str]) -> None:
    """Start the logins, and return at once."""
    for node in nodes:
        # A node with invalid connection settings gets no login here. Preflight reports them later.
        with suppress(AnsibleError, OSError, ValueError):
            if command := _compat.shared_ssh_command(action, node):
                _log_in(node, command)


def _log_in(node: str, command: list[bytes]) -> None:
    name = hashlib.sha256(repr((os.getcwd(), command)).encode()).hexdigest()
    mark = Path(cache_folder("logins"), name)
    with _login_file(node).open("x", encoding="utf-8") as file:
        print(mark, end="", file=file, flush=True)
        if mark.exists():
            fcntl.flock(file, fcntl.LOCK_EX)
            # ssh closes other descriptors, and a shared connection's master drops its input.
            subprocess.Popen(
                [command[0], *STRICTER, *command[1:], "true"],
                env=os.environ | NO_PROMPT,
                stdin=file,
                stdout=subprocess.DEVNULL,
                stderr=subprocess.DEVNULL,
                start_new_session=True,
            )


@contextmanager
def first_call(node: str) -> Iterator[None]:
    """Wait for the node's login, so that there is only one. Note whether the block reaches it."""
    mark = None
    with suppress(OSError), _login_file(node).open(encoding="utf-8") as file:
        fcntl.flock(file, fcntl.LOCK_SH)
        mark = Path(file.read())
        _login_file(node).unlink()
        mark.unlink(missing_ok=True)
    yield
    if mark and mark.is_absolute():
        with suppress(OSError):  # the home folder may be read-only
            mark.parent.mkdir(0o700, parents=True, exist_ok=True)
            mark.touch()
