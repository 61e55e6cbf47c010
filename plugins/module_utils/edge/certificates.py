# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Issue the edge's certificates from a private CA, and validate user-supplied ones."""

from __future__ import annotations

import contextlib
import datetime
import ipaddress
import json
import re
import textwrap
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ..model.addresses import is_ip
from ..model.text import listed_in
from ..stackfile.route_values import typed

try:
    from cryptography import x509
    from cryptography.exceptions import InvalidSignature, UnsupportedAlgorithm
    from cryptography.hazmat.primitives import hashes, serialization
    from cryptography.hazmat.primitives.asymmetric import ec, ed448, ed25519
    from cryptography.hazmat.primitives.kdf.hkdf import HKDF
    from cryptography.x509.oid import ExtendedKeyUsageOID, NameOID

    # These key types have a built-in hash algorithm.
    EDWARDS = (ed25519.Ed25519PrivateKey, ed448.Ed448PrivateKey)
    HAS_CRYPTOGRAPHY = True
except ImportError:
    HAS_CRYPTOGRAPHY = False

# Browsers refuse server certificates that live for more than 825 days (Apple's HT210176), both the
# first and the last second included.
LIFE = datetime.timedelta(days=824)
CA_LIFE = datetime.timedelta(days=3650)
# Certificates are backdated, because a client's clock may be a little behind.
BEHIND = datetime.timedelta(hours=1)
# Top-level domains that no public CA issues for: reserved ones (IANA's special-use domain names,
# ICANN's .internal) and those that private networks commonly use.
PRIVATE_DOMAINS = (
    *("alt", "arpa", "example", "internal", "invalid", "local", "localhost", "onion", "test"),
    *("corp", "home", "intranet", "lan", "localdomain", "private"),
)
# The certificate name for clients that send no host name. No real host has it (RFC 6761).
NO_NAME = "edge.invalid"
_BORDER = re.compile(r"^-----(?:BEGIN|END) [^-]+-----$", re.MULTILINE)
_BLOCK = re.compile(r"-----BEGIN ([^-]+)-----(.*?)-----END \1-----", re.DOTALL)


class CertificateError(ValueError):
    """A certificate or key cannot be used; the message says why."""


@dataclass(frozen=True)
class Pair:
    """A private key and its certificate, followed by the issuers' chain; both are PEM."""

    key: str
    certificate: str


@dataclass(frozen=True)
class RouteNames:
    """The host names that clients request. The lookup route_names documents the fields."""

    all: list[str]
    ordered: list[str]
    signed: list[str]


def make_ca(name: str, now: datetime.datetime) -> Pair:
    """Create a private CA that can sign servers' certificates and no further CA."""
    key = ec.generate_private_key(ec.SECP256R1())
    subject = x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, name)])
    usage = {"key_cert_sign": True, "crl_sign": True}
    serial = x509.random_serial_number()
    certificate = (
        _certificate(subject, subject, key.public_key(), (now - BEHIND, now + CA_LIFE), serial)
        .add_extension(x509.BasicConstraints(ca=True, path_length=0), critical=True)
        .add_extension(_usage(usage), critical=True)
        .sign(key, hashes.SHA256())
    )
    return Pair(_key_text(key), _text(certificate))


