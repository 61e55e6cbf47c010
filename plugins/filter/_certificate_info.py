# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The filter _certificate_info."""

DOCUMENTATION = r"""
name: _certificate_info
short_description: "[PRIVATE] A PEM certificate's C(subject_alt_name) and C(not_after)"
description:
  - The filter of community.crypto uses DSA for any certificate. Ansible would print the warning
    of cryptography about that in every task.
"""

from collections.abc import Callable
from typing import Any


def certificate_info(pem: str) -> dict[str, Any]:
    """Return the host names and the expiry of the first certificate. Raises ValueError."""
    from cryptography import x509  # Ansible loads all filters in every run

    certificate = x509.load_pem_x509_certificate(pem.encode())
    names = [
        f"DNS:{name}"
        for extension in certificate.extensions
        if isinstance(extension.value, x509.SubjectAlternativeName)
        for name in extension.value.get_values_for_type(x509.DNSName)
    ]
    expiry = certificate.not_valid_after_utc.strftime("%Y%m%d%H%M%SZ")
    return {"subject_alt_name": names, "not_after": expiry}


class FilterModule:
    def filters(self) -> dict[str, Callable[..., dict[str, Any]]]:
        return {"_certificate_info": certificate_info}
