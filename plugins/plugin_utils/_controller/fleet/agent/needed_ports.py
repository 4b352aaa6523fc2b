# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Find whatever else holds a TCP or UDP port that an agent needs: a process, a VXLAN or Geneve device, or another part of the kernel.

MidoNet's source shows what the agent does then:

| port | without it |
| --- | --- |
| those of its VXLAN ports | it tries again each second, and plugs no interface until it has them all (DatapathController) |
| JMX, and from 5.2.2 that of its statistics | it exits (the JVM, and SimpleHTTPServerService in MidolmanService) |
| its minions' JMX | they exit, and after three starts so does the agent (Midolman) |
| that of the flow state | the other minions go on; if there is none, the same happens (Daemon) |
| the metadata proxy's | it logs an error, and does not try again (Proxy) |
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import Annotated, Literal

from msgspec import Struct, field

from .....module_utils._host.underlay.links import Link
from .....module_utils._host.underlay.listening import NamespaceSocket, Owner
from ..builders import fleet_fact
from ..entry import Built, HostEntry, about
from ..hosts import Host
from ..index import Fleet
from ..overlay.tunnels import is_in_datapath
from . import metadata
from .agents import configured_tunnel_udp_port, vtep_udp_port
from .bindings import DATAPATH
from .software import is_at_least, minion_port, sends_to_minion

Part = Literal["datapath", "agent", "metadata", "flow_state"]


class HeldPort(HostEntry, kw_only=True):
    """A port that an agent needs, and what holds it instead."""

    number: Annotated[str, "The port, such as udp/4789; empty in the one entry of a host without a conflict."] = ""
    is_held: Annotated[bool | None, "Something else holds it."] = None
    needed_for: Annotated[str, "The agent's datapath port or service that needs it."] = ""
    stops: Annotated[list[Part], "What cannot start without it; if the holders are unknown, all that may be stopped."]
    device: Annotated[str | None, "The VXLAN or Geneve device that holds it."] = None
    program: Annotated[str | None, "The process that holds it, with its PID. If both are null, it is another part of the kernel."] = None
    setting: Annotated[str | None, "The agent's setting for it, if one host can use another port than the rest."] = None


class _Need(Struct, frozen=True):
    """A port that an agent opens. HeldPort describes the fields; `addresses` are those of the sockets in its way, or empty for all."""

    protocol: Literal["tcp", "udp"]
    port: int
    needed_for: str
    stops: Part
    setting: str | None = None
    addresses: list[str] = field(default_factory=list)


_RECIRCULATION_PORT = 8899
_FIP64_PORT = 5321
_JMX_PORT = 7200
_MINIONS_JMX_PORT = 7202
_STATISTICS_PORT = 7300
_DEBUGGER_PORT = 8001
_OWN_TCP_PORTS = (_JMX_PORT, _MINIONS_JMX_PORT, _STATISTICS_PORT, _DEBUGGER_PORT, metadata.PORT)
_FIRST_EPHEMERAL_PORT = 32768
_OWN_PROGRAMS = ("agent", "agent_minions", "watchdog")
_SETTLED_S = 120  # longer than a start, and than the time between the lists of sockets and processes
_EVIDENCE = ("underlay.sockets", "underlay.ip_link", "overlay.datapath", "agent.processes", "agent.settings")


@fleet_fact("held_ports")
def build_held_ports(fleet: Fleet) -> Built[Iterable[HeldPort]]:
    """List the ports that an agent needs and something else holds. An agent's host without such a port has one entry."""
    return [entry for host in fleet.agents for entry in _entries(host)], about(evidence=_EVIDENCE)


def _entries(host: Host) -> list[HeldPort]:
    needs = [*_vxlan_needs(host), *_service_needs(host)]
    if held := [entry for need in needs if (entry := _held_port(host, need))]:
        return held
    # Only root can see who owns a port.
    if host.lists_all("sockets") and host.collection_state("sockets") == "known":
        return [HeldPort(host=host.name, is_held=False, stops=[])]
    at_risk = {need.stops for need in needs if not is_in_datapath(host, need.needed_for)}
    return [HeldPort(host=host.name, stops=sorted({"flow_state", *at_risk}), reason=host.collection_error("sockets") or None)]


# --- what the agent needs


def _vxlan_needs(host: Host) -> Iterator[_Need]:
    yield _Need("udp", configured_tunnel_udp_port(host), "tnvxlan-overlay", "datapath")
    yield _Need("udp", vtep_udp_port(host), "tnvxlan-vtep", "datapath", "agent.datapath.vxlan_vtep_udp_port")
    settings = host.agent["settings"]
    recirculation_port = settings["vxlan_recirculate_udp_port"] if settings else None
    if is_at_least(host, 5, 1) or host.link("midorecirc-dp"):
        setting = "agent.datapath.vxlan_recirculate_udp_port"
        yield _Need("udp", recirculation_port or _RECIRCULATION_PORT, "tnvxlan-recirc", "datapath", setting)
    if is_at_least(host, 5, 4):
        yield _Need("udp", _FIP64_PORT, "tnvxlan-fip64", "datapath")


def _service_needs(host: Host) -> Iterator[_Need]:
    """Yield the ports of the agent's processes. Most can be moved unseen, so they count only while their service is not seen to work."""
    has_lost_minions = host.agent["minions_errors"] is not None
    if not _keeps_running(host):
        jmx_port = host.agent_config["jmx_port"]
        if jmx_port != 0:
            yield _Need("tcp", jmx_port or _JMX_PORT, "JMX", "agent")
        if _has_failed(host) and is_at_least(host, 5, 2, 2):
            yield _Need("tcp", _STATISTICS_PORT, "its statistics", "agent", "agent.midolman.stats_http_server_port")
    if has_lost_minions:
        yield _Need("tcp", _MINIONS_JMX_PORT, "its minions' JMX", "agent")
    if sends_to_minion(host) and not _serves_flow_state(host):
        stops: Part = "agent" if has_lost_minions else "flow_state"
        yield _Need("udp", minion_port(host), "its flow state", stops)
        yield _Need("tcp", minion_port(host), "its flow state", stops)
    if metadata.is_enabled(host) and host.is_in("compute"):
        yield _Need("tcp", metadata.PORT, "its metadata proxy", "metadata", addresses=[metadata.ADDRESS, "*", "0.0.0.0", "::"])