def issue(ca: Pair, names: Sequence[str], now: datetime.datetime) -> Pair:
    """Issue a server certificate for these names and addresses.

    Every controller with the CA derives the same certificate and key until a third of the lifetime
    is left, because a controller that starts with an empty folder has no copy. Raises
    CertificateError for a CA that cannot sign.
    """
    authority = read(ca, now)
    if not _may_sign(authority):
        raise CertificateError(
            "it is not a CA's certificate, so browsers trust nothing that it signs"
        )
    signer: Any = serialization.load_pem_private_key(ca.key.encode(), None)
    begin = authority.not_valid_before_utc
    begin += (now - begin) // (LIFE * 2 / 3) * (LIFE * 2 / 3)
    life = (begin, min(begin + LIFE, authority.not_valid_after_utc))
    key, serial = _derive_key(signer, f"{begin} {' '.join(names)}")
    # A common name has 64 characters at most; browsers read only the alternative names.
    subject = x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, names[0][:64])])
    unsigned = (
        _certificate(subject, authority.subject, key.public_key(), life, serial)
        .add_extension(x509.SubjectAlternativeName([_name(n) for n in names]), critical=False)
        .add_extension(x509.BasicConstraints(ca=False, path_length=None), critical=True)
        .add_extension(_usage({"digital_signature": True}), critical=True)
        .add_extension(x509.ExtendedKeyUsage([ExtendedKeyUsageOID.SERVER_AUTH]), critical=False)
        .add_extension(
            x509.AuthorityKeyIdentifier.from_issuer_public_key(signer.public_key()), critical=False
        )
    )
    # Re-encode the chain: an inventory may have other spaces and line ends than a file.
    chain = x509.load_pem_x509_certificates(ca.certificate.encode())
    return Pair(_key_text(key), "".join(map(_text, [_sign(unsigned, signer), *chain])))


def _derive_key(signer: Any, purpose: str) -> tuple[Any, int]:
    """Derive a private key and a serial number that only the CA key's owner can compute."""
    encoding, form = serialization.Encoding.DER, serialization.PrivateFormat.PKCS8
    source = signer.private_bytes(encoding, form, serialization.NoEncryption())
    bits = HKDF(hashes.SHA256(), 52, None, purpose.encode()).derive(source)
    # Drop one bit to stay below the curve's order and the serial number limit (RFC 5280).
    number, serial = (int.from_bytes(part, "big") >> 1 for part in (bits[:32], bits[32:]))
    return ec.derive_private_key(number, ec.SECP256R1()), serial


def _sign(unsigned: Any, signer: Any) -> Any:
    """Sign deterministically (RFC 6979), so that the certificate is the same each time."""
    if isinstance(signer, ec.EllipticCurvePrivateKey):
        # This needs cryptography 45 and OpenSSL 3.2; otherwise the folder has the only copy.
        with contextlib.suppress(TypeError, UnsupportedAlgorithm):
            return unsigned.sign(signer, hashes.SHA256(), ecdsa_deterministic=True)
    return unsigned.sign(signer, None if isinstance(signer, EDWARDS) else hashes.SHA256())


def load(pair: Pair) -> Any:
    """Return the first certificate of a pair, as a x509.Certificate.

    Raises CertificateError for invalid PEM, and for a key of another certificate.
    """
    try:
        certificate = x509.load_pem_x509_certificates(pair.certificate.encode())[0]
    except ValueError as problem:
        raise CertificateError("the certificate is not PEM text") from problem
    try:
        key: Any = serialization.load_pem_private_key(pair.key.encode(), None)
    except (ValueError, TypeError) as problem:
        raise CertificateError("the key is not PEM text without a password") from problem
    if _public(key.public_key()) != _public(certificate.public_key()):
        raise CertificateError("the key belongs to another certificate")
    return certificate


def read(pair: Pair, now: datetime.datetime) -> Any:
    """Call `load`, and raise CertificateError if the certificate is not valid now."""
    certificate = load(pair)
    if now > certificate.not_valid_after_utc:
        raise CertificateError(
            f"the certificate expired on {certificate.not_valid_after_utc:%Y-%m-%d}"
        )
    if now < certificate.not_valid_before_utc:
        day = f"{certificate.not_valid_before_utc:%Y-%m-%d %H:%M}"
        raise CertificateError(
            f"the certificate is valid from {day} UTC: check the controller's clock"
        )
    return certificate


