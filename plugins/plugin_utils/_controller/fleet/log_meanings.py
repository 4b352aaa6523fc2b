# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What known log messages mean for VMs, and their remedies. A message needs no entry here to be reported."""

from __future__ import annotations

import re
from functools import lru_cache
from typing import NamedTuple


class Meaning(NamedTuple):
    """What is known about a signature of parsers/_signatures.py.

    consequence  what fails while the message is logged
    routine      healthy services log it now and then, so it only counts if it keeps coming
    tolerable    traffic still flows, or another check knows better whether it does, so it is never more than a warning
    """

    consequence: str = ""
    remedy: str = ""
    routine: bool = False
    tolerable: bool = False


# Signatures that have a check of their own, and advice that a server gives at every start.
UNREPORTED = frozenset(
    {
        "cassandra_node_down",
        "memory_not_locked",
        "port_unplugged",  # also logged for every packet to a VM that is shut off
        "stays_when_out_of_memory",
        "zookeeper_session_refused",
        "zookeeper_single_server",
        "zookeeper_too_many_connections",
    }
)

_REACH_ZOOKEEPER = "Make sure ZooKeeper has a quorum and is reachable from this host"
_NO_ZOOKEEPER = Meaning("changes to the virtual topology don't arrive", _REACH_ZOOKEEPER, routine=True)
_NO_BGP = Meaning("the gateway announces and learns no routes", "Check that bgpd is installed and starts, and read its log")
_NO_PORT = Meaning(
    "an interface does not join the datapath",
    "Check that the interface exists and belongs to no other bridge, and that nothing else uses the tunnel's UDP port",
    routine=True,
)
_BGP_SESSION = Meaning(routine=True, tolerable=True)

MEANINGS = {
    # The agent
    "tunnel_peer_unknown": Meaning(
        "packets for VMs on another host are dropped",
        "Put both hosts into the same tunnel zone (midonet-cli -e list tunnel-zone)",
        routine=True,
    ),
    "port_create_failed": _NO_PORT,
    "datapath_port_failed": _NO_PORT,
    "host_id_in_use": Meaning("the agent cannot register", "Stop the other agent that uses this host ID, or give the clone a new ID"),
    "bgpd_died": _NO_BGP,
    "bgp_vty_failed": _NO_BGP,
    "bgp_status_failed": _NO_BGP._replace(routine=True),
    "bgp_too_many_routes": Meaning(
        "further routes from BGP peers are ignored", "Let the peers announce fewer routes, or raise max_bgp_peer_routes in mn-conf"
    ),
    "flow_create_failed": Meaning(
        "packets take the slow path through the agent, or are lost",
        "Check that the openvswitch module supports this release of MidoNet, and read dmesg",
        routine=True,
    ),
    "cassandra_unreachable": Meaning(
        "connections may break when a VM migrates or the agent restarts",
        "Check the Cassandra servers in the agent's settings, and that they are reachable",
        routine=True,
        tolerable=True,
    ),
    "chain_missing": Meaning("a rule jumps to a chain that does not exist", "Create the chain again, or delete the rule", routine=True),
    "interface_mtu_unknown": Meaning(
        "VMs get no DHCP reply", "Check that the host is in a tunnel zone, with an address that one of its interfaces has"
    ),
    "nat_ports_exhausted": Meaning(
        "source NAT has no free ports, so new connections of VMs without a floating address are dropped",
        "Find the VM that opens the most connections, or give busy VMs floating addresses",
    ),
    "metadata_rejected": Meaning(
        "Nova rejects the metadata requests of VMs",
        "Set agent.openstack.metadata.shared_secret in mn-conf to Nova's metadata_proxy_shared_secret",
    ),
    "metadata_failed": Meaning(
        "VMs get no metadata", "Check that Nova's metadata API answers at agent.openstack.metadata.nova_metadata_url in mn-conf"
    ),
    # Any guest or neighbour on the uplink can send these.
    "stray_packet": Meaning(routine=True, tolerable=True),
    "state_proxy_unavailable": Meaning(routine=True, tolerable=True),
    # Clients of ZooKeeper
    "zookeeper_unreachable": _NO_ZOOKEEPER,
    "zookeeper_session_lost": _NO_ZOOKEEPER,
    "zookeeper_not_open": _NO_ZOOKEEPER,
    "topology_unreadable": _NO_ZOOKEEPER,
    # The cluster and the API
    "topology_lock_timeout": Meaning(
        "ports and networks cannot be created or changed",
        "Check ZooKeeper's latency. If it is normal, restart the API servers in turn to release the lock, which interrupts their requests",
    ),
    "container_not_scheduled": Meaning(
        "a VPN or load balancer has no host to run on",
        "Give at least one live host a container weight above 0, and check the container's host or port group",
    ),
    "vtep_error": Meaning("servers behind a hardware VTEP may not reach VMs", "Check the VTEP's management address and its OVSDB server"),
    "neutron_sync_failed": Meaning("changes in Neutron don't reach MidoNet", "Check the cluster's connection to Neutron's database"),
    # The servers
    "zookeeper_slow_disk": Meaning(tolerable=True),
    "zookeeper_connection_broken": Meaning(routine=True, tolerable=True),
    "cassandra_messages_dropped": Meaning(tolerable=True),
    "cassandra_slow": Meaning(routine=True, tolerable=True),
    # bgpd: the state of each session has its own checks, and strangers may dial in.
    "bgp_bad_peer_as": _BGP_SESSION,
    "bgp_hold_timer_expired": _BGP_SESSION,
    "bgp_cease": _BGP_SESSION,
    "bgp_notification": _BGP_SESSION,
    "bgp_open_failed": _BGP_SESSION,
    "bgp_socket_failed": _BGP_SESSION,
    # The kernel
    "datapath_over_mtu": Meaning(
        "the datapath drops large packets", "Raise the MTU of that interface, or lower the MTU of the VMs that send to it"
    ),
    "checksum_failure": Meaning(
        "a network card computes wrong checksums", "Turn off its receive offload (ethtool -K NAME rx off), and update its driver"
    ),
}

