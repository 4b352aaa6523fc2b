# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Known error messages in each program's logs."""

from __future__ import annotations

from typing import NamedTuple, Optional, Tuple


class Signature(NamedTuple):
    """A known message: its ID and the words it must contain."""

    id: str
    words: Tuple[str, ...]


# Agent and cluster error messages, taken from the source of both generations. The first match wins.
SIGNATURES: Tuple[Signature, ...] = (
    Signature("out_of_memory", ("java.lang.OutOfMemoryError",)),
    Signature("tunnel_peer_unknown", ("Unable to tunnel to peer",)),
    Signature("port_unplugged", ("Port ", " is unplugged")),
    Signature("port_create_failed", ("Failed to create port ",)),
    Signature("datapath_port_failed", ("Failed to create or reclaim datapath port",)),
    Signature("host_id_in_use", ("Host ID already in use",)),
    Signature("host_id_in_use", ("A different host has ownership",)),
    Signature("host_id_in_use", ("Could not acquire ownership: host already in use",)),
    Signature("host_ownership_lost", ("Lost ownership of host",)),
    Signature("host_renamed", ("Failed to create host", "already exists with a different name")),
    Signature("initialization_timeout", ("MidoNet Agent failed to initialize in",)),
    Signature("memory_not_locked", ("Failed to lock process into RAM",)),
    Signature("bgpd_died", ("BGP daemon died, restarting",)),
    Signature("bgpd_died", ("bgpd died, restarting",)),
    Signature("bgp_too_many_routes", ("Max number of peer routes reached",)),
    Signature("bgp_vty_failed", ("BGP daemon started but VTY connection failed",)),
    Signature("bgp_vty_failed", ("bgpd started but vty connection failed",)),
    Signature("bgp_status_failed", ("Failed to check bgpd status",)),
    Signature("packet_worker_crashed", ("Packet worker crashed",)),
    Signature("netlink_aborted", ("notification channel, ABORTING",)),
    Signature("netlink_aborted", ("IOException on netlink channel, ABORTING",)),
    Signature("flow_create_failed", ("Failed to create datapath flow",)),
    Signature("flow_create_failed", ("Failed to install drop flow",)),
    Signature("cassandra_unreachable", ("Connection to Cassandra key space",)),
    Signature("cassandra_unreachable", ("Unable to connect to cassandra key space",)),
    Signature("chain_missing", ("Ignoring non-existing jump chain",)),
    Signature("interface_mtu_unknown", ("Failed to calculate interface MTU",)),
    Signature("stray_packet", ("is neither broadcast nor",)),
    Signature("stray_packet", ("UDP packet to VXLAN port has unparseable",)),
    Signature("stray_packet", ("Dropping malformed packet",)),
    Signature("stray_packet", ("Metadata egress", "unknown")),
    Signature("nat_ports_exhausted", ("NoNatBindingException",)),
    Signature("metadata_rejected", ("Unexpected HTTP response", "403 Forbidden")),
    Signature("metadata_failed", ("Unexpected HTTP response",)),
    Signature("metadata_failed", ("/meta-data/", "Exception")),
    Signature("metadata_failed", ("/meta_data.json", "Exception")),
    Signature("kernel_module_missing", ("Unhandled exception in main method", "NetlinkException: [2] No such file or directory")),
    Signature("zookeeper_unreachable", ("Connection timed out for connection string",)),
    Signature("zookeeper_unreachable", ("Ensure path threw exception", "ConnectionLoss")),
    Signature("zookeeper_unreachable", ("Session 0x0 for server", "closing socket connection")),
    Signature("topology_unreadable", ("Can not access topology information",)),
    Signature("zookeeper_session_lost", ("Client session timed out, have not heard from server",)),
    Signature("zookeeper_session_expired", ("Unable to reconnect to ZooKeeper service", "has expired")),
    Signature("zookeeper_session_expired", ("Session expired event received",)),
    Signature("zookeeper_session_lost", ("Backend connection is suspended",)),
    Signature("zookeeper_session_lost", ("Backend connection is lost",)),
    Signature("zookeeper_session_lost", ("KeeperState is Disconnected",)),
    Signature("zookeeper_session_expired", ("Backend session has expired",)),
    Signature("zookeeper_session_expired", ("KeeperState is Expired",)),
    Signature("zookeeper_exit", ("have been disconnected for", "so exiting")),
    Signature("zookeeper_exit", ("Exiting: Non-recoverable error on ZK operation",)),
    Signature("zookeeper_not_open", ("ZooKeeper session is not open yet",)),
    Signature("state_proxy_unavailable", ("No state proxy server available",)),
    Signature("vtep_error", ("VTEP error",)),
    Signature("vtep_error", ("Error on OVSDB connection status stream",)),
    Signature("vtep_error", ("MAC tables failed",)),
    Signature("topology_lock_timeout", ("Acquiring lock timed-out",)),
    Signature("container_not_scheduled", ("Cannot schedule container",)),
    Signature("neutron_sync_failed", ("Unexpected exception in NeutronDB polling thread",)),
)