def given(certificate: str, key: str) -> Pair:
    """Return a user's pair with the line breaks that Traefik needs, which YAML may have folded.

    Well-formed PEM stays unchanged. Raises CertificateError if no other certificate of a chain has
    signed the first one.
    """
    pair = Pair(_rewrap_pem(key), _rewrap_pem(certificate))
    try:
        first, *others = x509.load_pem_x509_certificates(pair.certificate.encode())
    except ValueError as problem:
        raise CertificateError("the certificate is not PEM text") from problem
    if others and not any(_is_signed_by(first, one) for one in others):
        raise CertificateError("none of the certificates after the first one has signed it")
    return pair


def read_given(entries: Any, now: datetime.datetime) -> tuple[list[Pair], list[str]]:
    """Return (pairs, the names that they cover) for a list of {certificate, key}.

    Raises CertificateError.
    """
    if not isinstance(entries, list) or not all(isinstance(one, Mapping) for one in entries):
        raise CertificateError("it is not a list whose entries have certificate and key")
    pairs, names = [], []
    for number, entry in enumerate(entries, start=1):
        if missing := [key for key in ("certificate", "key") if not entry.get(key)]:
            raise CertificateError(f"entry {number} has no {missing[0]}")
        try:
            pairs.append(given(str(entry["certificate"]), str(entry["key"])))
            names += names_of(read(pairs[-1], now))
        except CertificateError as problem:
            raise CertificateError(f"entry {number}: {problem}") from problem
    return pairs, names


def check_covered(names: Sequence[str], hosts: Sequence[str]) -> None:
    """Raise CertificateError for a host that none of the certificates' names covers."""
    if bare := [one for one in hosts if not (one.endswith(".invalid") or covers(names, one))]:
        text = f"none is for {', '.join(bare)}, which a route names"
        raise CertificateError(f"{text}: they are for {', '.join(names)}")


def route_names(
    hosts: Sequence[str], more: Any, entries: Any, env: Mapping[str, Any], now: datetime.datetime
) -> RouteNames:
    """Decide which certificate each name gets. `hosts` are the routes', `more` is edge_names,
    `entries` edge_certificates, and `env` has the edge's variables. Raises CertificateError.

    The edge's secrets are made of these lists: another order would restart it.
    """
    unique: dict[str, str] = {}
    for name in map(str, (*hosts, *listed_in(more))):
        unique.setdefault(name.lower(), name)
    names = lacking = list(unique.values())
    if entries:
        covered = read_given(entries, now)[1]
        lacking = [name for name in map(typed, names) if not covers(covered, name)]
    if not env.get("ACME_EMAIL"):
        return RouteNames(names, lacking, names)
    ordered = acme_names(lacking, private_ca=bool(env.get("ACME_ROOT")))
    rest = [] if entries else [name for name in names if name not in ordered]
    return RouteNames(names, ordered, [NO_NAME, *rest])


def _rewrap_pem(text: str) -> str:
    """Rewrap each PEM block: BEGIN and END on their own lines, and 64 characters per line."""
    if len(_BORDER.findall(text)) == text.count("-----") // 2:
        return text
    return "".join(
        "\n".join(
            (
                f"-----BEGIN {kind}-----",
                *textwrap.wrap("".join(body.split()), 64),
                f"-----END {kind}-----",
                "",
            )
        )
        for kind, body in _BLOCK.findall(text)
    )


def _is_signed_by(certificate: Any, by: Any) -> bool:
    try:
        certificate.verify_directly_issued_by(by)
    except (ValueError, TypeError, InvalidSignature):
        return False
    return True


def _may_sign(certificate: Any) -> bool:
    try:
        found = certificate.extensions.get_extension_for_class(x509.BasicConstraints)
    except x509.ExtensionNotFound:
        return False
    return bool(found.value.ca)