# Remedies by error pattern. The first match wins.
_REFILL = "Check that the other servers have a quorum. Move dataDir/version-2 away, and the server will resync from them"
_SEGMENT = "Move the broken segment out of the commit log directory, which loses its writes, and repair the node once it is up"
_REMEDIES = (
    ("No space left on device", "Free space on the disk"),
    ("Read-only file system", "Repair the file system, which the kernel made read-only after a disk error"),
    ("Too many open files", "Raise the service's open file limit"),
    ("unable to create (?:new )?native thread", "Raise the service's process limit (ulimit -u, TasksMax)"),
    ("Could not reserve enough space|There is insufficient memory", "Free memory on the host, or give the service a smaller heap"),
    (
        "Unrecognized (?:VM )?option|UnsupportedClassVersionError|AbstractMethodError|NoSuchMethodError",
        "Use a Java version that supports the service and its options (java -version)",
    ),
    ("No suitable JVM|java: (?:No such file|(?:command )?not found)", "Install the Java version that the service needs, or set JAVA_HOME"),
    ("OutOfMemoryError", "Give the service a larger heap, or find out what filled it"),
    ("Address already in use|is in use by another process", "Stop the other program that is using the port (ss -tlnp)"),
    (
        "Cannot assign requested address|Unable to bind to address",
        "The host does not have the configured listen address. Correct the configuration or the DNS entry",
    ),
    ("UnknownHostException|Unresolved address", "Make the name resolve, or use the address instead"),
    (
        "Permission denied|AccessDenied|Cannot write to (?:data|snap|log) directory",
        "Give the service's user ownership of its files again: it was probably started as another user",
    ),
    # ZooKeeper
    (
        r"Backend connection is lost|timed out for connection string|Session 0x\w+ for server",
        _REACH_ZOOKEEPER,
    ),
    (
        "No snapshot found",
        "Copy the newest snapshot from another server into dataDir/version-2, or move that directory away if the others have a quorum: "
        "the server will resync. After an upgrade from 3.4, set snapshot.trust.empty=true for the first start",
    ),
    ("Unable to load database|CRC check failed|is older than the last zxid|is less than (?:the current|accepted|our) epoch", _REFILL),
    ("myid file is missing", "Write the server's ID to the myid file in its dataDir"),
    (
        "seen zxid",
        "ZooKeeper's data is older than what its clients have seen, as after a restore: restart all agents and API servers in turn, "
        "which interrupts VM traffic",
    ),
    (r"Packet len\S* is out of range", "Raise jute.maxbuffer for both this service and the ZooKeeper servers: a reply exceeds the limit"),
    # Cassandra
    (
        "already exists, cancelling join",
        "Start the node with -Dcassandra.replace_address=ITS_ADDRESS, or remove its predecessor from the ring first (nodetool removenode)",
    ),
    ("Saved cluster name", "Set cluster_name back to the name that the data was written under"),
    ("Cannot change the number of tokens", "Set num_tokens back to the number that the node joined the ring with"),
    ("Unable to gossip with any", "Start a seed node and make sure its port 7000 is reachable"),
    ("CommitLogRe(?:play|ad)Exception", _SEGMENT),
    ("CorruptSSTableException", "Scrub the table with sstablescrub, which deletes unreadable rows, and repair the node once it is up"),
    ("Unable to lock JVM memory", "Raise the memlock limit for the service's user"),
)


@lru_cache(maxsize=64)
def remedy_for(message: str) -> str | None:
    """The remedy for an error, or None if there is no known one."""
    return next((remedy for pattern, remedy in _REMEDIES if re.search(pattern, message)), None)
