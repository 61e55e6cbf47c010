"""Each file begins with the shop served from both of its nodes, so it can run alone.

The numbers only save time: a test leaves the leader where the next one needs it, and the restore
of all machines comes last.
"""

import pytest

from tests.machines import shop, visitors


@pytest.fixture(scope="module", autouse=True)
def _shop_is_served():
    shop.wait_until_served()
    shop.spread()
    visitors.spare_the_first_manager()
