"""A certification authority for ACME whose certificates live for as long as a test wants.

It is Debian's pebble, with a name server that leads every name to one address.
"""

import datetime
import json
from collections.abc import Sequence
from dataclasses import dataclass

from ansible_collections.monsterstack.swarm.plugins.module_utils.edge import certificates

DIRECTORY, MANAGEMENT, _NAMES, NAMES_MANAGEMENT = 14000, 15000, 15053, 15055  # ports
ENVIRONMENT = {
    "PEBBLE_VA_NOSLEEP": "1",  # or it waits some seconds before each question
    # Or it rejects 5% of all requests. certbot retries once, so about one order in fifty fails.
    "PEBBLE_WFE_NONCEREJECT": "0",
}


@dataclass(frozen=True)
class Authority:
    """`files` have to be in its folder where the `commands` run; `root` is the certificate by
    which its directory is trusted. What it signs has another root, a new one for each start."""

    files: dict[str, str]
    commands: dict[str, list[str]]
    root: str
    directory: str


def authority(
    folder: str,
    address: str,
    leads_to: str,
    life: int,
    *,
    http: int = 80,
    https: int = 443,
    refused: Sequence[str] = (),
) -> Authority:
    """One that listens on `address` and signs for `life` seconds.

    Every name leads to `leads_to`, where it asks on the port `http`. `refused` names get nothing.
    """
    now = datetime.datetime.now(datetime.UTC)
    ca = certificates.make_ca("the authority's own", now)
    own = certificates.issue(ca, [address], now)
    settings = {
        "listenAddress": f"{address}:{DIRECTORY}",
        "managementListenAddress": f"{address}:{MANAGEMENT}",
        "certificate": f"{folder}/certificate",
        "privateKey": f"{folder}/key",
        "httpPort": http,
        "tlsPort": https,
        "certificateValidityPeriod": life,
        "domainBlocklist": list(refused),
    }
    names = f"{address}:{_NAMES}"
    off = [word for kind in ("http01", "https01", "tlsalpn01") for word in (f"-{kind}", "")]
    return Authority(
        {
            "key": own.key,
            "certificate": own.certificate,
            "pebble.json": json.dumps({"pebble": settings}),
        },
        {
            "names": [
                *("pebble-challtestsrv", "-defaultIPv4", leads_to, "-defaultIPv6", ""),
                *("-dns01", names, "-management", f"{address}:{NAMES_MANAGEMENT}", *off),
            ],
            "pebble": ["pebble", "-config", f"{folder}/pebble.json", "-dnsserver", names],
        },
        ca.certificate,
        f"https://{address}:{DIRECTORY}/dir",
    )