# Healthy agents log these as warnings or errors, so they are not counted.
BENIGN: Tuple[str, ...] = (
    "Unexpected reply to flow deletion; probably the late",
    # For every new port.
    "Cassandra is not configured",
    "Error requesting local flow state",
    "Error requesting remote flow state",
    # The agent polls a starting bgpd, and logs another message if it gives up.
    "Could not open VTY connection",
    "connection closed by the peer",
    "Unknown message",
    # A port was deleted before the agent was done with it.
    "Port was deleted but not found in HTB",
    "Update for unknown port",
    # Guests send these, and cloud-init asks for user data that need not exist.
    "Dropping DHCP request",
    "Non-ARP packet with EtherType ARP",
    "returned a response status of 404",
)

# The API logs these for requests without a token or with a wrong password, including ours.
BENIGN_API: Tuple[str, ...] = (
    "auth error occurred",
    "No token was passed in",
    "InvalidCredentialsException",
    "KeystoneClient: keystone login creds not found",
    "KeystoneClient: Token not found",
    # A client asked for something that does not exist, exists already, or is invalid.
    "NotFoundHttpException",
    "ConflictHttpException",
    "BadRequestHttpException",
)

# ZooKeeper 3.3 to 3.9.
ZOOKEEPER: Tuple[Signature, ...] = (
    Signature("zookeeper_shutdown", ("Unexpected exception causing shutdown",)),
    Signature("zookeeper_shutdown", ("Severe unrecoverable error",)),
    Signature("zookeeper_peer_unreachable", ("Cannot open channel to",)),
    Signature("zookeeper_connection_broken", ("Connection broken for id",)),
    Signature("zookeeper_frame_too_long", ("Len error",)),
    Signature("zookeeper_too_many_connections", ("Too many connections",)),
    Signature("zookeeper_session_refused", ("Refusing session request for client",)),
    Signature("disk_full", ("No space left on device",)),
    Signature("zookeeper_slow_disk", ("fsync-ing the write ahead log", "took")),
    Signature("zookeeper_single_server", ("Invalid configuration, only one server specified",)),
    Signature("zookeeper_bad_config", ("Invalid config, exiting abnormally",)),
    Signature("zookeeper_corrupt_data", ("Unable to load database on disk",)),
    Signature("zookeeper_my_id_missing", ("myid file is missing",)),
    Signature("out_of_memory", ("OutOfMemoryError",)),
)

# Cassandra 2.x to 5.x.
CASSANDRA: Tuple[Signature, ...] = (
    Signature("cassandra_disk_failed", ("FSWriteError",)),
    Signature("cassandra_disk_failed", ("FSReadError",)),
    Signature("cassandra_disk_failed", ("Stopping gossiper",)),
    Signature("disk_full", ("No space left on device",)),
    Signature("disk_full", ("Not enough space for compaction",)),
    Signature("cassandra_fatal", ("Fatal exception",)),
    Signature("cassandra_fatal", ("Fatal configuration error",)),
    Signature("cassandra_corrupt_table", ("CorruptSSTableException",)),
    Signature("cassandra_messages_dropped", ("messages were dropped in last",)),
    Signature("cassandra_slow", (" GC in ",)),
    Signature("cassandra_slow", ("tombstone_warn_threshold",)),
    Signature("cassandra_slow", ("Not marking nodes down due to local pause",)),
    Signature("cassandra_slow", ("Gossip stage has", "pending tasks")),
    Signature("cassandra_node_down", ("is now DOWN",)),
    Signature("cassandra_cluster_name", ("ClusterName mismatch",)),
    Signature("cassandra_seeds_unreachable", ("Unable to gossip with any",)),
    Signature("memory_not_locked", ("Unable to lock JVM memory",)),
    # It logs its JVM options at startup, which is not an actual error.
    Signature("stays_when_out_of_memory", ("not configured to stop on OutOfMemoryError",)),
    Signature("out_of_memory", ("OutOfMemoryError",)),
)