def names_of(certificate: Any) -> list[str]:
    """Return the names and addresses that a x509.Certificate is for."""
    try:
        found = certificate.extensions.get_extension_for_class(x509.SubjectAlternativeName)
    except x509.ExtensionNotFound:
        return []
    return [
        str(one.value) for one in found.value if isinstance(one, (x509.DNSName, x509.IPAddress))
    ]


def is_due(certificate: Any, names: Sequence[str], now: datetime.datetime) -> bool:
    """Return whether a certificate has other names, or under a third of its lifetime left."""
    begin, end = certificate.not_valid_before_utc, certificate.not_valid_after_utc
    return set(names_of(certificate)) != set(names) or end - now < (end - begin) / 3


def covers(names: Sequence[str], host: str) -> bool:
    """Whether a certificate for these names is right for a host (RFC 6125: one * for one label)."""
    wildcard = "*." + host.partition(".")[2]
    return host.lower() in [n.lower() for n in names] or wildcard.lower() in [
        n.lower() for n in names
    ]


def acme_names(names: Sequence[str], private_ca: bool = False) -> list[str]:
    """Return the names for ACME: no IP address, and private names only with a private CA."""

    def is_public(name: str) -> bool:
        rest, _dot, top = name.lower().rstrip(".").rpartition(".")
        return bool(rest) and top not in PRIVATE_DOMAINS

    hosts = [name for name in names if not is_ip(name.strip("[]"))]
    return [name for name in hosts if private_ca or is_public(name)]


def for_traefik(pairs: Sequence[Pair]) -> str:
    """Return a configuration for Traefik's file provider; the first pair is the default.

    Traefik accepts PEM text in place of a path.
    """
    certificates = [{"certFile": pair.certificate, "keyFile": pair.key} for pair in pairs]
    stores = {"default": {"defaultCertificate": certificates[0]}}
    return json.dumps({"tls": {"certificates": certificates, "stores": stores}}) + "\n"


def served(text: str) -> list[str]:
    """Return the names of the certificates in a result of `for_traefik`; none for other texts."""
    try:
        pems = [one["certFile"].encode() for one in json.loads(text)["tls"]["certificates"]]
        found = [x509.load_pem_x509_certificates(pem)[0] for pem in pems]
    except (ValueError, LookupError, TypeError, AttributeError):
        return []
    return list(dict.fromkeys(name for one in found for name in names_of(one)))


def _name(text: str) -> Any:
    """Return a subject alternative name; browsers match an IP address only to IP entries."""
    with contextlib.suppress(ValueError):
        return x509.IPAddress(ipaddress.ip_address(text))
    return x509.DNSName(text)


def _certificate(
    subject: Any,
    issuer: Any,
    key: Any,
    life: tuple[datetime.datetime, datetime.datetime],
    serial: int,
) -> Any:
    begin, end = life
    return (
        x509.CertificateBuilder()
        .subject_name(subject)
        .issuer_name(issuer)
        .public_key(key)
        .serial_number(serial)
        .not_valid_before(begin)
        .not_valid_after(end)
        .add_extension(x509.SubjectKeyIdentifier.from_public_key(key), critical=False)
    )


def _usage(wanted: dict[str, bool]) -> Any:
    options = (
        *("digital_signature", "content_commitment", "key_encipherment", "data_encipherment"),
        *("key_agreement", "key_cert_sign", "crl_sign", "encipher_only", "decipher_only"),
    )
    return x509.KeyUsage(**{name: wanted.get(name, False) for name in options})


def _public(key: Any) -> bytes:
    encoding, form = serialization.Encoding.DER, serialization.PublicFormat.SubjectPublicKeyInfo
    return bytes(key.public_bytes(encoding, form))


def _text(certificate: Any) -> str:
    return str(certificate.public_bytes(serialization.Encoding.PEM).decode())


def _key_text(key: Any) -> str:
    return str(
        key.private_bytes(
            serialization.Encoding.PEM,
            serialization.PrivateFormat.PKCS8,
            serialization.NoEncryption(),
        ).decode()
    )
