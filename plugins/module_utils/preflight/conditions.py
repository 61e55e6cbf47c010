# Copyright: (c) 2026, the monsterstack.swarm contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Validate variables of the inventory and the command line that make sense only together."""

from __future__ import annotations

import datetime
import os
import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any

from ..credential.plan import REGISTRY
from ..edge import certificates
from ..edge.certificates import CertificateError, Pair
from ..model.findings import Finding, error
from ..model.run import Values, flag, whole
from ..model.text import listed_in
from ..stackfile.definition import FILE, inventory_variable
from ..stackfile.route_values import typed

HOST_NAME = re.compile(r"([*][.])?[A-Za-z0-9.:_-]+$")
NEW_CERTIFICATE = "a new one, or give neither it nor registry_key, so that one is made."
FROM_FOLDER = (
    "Give its value, or take the {} out, so that the file in the credentials folder is used."
)


def check_credentials(values: Values, stack: str) -> Iterator[Finding]:
    """Report empty passwords and keys, and incomplete pairs. No value is ever printed."""
    if values.get("registry_mode") == "external" and not values.get("registry_password"):
        text = "a registry that exists already (registry_mode=external) has a password that "
        remedy = "Give it, with registry_user, from a vault."
        yield error("registry_password", f"{text}cannot be generated", remedy)
    if not str(values.get("secret_key", "-") or "").strip():
        text = "it has no value, and what is named with it could be guessed"
        yield error("secret_key", text, FROM_FOLDER.format("variable"))
    variable = inventory_variable(stack, "secrets")
    given = values.get(variable)
    if isinstance(given, Mapping) and (empty := [str(one) for one in given if not given[one]]):
        yield error(variable, f"{', '.join(empty)} has no value", FROM_FOLDER.format("name"))
    ca_key, ca = values.get("registry_ca_key"), values.get("registry_ca_certificate")
    if ca_key and not ca:
        text = "the key of a CA (registry_ca_key) needs the certificate that belongs to it"
        yield error("registry_ca_certificate", text, "Give registry_ca_certificate too.")
    if (
        ca
        and not ca_key
        and not (values.get("registry_key") and values.get("registry_certificate"))
    ):
        text = "the CA of registry_ca_certificate signs nothing without its key"
        remedy = "Give registry_ca_key too, or a pair that it has signed "
        yield error("registry_ca_key", text, f"{remedy}(registry_key and registry_certificate).")
    for key, certificate, where in (
        ("registry_key", "registry_certificate", "registry_certificate"),
        ("edge_ca_key", "edge_ca_certificate", "edge_ca_key"),
    ):
        if bool(values.get(key)) != bool(values.get(certificate)):
            text = f"{key} and {certificate} belong together, and only one of them is set"
            yield error(where, text, "Give both or none.")


def check_certificates(values: Values, now: datetime.datetime, deploys: bool) -> Iterator[Finding]:
    """Validate the registry's pair and the edge's CA. An expired registry certificate stops only a
    run that `deploys` it, not a rollback or a backup."""
    if pair := _pair(values, "registry_key", "registry_certificate"):
        try:
            end = certificates.load(pair).not_valid_after_utc
        except CertificateError as problem:
            yield error("registry_certificate", str(problem), "Give the pair as it was made.")
        else:
            if deploys and end <= now:
                text = f"it expired on {end:%Y-%m-%d}"
                yield error("registry_certificate", text, f"Give {NEW_CERTIFICATE}")
    if ca := _pair(values, "edge_ca_key", "edge_ca_certificate"):
        try:
            certificates.issue(ca, [certificates.NO_NAME], now)
        except CertificateError as problem:
            remedy = "Give the certificate of a CA and its own key, or neither."
            yield error("edge_ca_certificate", str(problem), remedy)


def expiry_remarks(values: Values, now: datetime.datetime) -> list[str]:
    """Return a reminder if the inventory's registry certificate expires soon."""
    pair = _pair(values, "registry_key", "registry_certificate")
    try:
        end = certificates.load(pair).not_valid_after_utc if pair else None
    except CertificateError:
        return []  # check_certificates reports it
    days = whole(values.get("registry_certificate_renew_days", 60))
    if end is None or end >= now + datetime.timedelta(days=days):
        return []
    return [f"registry_certificate expires on {end:%Y-%m-%d}: give {NEW_CERTIFICATE}"]


def check_edge_names(values: Values) -> Iterator[Finding]:
    """Check that edge_names is a list of host names."""
    names = values.get("edge_names") or []
    if not isinstance(names, (list, tuple)) or not all(HOST_NAME.match(str(n)) for n in names):
        remedy = "Write, for example, edge_names: [grafana.example.com]; "
        remedy += "bücher.example is xn--bcher-kva.example."
        yield error("edge_names", "it is not a list of host names", remedy)


def needs_route_names(values: Values, env: Mapping[str, Any], deploys: bool) -> bool:
    """Return whether check_route_names is needed; its input requires reading every stack."""
    return bool(deploys and values.get("edge_certificates")) or _by_http(env)


