# Copyright (c) the MidoNet diagnostics authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The datapath's ports, and the links that the agent and the kernel add to a host.

The kernel decides what `ip link` shows. Before Linux 4.3, tunnel ports have no link. From then on, and in the 3.10 of
CentOS 7.4, each is a link, and the GRE port loads ip_gre, which puts its fallback devices into every namespace.
"""

from __future__ import annotations

from dataclasses import replace
from typing import NamedTuple

from formats import agent_ports
from formats.agent_ports import DATAPATH

from simulator.model import Counters, Host, Kernel, Link, Speaker, Vm, drawn_between

_TUNNEL_LINKS_SINCE = (4, 3)
_ERSPAN_SINCE = (4, 14)
_LINK_KINDS = {"Internal": "openvswitch", "Gre": "gretap", "VXLan": "vxlan"}
# A link sends a few IPv6 packets when it comes up. The GRE port has no destination for them and counts them as dropped.
_AUTOCONFIGURATION_PACKETS = 13
VTY_BRIDGE_ADDRESS, VTY_ADDRESS = "172.23.0.1/30", "172.23.0.2/30"


class DatapathPort(NamedTuple):
    number: int
    name: str
    type: str
    rx: Counters
    tx: Counters


def datapath_ports(host: Host) -> list[DatapathPort]:
    """Return the datapath's ports in numerical order.

    An interface that is not plugged in leaves a gap in the numbers.
    """
    built_in = agent_ports.built_in(host.version)
    ports = [
        DatapathPort(number, port.name, port.type, *_counters(host, port))
        for number, port in enumerate(built_in)
        if host.base_ports or not port.is_tunnel
    ]
    for number, link in enumerate(_pluggable_links(host), start=len(built_in)):
        if link.master == DATAPATH:
            ports.append(DatapathPort(link.number or number, link.name, "NetDev", link.rx, link.tx))
    return ports


def links(host: Host) -> list[Link]:
    """Return all links in the host's own namespace."""
    all_links = [*host.links.values(), *fallback_links(host), *_agent_links(host), *_pluggable_links(host)]
    for speaker in host.speakers:
        all_links += _vty_links(host, speaker)
    # The plugged copy of an uplink replaces the original and keeps its position.
    by_name = {link.name: link for link in all_links}
    for vm in host.vms:
        if not vm.exists:
            del by_name[vm.tap]
    return list(by_name.values())


def fallback_links(host: Host) -> list[Link]:
    """Return the devices of ip_gre, which are down and exist in every namespace."""
    if not (_agent_has_started(host) and _has_tunnel_links(host.kernel)):
        return []
    mtus = {"gre": 1476, "gretap": 1462}
    if _release(host.kernel) >= _ERSPAN_SINCE:
        mtus["erspan"] = 1450
    return [Link(f"{kind}0", mtu=mtu, admin_up=False, kind=kind, parent="NONE", carrier_changes=0) for kind, mtu in mtus.items()]


def vty_names(host: Host, speaker: Speaker) -> tuple[str, str]:
    """Return the outer and the inner end of the veth pair that leads to bgpd's terminal."""
    suffix = "_vty" if host.generation == "legacy" else "_v"
    outer = speaker.outer_link + suffix
    return outer, f"{outer}m"


def udp_port(host: Host, port: agent_ports.Port) -> int:
    """Return the UDP port on which a VXLAN port listens."""
    if host.agent and port.name == agent_ports.VXLAN_PORT:
        return host.agent.overlay_port
    return port.udp_port


def _release(kernel: Kernel) -> tuple[int, ...]:
    return tuple(int(part) for part in kernel.release.split(".")[:2])


def _has_tunnel_links(kernel: Kernel) -> bool:
    return _release(kernel) >= _TUNNEL_LINKS_SINCE or ".el7" in kernel.release


def _agent_has_started(host: Host) -> bool:
    """Return whether an agent has set the host up since it booted, which it cannot do without the kernel module."""
    return host.agent is not None and (host.kernel.ovs_loaded or host.kernel.ovs_built_in)


def _master(host: Host, is_plugged: bool = True) -> str:
    has_datapath = host.datapath is not None and host.datapath.exists
    return DATAPATH if has_datapath and is_plugged else ""


