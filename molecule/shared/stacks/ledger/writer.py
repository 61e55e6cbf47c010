"""Insert numbered rows, and print each acknowledged one as `acknowledged WRITER NUMBER TIME`."""

import itertools
import sys
import time
import uuid
from pathlib import Path

import psycopg2

URL = Path("/run/secrets/main_url").read_text()
LIMITS = {
    "connect_timeout": 4,
    "tcp_user_timeout": 8000,
    "keepalives_idle": 3,
    "keepalives_interval": 2,
}
WRITER = uuid.uuid4().hex[:8]
DEADLINE = time.monotonic() + 4 * 3600
numbers = itertools.count(1)

while time.monotonic() < DEADLINE:
    try:
        connection = psycopg2.connect(URL, **LIMITS)
        connection.autocommit = True
        while time.monotonic() < DEADLINE:
            number = next(numbers)
            connection.cursor().execute("INSERT INTO ledger VALUES (%s, %s)", (WRITER, number))
            print("acknowledged", WRITER, number, time.time(), flush=True)
            time.sleep(0.2)
    except psycopg2.Error as error:
        print(str(error).splitlines()[0], file=sys.stderr)
        time.sleep(0.3)
