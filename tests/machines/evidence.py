"""What a failed test on machines keeps: the nodes' journals and tasks, and this host's load."""

import re
import subprocess
from collections.abc import Iterable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from tests.machines.cluster import Cluster, Node

# Join tokens, unlock keys, age identities, the ESP keys in the engine's errors, and private keys.
KEYS = re.compile(
    r"SWM(?:TKN|KEY)-[\w+/=-]+|AGE-SECRET-KEY-\w+|Key: (?:0x)?[0-9a-f]{16,}"
    r"|-----BEGIN [A-Z ]*PRIVATE KEY-----.*?(?:-----END [A-Z ]*PRIVATE KEY-----|\Z)",
    re.DOTALL,
)
LOAD = ("/proc/loadavg", "/proc/pressure/cpu", "/proc/pressure/memory", "/proc/pressure/io")
# A hung engine must not cost the journal, so each question has its own limit.
LOOK = """uptime; timeout 10 docker ps -a; timeout 10 docker node ls
timeout 10 docker service ls -q | xargs -r timeout 10 docker service ps --no-trunc
timeout 20 journalctl --no-pager -q -o short-precise --since -{seconds}s; true"""


def masked(text: str, secrets: Iterable[str]) -> str:
    """The text without keys, and without any line of these secrets."""
    text = KEYS.sub("[masked]", text)
    lines = {line.strip() for secret in secrets for line in secret.splitlines()}
    for line in sorted((one for one in lines if len(one) >= 8), key=len, reverse=True):
        text = text.replace(line, "[masked]")
    return text


def _may_be_secret(file: Path) -> bool:
    return file.stat().st_size < 65536 and file.suffix not in (".py", ".pyc", ".md")


def keep(cluster: Cluster, folder: Path, seconds: float, report: str = "") -> None:
    """Writes each node's journal of so many seconds, the load, and the test's report."""
    folder.mkdir(parents=True, exist_ok=True)
    load = [f"{file}\n{file.read_text()}" for file in map(Path, LOAD) if file.exists()]
    (folder / "load.txt").write_text("".join(load))
    # The pipeline suite keeps programs and images there too, whose lines take minutes to mask.
    files = [file for file in cluster.credentials.rglob("*") if file.is_file()]
    secrets = [file.read_text(errors="replace") for file in files if _may_be_secret(file)]
    if report:  # pytest prints it only when all tests have run
        (folder / "report.txt").write_text(masked(report, secrets))

    def look(node: Node) -> None:
        try:
            text = node.run(f"exec 2>&1; {LOOK.format(seconds=round(seconds))}", 70)
        except (AssertionError, subprocess.TimeoutExpired) as problem:
            text = f"The node did not respond: {problem}"
        (folder / f"{node.name}.txt").write_text(masked(text, secrets))

    with ThreadPoolExecutor() as pool:
        list(pool.map(look, cluster.nodes))
