# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Give the accounts of a stack's databases new random passwords in its values."""

import secrets
from collections.abc import Iterator

from .changes import Change, Texts, Values
from .database_accounts import Account, contradictions, renewals

BY_HAND = (
    "Write a new password there, and into each value that has the old one. Then run: "
    "ansible-playbook playbooks/rolling_update.yml -e change_password=true"
)


def plan(values: Values, service: str) -> tuple[Change, list[Account]]:
    """Return the change for one service or for all, and its accounts. Raises ValueError."""
    if findings := values.plain.read.findings:
        raise ValueError("\n".join(map(str, findings)))
    before = values.accounts()
    chosen = [one for one in before if service in ("", one.service)]
    if not chosen:
        where = f"The service {service} is" if service else f"{values.stack} has"
        raise ValueError(f"{where} no PostgreSQL, MariaDB or MySQL with a password in a variable.")
    changed, texts = values, dict[str, str]()
    # Equal passwords stay equal, because a value does not show which account it belongs to.
    fresh = {one.password: secrets.token_hex(16) for one in chosen}
    for account in chosen:
        if _password(changed, account, {}) == account.password:
            texts |= _assigned(changed, account, fresh[account.password])
            changed = values.with_texts(texts)
    changes = renewals(before, changed.accounts())
    texts = values.followed(texts)
    document, contents = values.rendered(texts)
    left = [place for one in changes for place in one.left_in(document, contents)]
    left += [place for one in changes for place in contradictions(one.account, document, contents)]
    if left:
        places = ", ".join(dict.fromkeys(left))
        raise ValueError(f"This command cannot change the password in {places}. {BY_HAND}")
    if values.needs_whole_release(texts):
        raise ValueError(f"The password is also in a build or in the stack's structure. {BY_HAND}")
    return values.checked(texts), [one.account for one in changes]


def _password(values: Values, account: Account, texts: Texts) -> str | None:
    return next((one.password for one in values.accounts(texts) if one.key == account.key), None)


def _assigned(values: Values, account: Account, password: str) -> Texts:
    """Return the texts with which the server gets this password."""
    for texts in _attempts(values, account, password) if account.password else ():
        if _password(values, account, texts) == password:
            return texts
    raise ValueError(
        f"{account.service} does not get the password of {account.user} from an env file or a "
        f"secret's file, but from a Compose file, the inventory or Swarm. {BY_HAND}"
    )


def _attempts(values: Values, account: Account, password: str) -> Iterator[Texts]:
    """Yield the texts for each file and variable that the account's password may come from."""
    old = account.password or ""
    for key, text in values.readable_texts().items():
        if not values.files[key].format.has_variables and text.rstrip("\n") == old:
            yield {key: password + text[len(old) :]}
    for name in values.origins(account.service, old):
        yield values.assigned(name, old, password)