def check_route_names(
    values: Values,
    env: Mapping[str, Any],
    hosts: Sequence[str],
    now: datetime.datetime,
    deploys: bool,
) -> Iterator[Finding]:
    """Check that each name gets a certificate; `env` is the edge's, `hosts` the routes'."""
    given = values.get("edge_certificates")
    try:
        names = certificates.route_names(hosts, values.get("edge_names"), given, env, now)
        if given and deploys:
            covered = certificates.read_given(given, now)[1]
            certificates.check_covered(covered, [typed(name) for name in names.signed])
    except CertificateError as problem:
        if deploys:
            remedy = "Give each certificate with its own key, and one for the host of every route."
            yield error("edge_certificates", str(problem), remedy)
        return
    if _by_http(env) and (wildcards := [name for name in names.ordered if "*" in name]):
        text = f"Let's Encrypt gives a certificate for {', '.join(wildcards)} only through the "
        remedy = "Set ACME_DNS_PROVIDER or ACME_DNS_HOOK, or give each route the name of a host."
        yield error("edge_env", f"{text}DNS-01 challenge", remedy)


def check_archives(values: Values) -> Iterator[Finding]:
    """Check that the archives that images are loaded from exist."""
    archives = listed_in(values.get("images_archives"))
    if values.get("images_mode") == "load" and not archives:
        remedy = "Name files of the controller, made with `docker save`."
        yield error("images_archives", "images_mode=load needs archives to load from", remedy)
    named = [*archives, *listed_in(values.get("registry_image_archive"))]
    paths = [os.path.expanduser(str(one)) for one in named]
    if missing := [path for path in paths if not os.path.exists(path)]:
        text = f"{', '.join(missing)} cannot be found on the controller"
        yield error("images_archives", text, "Make them with `docker save` or correct the names.")


def check_probing(values: Values, inputs: Mapping[str, Any], stacks: int) -> Iterator[Finding]:
    """Check that canary and fail_on_loss have a probe; `stacks` counts the run's stacks."""
    probes, has_probe = flag(values, "probe", True), inputs["probe"] is not None
    none = f"{inputs['folder']}/{FILE} defines no `probe`, so nothing"
    if flag(values, "canary"):
        if not probes:
            remedy = "Leave out one of canary=true and probe=false."
            yield error("canary", "with probe=false nothing watches the canary", remedy)
        if not has_probe:
            remedy = "Add {path: /, contains: …} there, or leave canary=true out."
            yield error("canary", f"{none} can watch the canary", remedy)
        if whole(values.get("serial", 1)) > 1:
            text = "a canary release updates one task at a time, not several"
            yield error("serial", text, "Leave out one of canary=true and serial.")
    if not flag(values, "fail_on_loss"):
        return
    if flag(values, "preflight_from_record") and inputs["errors"] and inputs["port"] <= 0:
        text = "the probe's port is unknown while the stack's files have errors"
        yield error("fail_on_loss", text, "Correct the files, or leave fail_on_loss=true out.")
    elif not probes or not (has_probe or stacks > 1):
        text = f"{'with probe=false nobody' if has_probe else none} counts lost requests"
        yield error("fail_on_loss", text, "Leave fail_on_loss=true out, or let the probe run.")


def check_stack(
    values: Values, inputs: Mapping[str, Any], extra: Collection[str]
) -> Iterator[Finding]:
    """Reject a reserved stack name, and replica counts passed with -e outside scale.yml."""
    name = inputs["name"]
    if name == REGISTRY:
        text = "registry is the cluster's own registry, which a release or a teardown of a stack "
        remedy = "Give the stack's folder another name."
        yield error("stack", f"{text}of that name would remove", remedy)
    numbers = [service for service in inputs["scalable"] if service in extra]
    others = values.get("other_variables") or ()
    if not flag(values, "release_scaled") and set(numbers) - set(others):
        text = "only scale.yml takes numbers of replicas by the names of services"
        remedy = f"Remove it. A permanent number belongs in {inventory_variable(name, 'settings')}."
        yield error(", ".join(numbers), text, remedy)


def check_definition(inputs: Mapping[str, Any]) -> Iterator[Finding]:
    """Report missing hook files, and a probe or smoke test that has no port or route."""
    file = f"{inputs['folder']}/{FILE}"
    paths = [os.path.join(inputs["folder"], path) for path in inputs["hooks"].values()]
    if missing := [path for path in paths if path not in inputs["hook_files"].values()]:
        remedy = "Put the file there, or correct its name."
        yield error(f"{file}: hooks", f"{', '.join(missing)} cannot be found", remedy)
    checks = inputs["probe"] is not None or inputs["smoke"]
    if checks and not (inputs["port"] > 0 or inputs["routes"] or inputs["errors"]):
        text = f"the stack {inputs['name']} has a probe or a smoke test, but neither settings.port "
        remedy = (
            "Publish a port under `ports` (a template also sets settings.port), give the stack a "
            "route and list edge under `stacks`, or leave out probe and smoke."
        )
        yield error(file, f"{text}nor a route of the edge to send requests to", remedy)


def _pair(values: Values, key: str, certificate: str) -> Pair | None:
    """Return the pair, or None if a half is unset or not a string (see check_texts)."""
    both = values.get(key), values.get(certificate)
    return Pair(*map(str, both)) if all(one and isinstance(one, str) for one in both) else None


def _by_http(env: Mapping[str, Any]) -> bool:
    """Whether the edge orders certificates with the HTTP-01 challenge."""
    by_dns = env.get("ACME_DNS_HOOK") or env.get("ACME_DNS_PROVIDER")
    return bool(env.get("ACME_EMAIL")) and not by_dns
