"""Each test begins with a healthy cluster, and repairs what it breaks."""

from tests.machines.monitoring import inbox, listening

__all__ = ["inbox", "listening"]
