# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test how a round trip is described in sentences."""

from __future__ import annotations

from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.network.endpoint import outside
from ansible_collections.midonet.diagnostics.plugins.plugin_utils._controller.topology import traceroute

from tests.support.clouds.small_cloud import DB, MAC, WEB, Cloud


def narrate(destination: str) -> traceroute.Narration:
    """Narrate a ping from web (on compute1) to the outside or to db (on compute2)."""
    cloud = Cloud()
    cloud.ports["web"]["host_id"] = "id-1"
    cloud.ports["db"]["host_id"] = "id-2"
    cloud.other_lists["hosts"] = [{"id": "id-1", "name": "compute1"}, {"id": "id-2", "name": "compute2"}, {"id": "gw1", "name": "gateway1"}]
    topology = cloud.topology()
    web = traceroute.vm(topology, "web", mac=MAC["web"], fixed=WEB)
    goal = outside() if destination == "outside" else traceroute.vm(topology, "db", mac=MAC["db"], fixed=DB)
    return traceroute.narrate(topology, traceroute.ask(topology, traceroute.Question(web, goal)).round_trip)


def test_a_delivery_names_the_receivers_host():
    narration = narrate("db")
    assert narration.request[-1].text == "is delivered to port tap-db on compute2"
    assert narration.reply[-1].text == "is delivered to port tap-web on compute1"


def test_a_delivery_to_an_uplink_names_its_host_once():
    delivery = narrate("outside").request[-1].text
    assert delivery.startswith("is delivered to uplink ")
    assert delivery.count("gateway1") == 1
