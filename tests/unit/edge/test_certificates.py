"""Certificates of the private CA and given ones, read back by OpenSSL as a browser would."""

import datetime
import json
import ssl
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

from ansible_collections.monsterstack.swarm.plugins.module_utils.edge import certificates
from ansible_collections.monsterstack.swarm.plugins.module_utils.edge.certificates import (
    CertificateError,
    Pair,
)
from ansible_collections.monsterstack.swarm.plugins.module_utils.engine.secure import Ways
from ansible_collections.monsterstack.swarm.plugins.module_utils.probe import sender as probe
from ansible_collections.monsterstack.swarm.plugins.module_utils.probe.sender import Shot
from tests.unit.playing import ansible_playbook

NOW = datetime.datetime.now(datetime.UTC)
NAMES = ["shop.example.com", "*.preview.example.com"]
CA = certificates.make_ca("CA of a test", NOW)
SERVER = certificates.issue(CA, NAMES, NOW)


def shaken(server: Pair, ca: Pair, name: str, folder: Path) -> None:
    """A handshake in memory. Raises ssl.SSLError where the client does not trust the server."""
    for file, text in (("key", server.key), ("pem", server.certificate)):
        (folder / file).write_text(text)
    there = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    there.load_cert_chain(folder / "pem", folder / "key")
    here = ssl.create_default_context(cadata=ca.certificate)
    to_client, to_server = ssl.MemoryBIO(), ssl.MemoryBIO()
    client = here.wrap_bio(to_client, to_server, server_hostname=name)
    other = there.wrap_bio(to_server, to_client, server_side=True)
    for _round in range(4):
        for side in (client, other):
            try:
                side.do_handshake()
            except ssl.SSLWantReadError:
                continue


def test_a_client_trusts_a_certificate_only_for_its_names_and_its_ca(tmp_path: Path) -> None:
    for name in ("shop.example.com", "pr-12.preview.example.com"):
        shaken(SERVER, CA, name, tmp_path)
        assert certificates.covers(NAMES, name)
    with pytest.raises(ssl.SSLCertVerificationError, match="not valid for"):
        shaken(SERVER, CA, "other.example.com", tmp_path)
    assert not certificates.covers(NAMES, "other.example.com")
    with pytest.raises(ssl.SSLCertVerificationError):
        shaken(SERVER, certificates.make_ca("another", NOW), "shop.example.com", tmp_path)


def test_a_certificate_can_be_issued_for_ip_addresses(tmp_path: Path) -> None:
    server = certificates.issue(CA, ["192.0.2.10", "2001:db8::1"], NOW)
    shaken(server, CA, "192.0.2.10", tmp_path)
    shaken(server, CA, "2001:db8::1", tmp_path)
    current = certificates.read(server, NOW)
    assert not certificates.is_due(current, ["2001:db8::1", "192.0.2.10"], NOW)


OTHER = certificates.issue(CA, ["other.example.com"], NOW)
WRONG = {
    "another's key": (Pair(OTHER.key, SERVER.certificate), NOW, "the key belongs to another"),
    "no certificate": (Pair(SERVER.key, "none"), NOW, "the certificate is not PEM"),
    "no key": (Pair("none", SERVER.certificate), NOW, "the key is not PEM"),
    "too late": (SERVER, NOW + datetime.timedelta(days=900), "expired on"),
    "too early": (SERVER, NOW - datetime.timedelta(days=1), "the controller's clock"),
}


@pytest.mark.parametrize(("pair", "now", "text"), WRONG.values(), ids=WRONG)
def test_a_mismatched_malformed_or_expired_certificate_is_rejected(
    pair: Pair, now: datetime.datetime, text: str
) -> None:
    with pytest.raises(CertificateError, match=text):
        certificates.read(pair, now)


def looked_up(tmp_path: Path, options: str, **values: Any) -> str:
    """What a run prints of this lookup, or its refusal."""
    (tmp_path / "values.yml").write_text(json.dumps(values))
    lookup = f"lookup('monsterstack.swarm.certificates', {options})"
    play = {"hosts": "localhost", "gather_facts": False, "tasks": []}
    play["tasks"] = [{"ansible.builtin.debug": {"msg": f"<{{{{ {lookup} }}}}>"}}]
    (tmp_path / "play.yml").write_text(json.dumps([play]))
    done = ansible_playbook("-e", f"@{tmp_path}/values.yml", tmp_path / "play.yml")
    return " ".join(done.stdout.split())


def test_the_ca_lookup_works_without_credentials_and_creates_none(tmp_path: Path) -> None:
    """A controller without the CA's files can still restart a stack: the lookup returns nothing."""
    where = tmp_path / "credentials"
    options = "authority=true, folder=folder, running=['edge_certificates_1']"
    assert "<>" in looked_up(tmp_path, options, folder=str(where))
    assert not where.exists()
    where.mkdir()
    (where / "edge_ca.key").write_text(CA.key)
    (where / "edge_ca.pem").write_text(CA.certificate)
    assert "BEGIN CERTIFICATE" in looked_up(tmp_path, options, folder=str(where))


