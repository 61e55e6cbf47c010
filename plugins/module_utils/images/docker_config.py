# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Read and override the logins in the Docker client's configuration on a host."""

from __future__ import annotations

import base64
import json
import os
import tempfile
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..engine import commands
from ..model.references import login_key


def ask_helper(module: AnsibleModule, program: str, registry: str) -> Mapping[str, Any] | None:
    """Return a registry's login from a Docker credential helper, or None if it has none."""
    path = module.get_bin_path(f"docker-credential-{program}")
    if not path:
        return None
    rc, output, _err = commands.run([path, "get"], registry)
    try:
        known = json.loads(output) if rc == 0 else None
    except ValueError:
        return None
    return known if isinstance(known, dict) else None


def config_path() -> Path:
    """Return the path of Docker's config.json."""
    return Path("~/.docker/config.json").expanduser()


def read_config(module: AnsibleModule) -> dict[str, Any]:
    """The config.json of the user who runs the module, empty when there is none."""
    path = config_path()
    try:
        config = json.loads(path.read_text(encoding="utf-8"))
    except FileNotFoundError:
        return {}
    except (OSError, ValueError) as error:
        module.fail_json(msg=f"{path} cannot be used: {error}. Repair it, or log in again.")
    return config if isinstance(config, dict) else {}


def with_login(config: Mapping[str, Any], login: Mapping[str, str]) -> dict[str, Any]:
    """A config.json with {address, username, password} in place of its login for that registry."""
    key = login_key(login["address"])
    auth = base64.b64encode(f"{login['username']}:{login['password']}".encode()).decode()
    result = {**config, "auths": {**(config.get("auths") or {}), key: {"auth": auth}}}
    if config.get("credsStore") or config.get("credHelpers"):
        # An empty helper makes Docker read this registry's login from the file.
        result["credHelpers"] = {**(config.get("credHelpers") or {}), key: ""}
    return result


@contextmanager
def other_login(module: AnsibleModule, login: Mapping[str, str] | None) -> Iterator[None]:
    """Make the Docker commands of this block use a login that is not stored.

    Deployed services get the stored login, so a short-lived token must not be stored.
    """
    if not login:
        yield
        return
    config, before = with_login(read_config(module), login), dict(os.environ)
    with tempfile.TemporaryDirectory(dir=module.tmpdir) as folder:
        # Plugins, contexts and builders stay those of the user.
        for entry in Path("~/.docker").expanduser().glob("*"):
            if entry.is_dir():
                Path(folder, entry.name).symlink_to(entry)
        Path(folder, "config.json").write_text(json.dumps(config), encoding="utf-8")
        os.environ["DOCKER_CONFIG"] = folder
        try:
            yield
        finally:
            del os.environ["DOCKER_CONFIG"]
            os.environ.update(before)
