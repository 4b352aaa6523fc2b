# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the second round of collection needs to know about other hosts."""

from __future__ import annotations

from typing import Annotated, TypedDict

# A smoke run has only one round, so it has no results for individual pairs and servers.
NO_SECOND_ROUND = "needs the second round, which did not run"


class RoundTwo(TypedDict, total=False):
    """A host's parameters for the second round. Unknown ones are omitted, which skips the commands that need them."""

    tunnel_address: Annotated[str, "The host's own tunnel address."]
    tunnel_peers: Annotated[list[str], "Tunnel addresses to probe."]
    tunnel_payload: Annotated[str, "Bytes of a full-size echo request."]
    zookeeper_servers: Annotated[list[str], "Servers to connect to, address:port."]
    cassandra_servers: Annotated[list[str], "Servers to connect to, address:port."]
    zookeeper_peers: Annotated[list[str], "Other ZooKeeper servers to connect to, address:port for elections."]
    nova_server: Annotated[str, "Nova's metadata API to connect to, address:port."]
    server_addresses: Annotated[list[str], "Servers to ping."]
    server_payload: Annotated[str, "Bytes of an echo request that fills a packet."]
