# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Tell each build which of this run's secrets lie in its context."""

import os
from collections.abc import Mapping, Sequence
from typing import Any

from ansible import constants

from ...module_utils.images.context_secrets import within
from ...module_utils.model.run import RunContext, path_of
from .. import _compat


def paths(run: RunContext) -> list[str]:
    """Return the files and folders with the run's passwords, keys and archives."""
    identities = [*(_compat.cli_option("vault_ids") or ()), *constants.DEFAULT_VAULT_IDENTITY_LIST]
    sources = [str(identity).split("@", 1)[-1] for identity in identities]
    options = ("private_key_file", "become_password_file", "connection_password_file")
    found = [
        constants.DEFAULT_VAULT_PASSWORD_FILE,
        *(_compat.cli_option("vault_password_files") or ()),
        *(source for source in sources if source != "prompt"),
        *(_compat.cli_option(option) for option in options),
        *(run.folders.credentials, run.folders.own_credentials, run.folders.earlier_credentials),
        *(run.folders.backups, run.backup_identity_file, run.backup_key_file),
    ]
    return [path_of(run.here, path) for path in found if path]


def guarded(
    builds: Mapping[str, Any], folder: str, run: RunContext, more: Sequence[str] = ()
) -> dict[str, Any]:
    """Return the builds of the stack in `folder`, with `withheld` where a context has secrets.

    `more` are further paths to withhold.
    """
    result = dict(builds)
    for name, build in builds.items():
        # A relative context starts where images_sources_dir does in playbooks/release.yml.
        context = os.path.join(folder, "../..", str(build.get("context", "")))
        if withheld := within(context, [*paths(run), *more]):
            result[name] = {**build, "withheld": sorted({*withheld, *build.get("withheld", ())})}
    return result
