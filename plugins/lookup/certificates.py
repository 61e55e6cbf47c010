# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The certificates that the stack `edge` serves: user-supplied, or from a private CA."""

DOCUMENTATION = r"""
name: certificates
author: The monsterstack.swarm contributors (@monsterstack)
version_added: 0.1.0
short_description: Certificates and keys as a file for Traefik
description:
  - Takes the certificates that are given, after a check that each has its key and is valid today.
  - Where none is given, a private CA signs one for all names. The CA is made once, in a folder of
    the controller. The certificate is made anew when the names change or less than a third of its
    life is left.
  - In check mode nothing is stored.
requirements:
  - cryptography
options:
  _terms:
    description: Names that clients use. V(*.example.com) stands for all that have one part more.
    type: list
    elements: str
    required: true
  authority:
    description:
      - Gives what visitors have to trust instead, certificates without a key. None is made for
        that, so the text is empty on a controller that has no CA.
    type: bool
    default: false
  folder:
    description: The folder on the controller for C(edge_ca.pem), C(edge.pem) and their keys.
    type: path
    required: true
  given:
    description:
      - A list of certificates with what signed them behind each, and their keys, as PEM texts,
        C({certificate, key}).
    type: raw  # Ansible would print a key that is in no list
    default: []
  judge:
    description:
      - Gives what is wrong with the given ones instead, in words, or an empty text. Where none is
        given, that is said of the private CA.
    type: bool
    default: false
  lacking:
    description: Gives the names that none of the given ones is for instead, with a blank between.
    type: bool
    default: false
  ca_key:
    description: The private CA's key as a PEM text, instead of the file.
    type: str
    default: ''
  ca_certificate:
    description: The private CA's certificate as a PEM text, instead of the file.
    type: str
    default: ''
  running:
    description:
      - Names of the secrets that a running edge has. Where there are some and this controller has
        no CA, none is made, since browsers trust the other one. An edge that serves your own
        certificates is the exception.
    type: list
    elements: str
    default: []
"""

EXAMPLES = r"""
- name: Certificates for the edge
  ansible.builtin.set_fact:
    my_certificates: "{{ lookup('monsterstack.swarm.certificates', 'shop.example.com',
      folder='credentials/lab') }}"
  no_log: true
"""

RETURN = r"""
_raw:
  description: One text. It has keys in it, unless O(authority=true) or O(judge=true).
  type: list
  elements: str
"""

import contextlib
import datetime
import fcntl
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.lookup import LookupBase

from ..module_utils.backup.archive import lacking
from ..module_utils.edge import certificates
from ..module_utils.edge.certificates import CertificateError, Pair
from ..module_utils.engine.private_files import private, write
from ..module_utils.stackfile.route_values import typed
from ..plugin_utils.preflight.context import Context
from ..plugin_utils.runtime import ignored_folders

CA = "edge_ca"
SERVER = "edge"


