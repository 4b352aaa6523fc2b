# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Tell which daemon holds a session on a router that has Neutron's BGP speaker (docs/reference/topology.md#services).

The speaker's daemon runs in a container on any host, and each uplink still gets a daemon of its own. Both speak from the uplink's address,
so a peer has its session with only one of them, and the other is idle.
"""

from __future__ import annotations

from collections.abc import Iterable

from .....module_utils._host.bgp.model import Router as Daemon
from ...topology.announcements import is_peer_of
from ...topology.model import Port
from ..hosts import Host
from ..index import Fleet
from .daemons import WORKING_STATES, are_sessions_known, count_working_sessions, daemons_of, peers_of, ports_of, speaker_port_of


def daemons_in_use(fleet: Fleet, host: Host) -> list[Daemon] | None:
    """Return a host's daemons like daemons_of(), except those that are idle because the other daemon holds all their sessions."""
    daemons = daemons_of(host)
    return daemons and [daemon for daemon in daemons if not _is_idle(fleet, host, daemon)]


def held_by_other_daemon(fleet: Fleet, host: Host, daemon: Daemon) -> set[str]:
    """Return the addresses of the peers that have their session with the speaker instead of an uplink's daemon, or the reverse."""
    topology = fleet.topology
    if speaker := speaker_port_of(fleet, daemon):
        return {peer for uplink in topology.uplinks.get(speaker.device_id, ()) for peer in _working_peers(fleet, uplink)}
    ports = ports_of(fleet, host, daemon).values() if topology.speaker_ports else ()
    return {peer for port in ports for peer in _speaker_peers_on(fleet, port)}


def count_uplink_sessions(fleet: Fleet, host: Host, daemons: Iterable[Daemon]) -> int:
    """Count the working sessions that cross a gateway's uplinks: those of its own `daemons`, and those of a speaker on any host."""
    own = sum(count_working_sessions(daemon) for daemon in daemons if not speaker_port_of(fleet, daemon))
    uplinks = (port for router in fleet.topology.speaker_ports for port in fleet.topology.uplinks.get(router, ()))
    return own + sum(len(_speaker_peers_on(fleet, port)) for port in uplinks if fleet.name_by_host_id(port.host_id or "") == host.name)


def _speaker_peers_on(fleet: Fleet, uplink: Port) -> set[str]:
    """Return the addresses of the peers behind an uplink with which its router's speaker has a working session."""
    speaker = fleet.topology.speaker_ports.get(uplink.device_id)
    return _configured_peers(fleet, uplink) & _working_peers(fleet, speaker) if speaker else set()


def _is_idle(fleet: Fleet, host: Host, daemon: Daemon) -> bool:
    held = held_by_other_daemon(fleet, host, daemon)
    if not held or count_working_sessions(daemon):
        return False
    return all(_configured_peers(fleet, port) <= held for port in ports_of(fleet, host, daemon).values())


def _configured_peers(fleet: Fleet, port: Port) -> set[str]:
    return {peer.address for peer in fleet.topology.bgp_peers.known if is_peer_of(port, peer)}


def _working_peers(fleet: Fleet, port: Port) -> set[str]:
    """Return the peers that the daemon of a port has a session with: as it says itself, or else as its agent has reported to NSDB."""
    host = fleet.by_name.get(fleet.name_by_host_id(port.host_id or ""))
    for daemon in (daemons_of(host) or ()) if host else ():
        if host and are_sessions_known(daemon) and _is_daemon_of(fleet, host, daemon, port):
            return {peer["address"] for peer in peers_of(daemon) if peer["state"] in WORKING_STATES}
    return {session.address for session in port.bgp_sessions or () if port.is_active and session.state in WORKING_STATES}


def _is_daemon_of(fleet: Fleet, host: Host, daemon: Daemon, port: Port) -> bool:
    """Return whether a daemon was started for a port. A speaker has the addresses of the uplinks too."""
    speaker = speaker_port_of(fleet, daemon)
    return speaker is port if speaker else port.id in ports_of(fleet, host, daemon)
