"""The suites' clients connect to a lab's addresses only while that lab has its route."""

import pytest

from tests.machines import containment

ROUTES = """Iface Destination Gateway Flags RefCnt Use Metric Mask
eth0 00000000 010200C0 0003 0 0 0 00000000
lab0 002912C6 00000000 0001 0 0 0 00FFFFFF
"""


@pytest.mark.parametrize(
    ("host", "leaves"),
    [
        ("198.18.41.100", False),
        ("198.18.16.100", True),
        ("127.0.0.1", False),
        ("::1", False),
        ("localhost", False),
    ],
)
def test_only_the_address_of_a_removed_lab_would_leave(host, leaves):
    assert containment.would_leave(host, ROUTES) is leaves


def test_a_connection_to_a_removed_lab_is_refused(tmp_path, monkeypatch):
    (tmp_path / "route").write_text(ROUTES)
    monkeypatch.setattr(containment, "ROUTES", tmp_path / "route")
    with pytest.raises(OSError, match="is down"):
        containment.audit("socket.connect", (None, ("198.18.16.100", 443)))