def _mac(host: Host, name: str) -> str:
    """Return a locally administered MAC address, like the random one that the kernel gives a virtual link."""
    number = drawn_between(0, 2**40 - 1, "mac", host.name, name)
    return "ae:" + number.to_bytes(5, "big").hex(":")


def _counters(host: Host, port: agent_ports.Port) -> tuple[Counters, Counters]:
    """Return the (rx, tx) counters of a built-in port."""
    overlay_port = agent_ports.VXLAN_PORT if host.tunnel_type == "vxlan" else agent_ports.GRE_PORT
    rx, tx = Counters(), Counters()
    if port.name == overlay_port:
        rx, tx = host.tunnel_rx, host.tunnel_tx
    if port.name == agent_ports.GRE_PORT and _has_tunnel_links(host.kernel):
        tx = replace(tx, dropped=tx.dropped + _AUTOCONFIGURATION_PACKETS)
    return rx, tx


def _agent_links(host: Host) -> list[Link]:
    """Return the links of the built-in ports.

    Only the recirculation pair outlives the datapath.
    """
    if not _agent_has_started(host):
        return []
    shows_tunnels = host.base_ports and _has_tunnel_links(host.kernel)
    agent_links = []
    for port in agent_ports.built_in(host.version):
        if port.name == agent_ports.RECIRCULATION_PORT:
            agent_links += _recirculation_pair(host, port.mtu)
        elif _master(host) and (shows_tunnels or not port.is_tunnel):
            agent_links.append(_port_link(host, port))
    return agent_links


def _port_link(host: Host, port: agent_ports.Port) -> Link:
    rx, tx = _counters(host, port)
    link = Link(port.name, _mac(host, port.name), mtu=port.mtu, kind=_LINK_KINDS[port.type], rx=rx, tx=tx, carrier_changes=0)
    if not port.is_tunnel:
        return replace(link, admin_up=False)
    if port.type == "Gre":
        return replace(link, master=DATAPATH, parent="NONE")
    return replace(link, master=DATAPATH, udp_port=udp_port(host, port))


def _recirculation_pair(host: Host, mtu: int) -> list[Link]:
    """Return the recirculation veth pair, whose addresses are the same on every host."""
    port, peer = agent_ports.RECIRCULATION_PORT, agent_ports.RECIRCULATION_PEER
    return [
        Link(port, "02:00:11:00:11:02", mtu=mtu, kind="veth", parent=peer, master=_master(host), multicast=False),
        Link(peer, "02:00:11:00:11:01", [agent_ports.RECIRCULATION_ADDRESS], mtu=mtu, kind="veth", parent=port, multicast=False),
    ]


def _pluggable_links(host: Host) -> list[Link]:
    """Return each uplink and the veth of its BGP namespace, followed by the taps.

    Links that are plugged in have the datapath as their master.
    """
    pluggable = []
    for speaker in host.speakers:
        master = _master(host, speaker.bound)
        name = speaker.outer_link
        pluggable.append(replace(host.links[speaker.interface], master=master))
        pluggable.append(Link(name, _mac(host, name), carrier=speaker.link_up, kind="veth", master=master))
    return [*pluggable, *(_tap(host, vm) for vm in host.vms)]


def _tap(host: Host, vm: Vm) -> Link:
    """Return a VM's tap, which keeps the agent's MTU even after it is unplugged."""
    return Link(
        vm.tap,
        f"fe{vm.mac[2:]}",
        mtu=agent_ports.TAP_MTU,
        admin_up=vm.admin_up,
        carrier=vm.carrier,
        kind="tun",
        rx=vm.rx,
        tx=vm.tx,
        number=vm.number,
        master=_master(host, vm.is_plugged),
    )


def _vty_links(host: Host, speaker: Speaker) -> list[Link]:
    """Return the bridge and the veth through which the agent reaches bgpd's terminal."""
    veth, _inner = vty_names(host, speaker)
    bridge = f"{speaker.outer_link}_br"
    mac = _mac(host, veth)
    return [Link(veth, mac, kind="veth", master=bridge), Link(bridge, mac, [VTY_BRIDGE_ADDRESS], kind="bridge")]