# bgpd in Quagga and FRR.
BGPD: Tuple[Signature, ...] = (
    Signature("bgp_bad_peer_as", ("Bad Peer AS",)),
    Signature("bgp_hold_timer_expired", ("Hold Timer Expired",)),
    Signature("bgp_cease", ("NOTIFICATION", "Cease")),
    Signature("bgp_password", ("MD5",)),
    Signature("bgp_no_supported_family", ("No AFI/SAFI activated",)),
    Signature("bgp_notification", ("NOTIFICATION",)),
    Signature("bgp_open_failed", ("OPEN receipt failed",)),
    Signature("bgp_policy_missing", ("policy not properly setup",)),
    Signature("bgp_too_many_prefixes", ("MAXPFX",)),
    Signature("bgp_socket_failed", ("Connect failed",)),
    Signature("bgp_socket_failed", ("bgp_read_packet error",)),
)

# API messages, in addition to the agent and cluster ones.
API: Tuple[Signature, ...] = (
    Signature("application_not_started", ("Exception sending context initialized event",)),
    Signature("application_not_started", ("startup failed due to previous errors",)),
    Signature("cluster_start_failed", ("Failure in Cluster startup",)),
    Signature("tunnel_key_failed", ("Failed to generate tunnel key",)),
    Signature("out_of_memory", ("OutOfMemoryError",)),
)

# Programs that keep logging harmless events, such as probes (including ours) that disconnect.
BENIGN_ZOOKEEPER: Tuple[str, ...] = (
    "EndOfStreamException",
    "Unable to read additional data from client",
    "caught end of stream exception",
    "will be dropped if server is in r-o mode",
    "Exception reading or writing challenge",
    "Exception handling connection, addr",
    "due to java.io.IOException: Connection reset by peer",
    "Close of session 0x",
    "close of session 0x0",  # no session yet: a scanner's "GET " is read as a length
    "CancelledKeyException",
    "Error sending data synchronously",
    "Connection request from old client",
    "ZooKeeperServer not running",  # for each client during an election; the server's mode has its own check
    "Got zxid",  # each time a follower joins; whether it is in sync has its own check
    # These accompany every closed connection between voters.
    "Send worker leaving thread",
    "Interrupting SendWorker",
    "Interrupted while waiting for message on queue",
)

# Clients that hang up or negotiate a protocol version, and advice about their queries.
BENIGN_CASSANDRA: Tuple[str, ...] = (
    "Connection reset by peer",
    "Invalid or unsupported protocol version",
    "exceeding specified threshold",
    "Unlogged batch covering",
    "Aggregation query used",
    "large partition",
)

# A completed update, and a vtysh (such as ours) or an agent that closed its connection.
BENIGN_BGPD: Tuple[str, ...] = (
    "End-of-RIB",
    "write error on fd",
    "write error to fd",
    "read error on vty client",
    "read failed on vtysh client",
)

_ALL_SIGNATURES = (*SIGNATURES, *API, *ZOOKEEPER, *CASSANDRA, *BGPD)
PHRASES: Tuple[str, ...] = (
    *(phrase for signature in _ALL_SIGNATURES for phrase in signature.words),
    *BENIGN,
    *BENIGN_API,
    *BENIGN_ZOOKEEPER,
    *BENIGN_CASSANDRA,
    *BENIGN_BGPD,
)


def find(message: str, table: Tuple[Signature, ...]) -> Optional[str]:
    """The ID of the first signature whose words all occur in the message."""
    for signature in table:
        if signature.words[0] in message and all(words in message for words in signature.words):
            return signature.id
    return None