def test_controllers_with_the_same_ca_issue_the_same_certificate(tmp_path: Path) -> None:
    """The certificate is deterministic, so two controllers do not undo each other's release."""
    options = "'shop.example.com', folder=folder, ca_key=key, ca_certificate=pem"
    texts = [
        looked_up(tmp_path, options, folder=str(tmp_path / one), key=CA.key, pem=pem)
        for one, pem in (("a", CA.certificate), ("b", CA.certificate.strip()))
    ]
    assert "BEGIN" in texts[0]
    assert texts[0] == texts[1]


def test_a_certificate_changes_only_when_renewal_is_due_or_names_change() -> None:
    later = [NOW + datetime.timedelta(days=days) for days in (1, 540, 560)]
    made = [certificates.issue(CA, NAMES, now) for now in later]
    assert SERVER == made[0] == made[1] != made[2]
    assert made[2].key not in (SERVER.key, certificates.issue(CA, NAMES[:1], NOW).key)
    assert SERVER.key != OTHER.key
    current = certificates.read(made[2], later[2])
    assert not certificates.is_due(current, NAMES, later[2])


def test_supplied_certificates_must_cover_every_route(tmp_path: Path) -> None:
    given = [{"certificate": SERVER.certificate, "key": SERVER.key}]

    def look_up(*names: str) -> str:
        """What the stack edge would show, or the refusal."""
        words = ", ".join(map(repr, names))
        return looked_up(tmp_path, f"{words}, folder='.', given=given", given=given)

    assert "BEGIN" in look_up("shop.example.com", "pr-1.preview.example.com")
    assert "BEGIN" in look_up("edge.invalid")  # where ACME brings the others
    said = look_up("shop.example.com", "blog.example.com")
    assert "edge_certificates: none is for blog.example.com, which" in said
    assert "they are for shop.example.com, *.preview.example.com" in said


def test_renewal_is_due_late_in_the_lifetime_or_for_a_new_name() -> None:
    current = certificates.read(SERVER, NOW)
    assert not certificates.is_due(current, NAMES, NOW + datetime.timedelta(days=540))
    assert certificates.is_due(current, NAMES, NOW + datetime.timedelta(days=560))
    assert certificates.is_due(current, [*NAMES, "new.example.com"], NOW)


def test_the_first_certificate_is_the_default_of_traefik() -> None:
    tls = json.loads(certificates.for_traefik([SERVER, OTHER]))["tls"]
    assert [one["keyFile"] for one in tls["certificates"]] == [SERVER.key, OTHER.key]
    assert tls["stores"]["default"]["defaultCertificate"]["certFile"] == SERVER.certificate


def company(names: list[str]) -> Pair:
    """A certificate and what signed it, without the root; neither says which key signed it."""
    keys = {name: ec.generate_private_key(ec.SECP256R1()) for name in ("web", "issuer", "root")}
    who = {name: x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, name)]) for name in keys}
    text = ""
    for name, signer in (("web", "issuer"), ("issuer", "root")):
        one = x509.CertificateBuilder(
            who[signer], who[name], keys[name].public_key(), x509.random_serial_number()
        )
        one = one.not_valid_before(NOW - datetime.timedelta(hours=1))
        one = one.not_valid_after(NOW + datetime.timedelta(days=9))
        one = one.add_extension(x509.BasicConstraints(name != "web", None), critical=True)
        one = one.add_extension(
            x509.SubjectAlternativeName(list(map(x509.DNSName, names))), critical=False
        )
        signed = one.sign(keys[signer], hashes.SHA256())
        text += signed.public_bytes(serialization.Encoding.PEM).decode()
    private = keys["web"].private_bytes(
        serialization.Encoding.PEM,
        serialization.PrivateFormat.PKCS8,
        serialization.NoEncryption(),
    )
    return Pair(private.decode(), text)


@pytest.mark.parametrize("server", [SERVER, company(NAMES)], ids=["ours", "given"])
def test_the_https_probe_detects_a_wrong_certificate(tmp_path: Path, server: Pair) -> None:
    (tmp_path / "key").write_text(server.key)
    (tmp_path / "pem").write_text(server.certificate)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(tmp_path / "pem", tmp_path / "key")
    asked: list[str] = []

    class Page(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            asked.append(self.headers["Host"])
            self.send_response(200)
            self.send_header("Content-Length", "0")
            self.end_headers()

        def log_message(self, *_args: object) -> None:
            """Quiet."""

    # What is given for browsers is what the probe trusts.
    with ThreadingHTTPServer(("127.0.0.1", 0), Page) as web:
        web.socket = context.wrap_socket(web.socket, server_side=True)
        threading.Thread(target=web.serve_forever, daemon=True).start()
        shot = Shot(0, f"https://127.0.0.1:{web.server_port}", False)
        kinds = []
        for host, ca in (
            (NAMES[0], server),
            ("other.example.com", server),
            (NAMES[0], certificates.make_ca("x", NOW)),
        ):
            edge = {"addresses": [], "host": host, "ca": ca.certificate}
            visitors = probe.Visitors(Ways(1, edge), {"path": "/"}, 5)
            kinds.append(visitors.shoot(shot).kind)
        web.shutdown()
    assert (kinds, asked) == (["ok", "handshake", "handshake"], [NAMES[0]])
