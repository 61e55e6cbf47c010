# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The program of a further run: ansible-playbook, with the passwords of the run that starts it.

Its arguments are a whole command line of ansible-playbook, and its input is the JSON of
`_compat.run_passwords`. It reads no password from elsewhere: it has no terminal for a prompt, and a
pipe such as `--become-password-file -` can be read only once.
"""

import json
import os
import sys
from typing import Any


def main() -> None:
    # Ansible looks for its answer to SSH's prompt beside the program that sys.argv names.
    del sys.argv[0]
    # Importing ansible.cli sets a process up, so it has to be first, and only a program may do it.
    from ansible.cli import CLI, playbook
    from ansible.module_utils.secrets import register_secret
    from ansible.parsing.vault import VaultSecret, VaultSecretsContext

    passwords = json.load(sys.stdin)
    ssh, become, vault = passwords["ssh"], passwords["become"], passwords["vault"]
    for text in filter(None, [ssh, become, *(text for _label, text in vault)]):
        register_secret(text)

    def setup_vault_secrets(_loader: object, **_options: object) -> list[tuple[str, Any]]:
        secrets = [(label, VaultSecret(os.fsencode(text))) for label, text in vault]
        VaultSecretsContext.initialize(VaultSecretsContext(secrets))
        return secrets

    CLI.ask_passwords = staticmethod(lambda: (ssh, become))
    if vault:  # otherwise the first run may have created the project's password since
        CLI.setup_vault_secrets = staticmethod(setup_vault_secrets)
    playbook.main()


if __name__ == "__main__":
    main()
