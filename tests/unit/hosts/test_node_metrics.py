"""The hourly metrics of a node: the program as it is installed, and the plan for its timer."""

import hashlib
import ssl
import subprocess
import sys
import threading
from datetime import UTC, datetime, timedelta
from pathlib import Path
from socketserver import BaseRequestHandler, TCPServer

import pytest

from ansible_collections.monsterstack.swarm.plugins.module_utils.edge import certificates
from ansible_collections.monsterstack.swarm.plugins.module_utils.hosts import (
    metrics_timer,
    node_metrics,
    workarounds,
)
from tests.unit.machines import machine
from tests.unit.stand_ins import Stage, role

FILES = metrics_timer.plan({"metrics_timer": False, "files": {}}).files
HASHES = {path: hashlib.sha256(text.encode()).hexdigest() for path, text in FILES.items()}


@pytest.mark.parametrize(
    ("enabled", "files", "has_work"),
    [
        pytest.param(True, HASHES, False, id="installed"),
        pytest.param(False, HASHES, True, id="disabled"),
        pytest.param(True, {**HASHES, min(HASHES): "0"}, True, id="outdated"),
        pytest.param(None, {}, False, id="no systemd"),
    ],
)
def test_only_a_missing_or_outdated_timer_is_installed(enabled, files, has_work):
    assert bool(metrics_timer.plan({"metrics_timer": enabled, "files": files}).files) is has_work


def test_a_stopped_timer_is_started():
    seen = {"metrics_timer": True, "files": HASHES, "stopped_units": ["swarm-metrics.timer"]}
    assert metrics_timer.plan(seen).files


@pytest.mark.extended
def test_a_dry_run_reports_the_missing_drop_in_and_timer(tmp_path):
    facts = machine("m1", "c1", daemon_json="{}", files={}, python_libraries={}, commands={})
    inputs = {"docker_engine_idle_timeout": 0, "docker_engine_firewall_data_port": 4789}
    plays = role("docker_engine", docker_engine_host=facts | {"metrics_timer": False}, **inputs)
    done = Stage(tmp_path, {"monsterstack.swarm._files": [({}, {})]}).play(plays, "--check")
    assert done.code == 0, done.output
    (written,) = (call["args"]["files"] for call in done.of("_files"))
    program = {f"{workarounds.FOLDER}/{name}.py" for name in ("idle_timeout", "missed_stops")}
    assert set(written) == {workarounds.DROP_IN, workarounds.UNIT, *program, *FILES}
    assert written.items() >= FILES.items()


@pytest.mark.waits
@pytest.mark.extended
def test_the_program_reports_a_reboot_and_an_expired_certificate(tmp_path):
    def write(name, text):
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)

    then = datetime.now(UTC) - timedelta(days=900)
    authority = certificates.make_ca("CA", then)
    pair = certificates.issue(authority, ["127.0.0.1"], then)
    for path, text in FILES.items():
        write(f"swarm_metrics/{Path(path).name}", text)
    write("pair.pem", pair.key + pair.certificate)
    write("run/reboot-required", "")
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(tmp_path / "pair.pem")
    program = "from swarm_metrics.node_metrics import Path, write; write(Path('.'))"
    with TCPServer(("127.0.0.1", 0), BaseRequestHandler) as server:
        server.socket = context.wrap_socket(server.socket, server_side=True)
        address = f"127.0.0.1:{server.server_address[1]}"
        write(f"etc/docker/certs.d/{address}/ca.crt", authority.certificate)
        threading.Thread(target=server.handle_request, daemon=True).start()
        subprocess.run([sys.executable, "-ESc", program], cwd=tmp_path, check=True)
    found = dict(map(str.split, (tmp_path / node_metrics.METRICS).read_text().splitlines()))
    assert found["swarm_host_reboot_required"] == "1"
    for name, one in (("certificate", pair), ("ca", authority)):
        series = f'swarm_registry_{name}_expiry_timestamp_seconds{{registry="{address}"}}'
        assert int(found[series]) == certificates.load(one).not_valid_after_utc.timestamp()
    assert not list(node_metrics.registry_samples(tmp_path))  # the registry is gone
