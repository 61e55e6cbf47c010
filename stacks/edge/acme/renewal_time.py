"""Ask the CA when to renew the certificate on stdin (ARI, RFC 9773), through certbot's library.

Prints [time to renew or null, time to ask again], in seconds since 1970. `certbot renew` would ask
only on the node that ordered the certificate. Run it with `python3 -P`: acme.py beside it has the
library's name.
"""

import json
import os
import sys

from acme.client import ClientNetwork, ClientV2


def main() -> None:
    network = ClientNetwork(user_agent="monsterstack.swarm edge", timeout=10)
    client = ClientV2(ClientV2.get_directory(os.environ["ACME_SERVER"], network), network)
    renew, again = client.renewal_time(sys.stdin.buffer.read())
    print(json.dumps([renew.timestamp() if renew else None, again.timestamp()]))


if __name__ == "__main__":
    main()