class LookupModule(LookupBase):
    """See DOCUMENTATION."""

    def run(
        self, terms: Sequence[str], variables: Mapping[str, Any] | None = None, **kwargs: Any
    ) -> list[str]:
        """Return one text. Raises AnsibleError for a certificate that browsers would reject."""
        if not certificates.HAS_CRYPTOGRAPHY:
            raise AnsibleError(lacking("certificates", "cryptography"))
        self.set_options(var_options=variables, direct=kwargs)
        self._variables = variables or {}
        self._dry = bool(self._variables.get("ansible_check_mode"))
        self._now = datetime.datetime.now(datetime.UTC)
        terms = [typed(str(name)) for name in terms]
        if self.get_option("given"):
            return [self._given(terms)]
        if self.get_option("judge"):
            return [self._ca_error()]
        if self.get_option("authority"):
            known = self._known_ca()
            return [known.certificate if known else ""]
        with self._folder_lock():
            return [self._from_private_ca(terms)]

    def _given(self, terms: Sequence[str]) -> str:
        """Return the result for user-supplied certificates; with `judge`, only their error."""
        judge = self.get_option("judge")
        try:
            pairs, every = certificates.read_given(self.get_option("given"), self._now)
            if self.get_option("authority"):
                # Trust these certificates themselves: their issuer may be a company's own CA.
                return "".join(pair.certificate for pair in pairs)
            if self.get_option("lacking"):
                return " ".join(name for name in terms if not certificates.covers(every, name))
            certificates.check_covered(every, terms)
        except CertificateError as problem:
            if judge:
                return str(problem)
            raise AnsibleError(f"edge_certificates: {problem}.") from problem
        return "" if judge else certificates.for_traefik(pairs)

    def _ca_error(self) -> str:
        """Return the error in the inventory's CA, or an empty string."""
        ca = Pair(self.get_option("ca_key"), self.get_option("ca_certificate"))
        try:
            certificates.issue(ca, [certificates.NO_NAME], self._now)
        except CertificateError as problem:
            return str(problem)
        return ""

    def _from_private_ca(self, terms: Sequence[str]) -> str:
        """Return Traefik's configuration with a certificate from the private CA."""
        if not terms:
            raise AnsibleError(
                "edge: no name is known to make a certificate for. Write the names that clients "
                "use to edge_names in the inventory, or give a stack a route."
            )
        return certificates.for_traefik([self._own(terms)])

    @contextlib.contextmanager
    def _folder_lock(self) -> Iterator[None]:
        """Lock the folder, so that parallel releases of stacks create only one CA."""
        folder = Path(self.get_option("folder"))
        if self._dry:
            yield
            return
        ignored_folders.ensure(folder)
        with open(folder / f".{CA}.lock", "w", encoding="ascii", opener=private) as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            yield

    def _own(self, names: Sequence[str]) -> Pair:
        """Return the stored certificate if it is still good, or else issue a new one."""
        ca = self._ca()
        folder = Path(self.get_option("folder"))
        if pair := self._load(folder, SERVER):
            try:
                current = certificates.read(pair, self._now)
                signed = pair.certificate.strip().endswith(ca.certificate.strip())
                if signed and not certificates.is_due(current, names, self._now):
                    return pair
            except CertificateError:
                pass  # it expired or a file is damaged, so issue a new one
        try:
            pair = certificates.issue(ca, names, self._now)
        except CertificateError as problem:
            if ca.certificate == self.get_option("ca_certificate"):
                raise AnsibleError(f"edge_ca_certificate: {problem}.") from problem
            text = f"{folder / CA}.pem: {problem}. Bring the private CA from a backup, or remove"
            raise AnsibleError(f"{text} {CA}.pem and {CA}.key for a new one.") from problem
        return self._store(folder, SERVER, pair)

    def _known_ca(self) -> Pair | None:
        given = Pair(self.get_option("ca_key"), self.get_option("ca_certificate"))
        if given.key and given.certificate:
            return given
        return self._load(Path(self.get_option("folder")), CA)

    def _ca(self) -> Pair:
        if pair := self._known_ca():
            return pair
        folder = Path(self.get_option("folder"))
        if self.get_option("running") and not self._serves_own():
            raise AnsibleError(
                "edge: browsers trust a private CA that the controller does not have. Bring "
                f"{CA}.key and {CA}.pem from the controller that has them to {folder}, or give "
                "them in the inventory (edge_ca_key, edge_ca_certificate). If they are "
                "permanently lost: -e new_credentials=true makes a new CA, which every browser "
                "must then trust."
            )
        return self._store(folder, CA, certificates.make_ca("CA of the edge", self._now))

    def _serves_own(self) -> bool:
        """Return whether the running edge has the user's certificates."""
        hosts = Context(self._loader, self._templar, self._variables).hosts
        return bool(hosts.facts(hosts.primary).get("edge", {}).get("is_given"))

    def _load(self, folder: Path, name: str) -> Pair | None:
        try:
            return Pair(*((folder / f"{name}.{end}").read_text("utf-8") for end in ("key", "pem")))
        except FileNotFoundError:
            return None
        except (OSError, UnicodeDecodeError) as problem:
            raise AnsibleError(f"{folder / name}: it cannot be read: {problem}.") from problem

    def _store(self, folder: Path, name: str, pair: Pair) -> Pair:
        if not self._dry:
            write(folder / f"{name}.key", pair.key)
            write(folder / f"{name}.pem", pair.certificate)
        return pair
