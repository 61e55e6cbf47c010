"""What an engine says of a network."""

from ansible_collections.monsterstack.swarm.plugins.module_utils.model.networks import (
    parse_services,
)


def test_the_services_of_a_network_are_parsed_with_vip_ports_and_tasks() -> None:
    network = {
        "Services": {
            "": {"VIP": "<nil>", "Tasks": [{"Name": "ingress-endpoint"}]},
            "shop_page": {
                "VIP": "10.0.1.2",
                "Ports": ["Target: 5000, Publish: 80"],
                "Tasks": [
                    {
                        "Name": "shop_page.1.abc",
                        "EndpointIP": "10.0.1.3",
                        "Info": {"Host IP": "198.18.7.21"},
                    }
                ],
            },
            "shop_db": {"VIP": "", "Ports": [], "Tasks": None},
        }
    }
    assert parse_services(network) == {
        "shop_page": {
            "vip": "10.0.1.2",
            "published": [80],
            "tasks": {"shop_page.1.abc": {"address": "10.0.1.3", "host": "198.18.7.21"}},
        },
        "shop_db": {"vip": "", "published": [], "tasks": {}},
    }
    assert parse_services({}) == {}