def _keeps_running(host: Host) -> bool:
    """Return whether the agent runs and is in no restart loop, or may do so."""
    is_young = (host.agent["uptime_s"] or 0) < _SETTLED_S
    return host.agent["running"] is not False and not (is_young and host.agent["restarts_last_hour"])


def _has_failed(host: Host) -> bool:
    return host.agent["ended_by"] not in ("request", "signal", "watchdog")


def _serves_flow_state(host: Host) -> bool:
    """Return whether the agent's processes have some port with both UDP and TCP, as only that service does."""
    udp_ports = {socket["port"] for socket in host.sockets("udp") if _is_own(host, socket)}
    return any(socket["port"] in udp_ports and _is_own(host, socket) for socket in host.sockets("tcp"))


# --- what holds a port


def _held_port(host: Host, need: _Need) -> HeldPort | None:
    sockets = [socket for socket in host.sockets(need.protocol) if socket["port"] == need.port]
    sockets = [socket for socket in sockets if not need.addresses or socket["address"] in need.addresses]
    program = _foreign_program(host, need, sockets)
    device = None if program else _foreign_device(host, need, has_socket=bool(sockets))
    if not (program or device or _has_foreign_kernel_socket(host, need, sockets)):
        return None
    return HeldPort(
        host=host.name,
        number=f"{need.protocol}/{need.port}",
        is_held=True,
        needed_for=need.needed_for,
        stops=[need.stops],
        device=device,
        program=program,
        setting=need.setting,
    )


def _foreign_program(host: Host, need: _Need, sockets: Iterable[NamespaceSocket]) -> str | None:
    """Return the process that has one of these sockets in the agent's place, as "name (PID n)". The kernel owns those of the datapath."""
    for socket in sockets:
        for owner in socket["owners"]:
            if need.stops == "datapath" or not (_is_own(host, socket) or _may_be_earlier_agent(host, owner)):
                return f"{owner['name'] or 'a process'} (PID {owner['pid']})"
    return None


def _is_own(host: Host, socket: NamespaceSocket) -> bool:
    own_pids = {process["pid"] for process in host.processes if process["program"] in _OWN_PROGRAMS}
    return any(owner["pid"] in own_pids for owner in socket["owners"])


def _ports_of(host: Host, owner: Owner, protocol: Literal["tcp", "udp"]) -> set[int]:
    return {socket["port"] for socket in host.sockets(protocol) if owner in socket["owners"]}


def _may_be_earlier_agent(host: Host, owner: Owner) -> bool:
    """Return whether a JVM may be one of the agent's that is missing from the list of processes, which was made at another time."""
    if owner["name"] != "java" or any(process["pid"] == owner["pid"] for process in host.processes):
        return False
    ports = _ports_of(host, owner, "tcp")
    if minion_port(host) in ports & _ports_of(host, owner, "udp"):
        return True
    if any(port < _FIRST_EPHEMERAL_PORT for port in ports - {*_OWN_TCP_PORTS, minion_port(host), host.agent_config["jmx_port"]}):
        return False
    ages: list[float | None] = [process["age_s"] for process in host.processes if process["program"] in _OWN_PROGRAMS]
    ages.append(host.agent["ended_age_s"])
    return not host.lists_all("processes") or any(age is not None and age < _SETTLED_S for age in ages)


def _foreign_device(host: Host, need: _Need, has_socket: bool) -> str | None:
    """Return the tunnel device that has a UDP port which the agent has not got. One that is down has no socket on newer kernels."""
    if need.protocol != "udp" or is_in_datapath(host, need.needed_for) is not False:
        return None
    devices = (link for link in host.all_links.values() if link["udp_port"] == need.port and not _is_own_device(link))
    return next((link["name"] for link in devices if link["admin_up"] or has_socket), None)


def _is_own_device(link: Link) -> bool:
    return link["master"] == DATAPATH or link["name"].startswith("tnvxlan")


def _has_foreign_kernel_socket(host: Host, need: _Need, sockets: list[NamespaceSocket]) -> bool:
    """Return whether the kernel has the port of a VXLAN port that the agent lacks, as for a device in another namespace or WireGuard."""
    if not sockets or need.stops != "datapath" or is_in_datapath(host, need.needed_for) is not False:
        return False
    # Otherwise the socket may be the agent's own, or that of a datapath which changed between the two listings.
    is_shared = sum(other.port == need.port for other in _vxlan_needs(host)) > 1
    is_own = any(link["udp_port"] == need.port and _is_own_device(link) for link in host.all_links.values())
    is_waiting = _is_next_to_be_made(host, need) and (host.agent["uptime_s"] or 0) >= _SETTLED_S
    return is_waiting and not is_shared and not is_own


def _is_next_to_be_made(host: Host, need: _Need) -> bool:
    """Return whether the agent has stopped at this port. It makes them in a fixed order, and plugs interfaces only after the last."""
    names = [other.needed_for for other in _vxlan_needs(host)]
    later_ports = (*names[names.index(need.needed_for) :], *host.taps)
    return bool(host.datapath["exists"]) and not any(is_in_datapath(host, name) for name in later_ports)
